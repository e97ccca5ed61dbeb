package admindump

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

var (
	camelSection = lazy.Regexp(`"(dynamic|static|endpoint)[A-Z]\w*"\s*:`)
	upperCase    = lazy.Regexp(`[A-Z]`)
)

// withProtoNames respells a dump that a program has printed with camelCase field names. It returns other input unchanged.
func withProtoNames(data []byte) []byte {
	if bytes.Contains(data, []byte(`"last_updated"`)) || !camelSection().Match(data) {
		return data
	}
	return respelled(data)
}

func protoName(key string) string { return strings.ToLower(upperCase().ReplaceAllString(key, "_$0")) }

func respelled(data []byte) []byte {
	if !json.Valid(data) {
		return data
	}
	var dump any
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	_ = decoder.Decode(&dump)             // it is valid
	out, _ := json.Marshal(respell(dump)) // decoded values always encode
	return out
}

func respell(value any) any {
	switch value := value.(type) {
	case []any:
		for i := range value {
			value[i] = respell(value[i])
		}
	case map[string]any:
		out := make(map[string]any, len(value))
		for key, field := range value {
			key = protoName(key)
			switch key {
			case "cluster", "endpoint_config", "node", "static_layer": // these hold the user's keys, and their readers take both spellings
				out[key] = field
			default:
				out[key] = respell(field)
			}
		}
		return out
	}
	return value
}

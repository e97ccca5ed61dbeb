// Package hoststatus reads the state of upstream hosts as a running Envoy reports it: the admin endpoint /clusters, as
// text or JSON, and the output of "istioctl proxy-config endpoints", which is derived from it.
package hoststatus

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/plaintext"
)

// Report is the parsed content of one input.
type Report struct {
	*adminv3.Clusters
	// HealthOnly is set when the input omits weights, localities or priorities, as istioctl's table and the output of
	// "grep health_flags" do.
	HealthOnly bool
}

// SyntaxError describes a line of a text input that cannot be parsed.
type SyntaxError struct {
	Line int
	Err  error
}

func (e *SyntaxError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }

// Parse reads any of the supported forms. Unknown fields are ignored, since Envoy may be newer than edsctl.
func Parse(src []byte) (*Report, error) {
	src = plaintext.UTF8(src)
	switch trimmed := bytes.TrimSpace(src); {
	case bytes.HasPrefix(trimmed, []byte("{")):
		return parseJSON(src)
	case tableStart().MatchString(firstLine(src)):
		return parseTable(src)
	case IsText(src):
		return parseText(src)
	case bytes.HasPrefix(trimmed, []byte("[")): // istioctl prints the bare list
		return parseJSON(slices.Concat([]byte(`{"cluster_statuses":`), src, []byte("}")))
	}
	return nil, errors.New("not the output of Envoy's /clusters or of istioctl proxy-config endpoints")
}

var textStart = lazy.Regexp(`^[^\s"'{]([^\s"']|\w \w)*::(observability_name|eds_service_name|added_via_api|(default|high)_priority|outlier|` +
	`(cx|rq)_[a-z_]+|hostname|health_flags|weight|region|(sub_)?zone|canary|priority|(local_origin_)?success_rate)::`)

// IsText reports whether src starts like the text form of /clusters or like istioctl's table.
func IsText(src []byte) bool {
	line := firstLine(plaintext.UTF8(src))
	return textStart().MatchString(line) || tableStart().MatchString(line)
}

func parseJSON(src []byte) (*Report, error) {
	report := &Report{Clusters: &adminv3.Clusters{}}
	if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(src, report.Clusters); err != nil {
		return nil, fmt.Errorf("invalid /clusters JSON: %w", err)
	}
	return report, nil
}

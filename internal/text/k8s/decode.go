package k8s

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// FieldError is a value that does not fit its field.
type FieldError struct {
	Node   document.Node
	Path   diag.Path // from the decoded node
	Reason string
}

func (e *FieldError) Error() string {
	if len(e.Path) == 0 {
		return e.Reason
	}
	return e.Path.String() + ": " + e.Reason
}

// Decode fills what into points to from a node, by its JSON tags. The error is a *FieldError.
func Decode(n document.Node, into any) error {
	err := unmarshal(Value(n), into)
	if err == nil {
		return nil
	}
	try := func(value any) error { return unmarshal(value, reflect.New(reflect.TypeOf(into).Elem()).Interface()) }
	return locate(n, nil, try, err)
}

func unmarshal(value, into any) error {
	data, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return json.Unmarshal(data, into)
}

// locate finds the innermost node that causes err, because encoding/json reports neither indices nor map keys. try decodes
// a value in the place of n, with nothing beside it.
func locate(n document.Node, path diag.Path, try func(any) error, err error) *FieldError {
	switch {
	case n.Kind() == document.Mapping && try(map[string]any{}) == nil:
		for _, f := range Fields(n) {
			key := f.Key.Text()
			tryField := func(value any) error { return try(map[string]any{key: value}) }
			if err := tryField(Value(f.Value)); err != nil {
				return locate(f.Value, path.Field(key), tryField, err)
			}
		}
	case n.Kind() == document.Sequence && try([]any{}) == nil:
		tryItem := func(value any) error { return try([]any{value}) }
		for i, item := range Items(n) {
			if err := tryItem(Value(item)); err != nil {
				return locate(item, path.Index(i), tryItem, err)
			}
		}
	}
	reason := err.Error()
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		reason = fmt.Sprintf("expected %s, found %s", cmp.Or(typeNames[mismatch.Type.Kind()], "a whole number"), mismatch.Value)
	}
	return &FieldError{Node: n, Path: path, Reason: reason}
}

var typeNames = map[reflect.Kind]string{
	reflect.Bool:   "true or false",
	reflect.String: "a string",
	reflect.Uint16: "a number up to 65535",
	reflect.Slice:  "a list",
	reflect.Map:    "an object",
	reflect.Struct: "an object",
}

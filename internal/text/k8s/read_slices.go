package k8s

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/plaintext"
)

// Slice is an EndpointSlice, or a part of an Endpoints object.
type Slice struct {
	Namespace, Name string
	Service         string // that owns the slice, if any
	ServiceSpec            // empty unless the Service is in the same file
	SliceBody

	legacy    bool // it was made from an Endpoints object
	truncated bool // that object lacks some addresses
}

var endpointsKind = lazy.Regexp(`kind["']?\s*:\s*["']?Endpoints`)

// MentionsSlices reports whether data may hold objects for ReadSlices. It keeps that function's errors away from files in
// other formats.
func MentionsSlices(data []byte) bool {
	data = document.ToUTF8(data)
	return bytes.Contains(data, []byte("EndpointSlice")) || endpointsKind().Match(data)
}

// ReadSlices returns the EndpointSlices in a file. Endpoints are converted to slices, and objects of other kinds are ignored.
// Errors name the line.
func ReadSlices(data []byte) ([]Slice, error) {
	text, err := plaintext.Decode(data)
	if err != nil {
		return nil, err
	}

	docs, err := Parse([]byte(text), document.Limits{MaxBytes: max(len(text), document.DefaultMaxBytes)})
	if syntax, ok := errors.AsType[*document.SyntaxError](err); ok {
		lastLine := strings.Count(strings.TrimSuffix(text, "\n"), "\n") + 1 // the end of the file is on the line after it
		return nil, fmt.Errorf("line %d: %s", min(syntax.Span.Start.Line, lastLine), syntax.Message)
	}
	if err != nil {
		return nil, err
	}

	for _, doc := range docs {
		if doc.Format != document.YAML {
			continue
		}
		// Files that were concatenated without "---" would otherwise lose all but the last slice.
		if key := repeatedKey(doc.Root); key.IsValid() {
			return nil, fmt.Errorf("line %d: key %q already set in map", key.Span().Start.Line, key.Text())
		}
	}

	var all []Slice
	specs := map[[2]string]ServiceSpec{}
	for _, o := range Objects(docs...) {
		if o.Is("", "Service") {
			specs[[2]string{o.Namespace, o.Name}] = o.serviceSpec()
		}
		found, err := o.slices()
		if invalid, ok := errors.AsType[*FieldError](err); ok {
			return nil, fmt.Errorf("line %d: %w", invalid.Node.Span().Start.Line, err)
		}
		all = append(all, found...)
	}
	for i, s := range all {
		all[i].ServiceSpec = specs[[2]string{s.Namespace, s.Service}]
	}
	return all, nil
}

// slices returns the slices that an object stands for. The error is a *FieldError.
func (o Object) slices() ([]Slice, error) {
	slice := Slice{Namespace: o.Namespace, Name: o.Name}
	switch o.Kind {
	case "EndpointSlice":
		slice.Service = Text(o.Node, "metadata", "labels", ServiceLabel)
		err := Decode(o.Node, &slice.SliceBody)
		return []Slice{slice}, err
	case "Endpoints":
		var body EndpointsBody
		if err := Decode(o.Node, &body); err != nil {
			return nil, err
		}
		slice.Service = o.Name
		slice.legacy = true
		slice.truncated = Text(o.Node, "metadata", "annotations", "endpoints.kubernetes.io/over-capacity") == "truncated"
		parts := body.Slices()
		if len(parts) == 0 { // the service exists and has no endpoints
			parts = []SliceBody{{AddressType: "IPv4"}}
		}
		var all []Slice
		for _, part := range parts {
			slice.SliceBody = part
			all = append(all, slice)
		}
		return all, nil
	case "List", "EndpointSliceList", "EndpointsList": // Objects leaves those whose items are not a list
		return nil, Decode(o.Node, new(struct{ Items []any }))
	}
	return nil, nil
}

// MergeSlices prepares the results of ReadSlices for use. It drops the Endpoints of a service that also has EndpointSlices,
// which say more about the same pods. Endpoints that Kubernetes has truncated are an error.
func MergeSlices(all []Slice) ([]Slice, error) {
	service := func(s Slice) string { return s.Namespace + "/" + s.Service }
	hasSlices := map[string]bool{}
	for _, s := range all {
		hasSlices[service(s)] = hasSlices[service(s)] || !s.legacy
	}
	all = slices.DeleteFunc(all, func(s Slice) bool { return s.legacy && hasSlices[service(s)] })
	for _, s := range all {
		if s.truncated {
			return nil, hint.Errorf("the Endpoints of %q are truncated to 1000 addresses; use its EndpointSlices", s.Service)
		}
	}
	return all, nil
}

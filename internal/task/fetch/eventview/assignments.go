package eventview

import (
	"fmt"
	"io"
	"strings"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/edit/convert"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Assignment is one assignment that a server sent.
type Assignment struct {
	Name     string
	Cluster  string // of a running Envoy; empty: not known
	Version  string
	TypeURL  string
	Resource *eds.Resource
	Wire     []byte            // the message as it came; nil: it did not come in this form
	Hosts    map[string]string // of a running Envoy: what it knows of an address beside its health
}

// AssignmentFormats names the formats of Assignments, the default first.
func AssignmentFormats() []string { return []string{"yaml", "json", "textpb", "pb", "table"} }

// Assignments writes assignments so that every command can read them: YAML documents, a JSON list, one message in
// binary or text (a DeltaDiscoveryResponse when there are several), or a table for people. Those of an older API
// version are written as an Any, which tells theirs.
func Assignments(w io.Writer, format string, list []Assignment, o layout.Options) error {
	switch format {
	case "yaml", "json":
		return assignmentsText(w, eds.Format(format), list)
	case "textpb", "pb":
		return assignmentsProto(w, eds.Format(format), list)
	case "table":
		return assignmentsTable(w, list, o)
	}
	return fmt.Errorf("unknown output format %q: must be one of %s", format, strings.Join(AssignmentFormats(), ", "))
}

// asMessage is what is written of an assignment: itself, or an Any that tells its API version.
func (a *Assignment) asMessage() (proto.Message, error) {
	m := a.Resource.Original
	if a.Resource.APIVersion == envoyapi.V3 {
		return m, nil
	}
	value, err := proto.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("write %q: %w", a.Name, err)
	}
	return &anypb.Any{TypeUrl: a.TypeURL, Value: value}, nil
}

// assignmentsText writes YAML documents or a JSON list.
func assignmentsText(w io.Writer, format eds.Format, list []Assignment) error {
	messages := make([]proto.Message, len(list))
	for i := range list {
		var err error
		if messages[i], err = list[i].asMessage(); err != nil {
			return err
		}
	}
	write := convert.EncodeMessages
	if format == eds.JSON {
		write = convert.EncodeList
	}
	data, err := write(format, messages...)
	if err != nil {
		return fmt.Errorf("write %s: %w", format, err)
	}
	_, err = w.Write(data)
	return err
}

// assignmentsProto writes one message: the assignment when there is just one, else a delta response, whose resources
// are judged each by its own.
func assignmentsProto(w io.Writer, format eds.Format, list []Assignment) error {
	var m proto.Message
	if len(list) == 1 && list[0].Resource.APIVersion == envoyapi.V3 {
		if format == eds.Binary && list[0].Wire != nil {
			_, err := w.Write(list[0].Wire)
			return err
		}
		m = list[0].Resource.Original
	} else {
		response := &discoveryv3.DeltaDiscoveryResponse{}
		for i := range list {
			value := list[i].Wire
			if value == nil {
				var err error
				if value, err = proto.Marshal(list[i].Resource.Original); err != nil {
					return fmt.Errorf("write %q: %w", list[i].Name, err)
				}
			}
			response.TypeUrl = list[i].TypeURL
			response.Resources = append(response.Resources, &discoveryv3.Resource{
				Name: list[i].Name, Version: list[i].Version, Resource: &anypb.Any{TypeUrl: list[i].TypeURL, Value: value},
			})
		}
		m = response
	}
	data, err := convert.EncodeMessages(format, m)
	if err != nil {
		return fmt.Errorf("write %s: %w", format, err)
	}
	_, err = w.Write(data)
	return err
}

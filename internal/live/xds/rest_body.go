package xds

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/pkg/eds"
)

// body is the answer to a poll: the response as far as it could be read, and its resources as Envoy reads their text.
type body struct {
	*discoveryv3.DiscoveryResponse
	loaded map[int]*eds.Resource    // assignments, by index
	others map[string]*eds.Resource // resources of other types, by name
}

// response returns the answer to a request for a type.
func (b *body) response(typeURL string) *response {
	r := fromREST(b.DiscoveryResponse, typeURL)
	r.loaded = b.loaded
	for i, res := range b.loaded {
		if item := &r.items[i]; item.Name == "" && res.Kind() == eds.KindAssignment {
			item.Name = res.Name // of a body without "@type" there is no message
		}
	}
	for i := range r.items {
		r.items[i].FromJSON = b.others[r.items[i].Name]
	}
	return r
}

// restReader decodes the responses of one type.
type restReader struct {
	loader                  *eds.Loader
	isAssignment, isCluster bool
	typeURL                 string
	source                  eds.Source // by whose rules assignments are judged
}

func newRESTReader(o Options, typeURL string, followsClusters bool) restReader {
	_, isAssignment := envoyapi.VersionOfURL(typeURL)
	_, isCluster := envoyapi.ClusterVersionOfURL(typeURL)
	reader := restReader{isAssignment: isAssignment, isCluster: isCluster, typeURL: typeURL, source: o.pollSource()}
	options := eds.Options{Format: eds.JSON, EnvoyVersion: o.EnvoyVersion}
	if isCluster {
		options.Shape = eds.ShapeCDS
	}
	reader.loader = eds.NewLoader(options)
	if isAssignment {
		reader.loader = newLoader(o, eds.FromREST, followsClusters, eds.JSON, eds.ShapeResponse)
	}
	return reader
}

// parseREST decodes the body of a successful poll with the decoder for files, because protojson rejects some of what
// Envoy accepts.
func parseREST(url string, data []byte, reader restReader) (*body, error) {
	invalid := func(reason string) error {
		return &StreamError{Method: url, Code: codes.Internal, Text: "the reply is not a DiscoveryResponse in JSON: " + reason}
	}
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) {
		return nil, invalid("expected an object")
	}
	out := &body{&discoveryv3.DiscoveryResponse{}, map[int]*eds.Resource{}, map[string]*eds.Resource{}}
	problems, err := reader.loader.Unmarshal(data, out.DiscoveryResponse)
	if err != nil {
		return nil, invalid(err.Error())
	}
	if proto.Size(out.DiscoveryResponse) == 0 && hasOnlyForeignFields(data) {
		return nil, invalid("it has none of the expected fields")
	}
	// Load also reads older API versions, and keeps the findings of each resource.
	hasFindings, err := out.add(reader.loader.Load("response", data, true), reader)
	if err != nil {
		return nil, invalid(err.Error())
	}
	for _, p := range problems {
		// A custom build of Envoy may know more types. The message is left out because it may quote a credential.
		if !hasFindings && decode.IsFatal(p.Rule) && p.Rule != "any-type-unknown" {
			return nil, invalid(fmt.Sprintf("line %d, column %d: invalid value for %s [%s]", p.Span.Start.Line, p.Span.Start.Column, p.Path, p.Rule))
		}
	}
	return out, nil
}

// add takes the resources of the loaded text, and reports whether every command turns their problems into findings. That
// is not so for clusters, of which fetch and watch need only the names.
func (b *body) add(f *eds.File, reader restReader) (hasFindings bool, err error) {
	if !reader.isAssignment && !reader.isCluster {
		for _, c := range f.Configs {
			if c.Message != nil {
				b.others[c.Entry.Name] = c.Entry
			}
		}
		return len(b.others) > 0, nil
	}

	for _, r := range f.Resources {
		if r.Response == nil || r.Response.Index >= len(b.Resources) {
			continue
		}

		if reader.isAssignment {
			b.loaded[r.Response.Index] = r
			for reading := r; reading != nil; reading = reading.Alternative {
				reading.Source = reader.source
				reading.Response.TypeURL = reader.typeURL
			}
		}

		var m proto.Message
		switch {
		case reader.isAssignment && r.Kind() == eds.KindAssignment:
			m = r.Original
			hasFindings = true
		case reader.isCluster && r.Cluster != nil:
			m = r.Cluster.Message
			// The problems of the text are those that today's Envoy has with it, which a client of an old API does not share.
			isOldAsRequested := r.Response.AnyURL == reader.typeURL && reader.typeURL != ClusterURL(V3)
			if !isOldAsRequested {
				b.others[r.Cluster.Message.GetName()] = r
			}
		}

		packed := b.Resources[r.Response.Index]
		packed.TypeUrl = cmp.Or(packed.TypeUrl, r.Response.AnyURL)
		if m != nil && !isWrapper(packed.TypeUrl) {
			if packed.Value, err = proto.Marshal(m); err != nil {
				return false, err
			}
		}
	}
	return hasFindings, nil
}

// hasOnlyForeignFields tells the JSON of some other service from an empty response.
func hasOnlyForeignFields(data []byte) bool {
	var object map[string]json.RawMessage
	_ = json.Unmarshal(data, &object) // the syntax has been checked
	fields := (&discoveryv3.DiscoveryResponse{}).ProtoReflect().Descriptor().Fields()
	for key := range object {
		if fields.ByTextName(key) != nil || fields.ByJSONName(key) != nil {
			return false
		}
	}
	return len(object) > 0
}

package rewrite

import (
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Set is a request to write fields of the selected endpoints, or of their groups.
type Set struct {
	Selector selector.Selector
	Owner    hostfield.Owner
	Settings []hostfield.Setting
}

// setPlan has the endpoints that were selected before the first setting, which may change what the selector matches.
type setPlan struct {
	refs   []selector.Ref // one for each group, if the groups are changed
	around hostfield.Surroundings
}

// SetVerb returns the edit for s. Each setting is a step, because a removal and an addition may meet in one place of the text.
func (f *File) SetVerb(s *Set) author.Verb {
	verb := stepsOf(f, len(s.Settings), s.plan, s.write)
	if slices.ContainsFunc(s.Settings, hostfield.Setting.IsInEndpoint) {
		return Selectors{s.Selector}.RefuseNamed(verb)
	}
	return verb
}

func (s *Set) plan(cla *endpointv3.ClusterLoadAssignment, users []*workspace.Assignment) (*setPlan, error) {
	refs, err := s.Selector.Select(cla)
	if err != nil {
		return nil, err
	}
	around := surroundingsInFile(cla, s.Owner, users)
	if i := slices.IndexFunc(s.Settings, hostfield.Setting.NeedsJSON); i >= 0 && around.InYAML {
		return nil, hint.Errorf("%s: Envoy reads %s in YAML as a string; for that number, use a JSON file", s.Settings[i].Name, s.Settings[i].Text)
	}
	if s.Owner == hostfield.Group {
		refs = slices.CompactFunc(refs, func(a, b selector.Ref) bool { return a.Group == b.Group })
	}
	own := grouping.Map(refs, func(r selector.Ref) *corev3.Metadata { return s.target(cla, r).GetMetadata() })
	return &setPlan{refs, around.Changing(own...)}, nil
}

func (s *Set) target(cla *endpointv3.ClusterLoadAssignment, r selector.Ref) hostfield.Message {
	if s.Owner == hostfield.Group {
		return cla.Endpoints[r.Group]
	}
	return cla.Endpoints[r.Group].LbEndpoints[r.Index]
}

func (s *Set) write(p *setPlan, step int, cla *endpointv3.ClusterLoadAssignment) (*author.Outcome, error) {
	setting := s.Settings[step]
	if setting.Name == hostfield.Weight || setting.Name == hostfield.Health {
		return s.verbFor(setting, selectorOf(s.Selector.String(), cla, p.refs)).Steps[0](cla)
	}
	outcome := &author.Outcome{Want: proto.CloneOf(cla)}
	for _, r := range p.refs {
		was, now := s.target(cla, r), s.target(outcome.Want, r)
		if outer, ok := setting.Label.Enclosing(was); ok {
			return nil, hint.With(fmt.Errorf("cannot set %s, which is a part of a label", setting.Name), "give the whole of it as "+outer.Field().Name+":=JSON")
		}
		setting.Write(now, p.around)
		if proto.Equal(was, now) {
			continue
		}
		change := describeField(setting.Field, was, now)
		host, isHost := was.(*endpointv3.LbEndpoint)
		switch {
		case !isHost:
			outcome.AddNotes(diag.Notef("locality-field", "%s: %s", canonical.Group(cla.Endpoints[r.Group]), change.Text))
		case addressOf(host) != addressOf(outcome.Want.Endpoints[r.Group].LbEndpoints[r.Index]):
			return nil, hint.Errorf("cannot set %s, because %s has another kind of address; to change that, use replace", setting.Name, addressOf(host))
		default:
			outcome.AddNotes(change.About(addressOf(host)))
		}
	}
	return outcome, nil
}

// verbFor returns the verb of author for a weight or a health, which also replaces text that could not be decoded.
func (s *Set) verbFor(setting hostfield.Setting, selected selector.Selector) author.Verb {
	switch isWeight := setting.Name == hostfield.Weight; {
	case isWeight && setting.Removes:
		return author.SetWeight(selected, nil, s.Owner == hostfield.Group)
	case isWeight:
		return author.SetWeight(selected, new(setting.Value.Interface().(uint32)), s.Owner == hostfield.Group)
	case setting.Removes:
		return author.SetHealth(selected, nil)
	}
	return author.SetHealth(selected, new(corev3.HealthStatus(setting.Value.Enum())))
}

// describeField says how a field of a host or a group changes.
func describeField(field hostfield.Field, was, now hostfield.Message) diag.Note {
	if redact.IsSecretHeader(field.Label.Key) {
		return diag.Notef("field", "%s changed", field.Name)
	}
	return diag.Notef("field", "%s %s -> %s", field.Name, field.Describe(was), field.Describe(now))
}

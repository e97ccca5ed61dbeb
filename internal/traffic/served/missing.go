package served

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Missing is a resource that a client asks for by name and does not get. If no flag is set, the source does not have it.
type Missing struct {
	Type Type
	Name string // empty for all of the type
	// Others are the resources of the type that the source has and the client does not ask for, if they are known.
	Others []string

	Withheld bool // the server has it, but answers only a request that includes Others
	Silent   bool // the server answers no request for the type
	NotAPI   bool // a gRPC client's target is the name of a socket listener

	Why *delivery.Explanation // if set, it replaces the standard text
}

// Problem describes what is missing and how to supply it.
func (m Missing) Problem() diag.Problem {
	p := diag.Problem{Rule: admindump.ResourceNotReceived}
	noun, others := m.Type.Noun(), phrase.QuotedList(m.Others, phrase.Few)
	switch {
	case m.Why != nil:
		p.Message, p.Hint = m.Why.Message, m.Why.Fix
		if m.Silent {
			p.Message = fmt.Sprintf("%s %q does not arrive: %s", noun, m.Name, p.Message)
		}
	case m.Name == "" && m.Silent:
		p.Message = fmt.Sprintf("the bootstrap subscribes to %ss, and the server does not answer that request", noun)
		p.Hint = fmt.Sprintf("make the control plane serve %ss to this node, even if the list is empty", noun)
	case m.NotAPI:
		p.Message = fmt.Sprintf("listener %q has no api_listener, so a gRPC client cannot use it", m.Name)
		p.Hint = "put the HTTP connection manager in api_listener instead of a filter chain"
	case m.Withheld:
		p.Message = fmt.Sprintf("the server withholds %s %q from a client that does not also ask for %s, as a snapshot cache in ADS mode does", noun, m.Name, others)
		p.Hint = "create the cache with ads=false, or leave out of the snapshot what this client does not ask for"
	case m.Silent:
		p.Message = fmt.Sprintf("the server does not answer the request for %s %q", noun, m.Name)
		p.Hint = fmt.Sprintf("make the control plane serve %ss to this node", noun)
	default:
		p.Message = fmt.Sprintf("no %s named %q is served", noun, m.Name)
		if len(m.Others) > 0 {
			p.Message += "; the server has " + others
		}
		p.Hint = fmt.Sprintf("serve the %s under exactly that name, or correct what refers to it", noun)
	}
	return p
}

// Config returns the entry of a file that carries the Problem.
func (m Missing) Config(file string) *eds.Config { return reported(file, m.Type, m.Name, m.Problem()) }

// Pick returns the resources with the given names, and the names that none of them has.
func Pick(t Type, all []Resource, names []string) (picked []Resource, missing []Missing) {
	found := make(map[string]bool, len(names))
	for _, name := range names {
		found[name] = false
	}
	var others []string
	for _, r := range all {
		if _, isWanted := found[r.Name]; isWanted {
			found[r.Name] = true
			picked = append(picked, r)
		} else {
			others = append(others, r.Name)
		}
	}
	for _, name := range names {
		if !found[name] {
			missing = append(missing, Missing{Type: t, Name: name, Others: others})
		}
	}
	return picked, missing
}

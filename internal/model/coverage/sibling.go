package coverage

import (
	"fmt"

	"github.com/edsctl/edsctl/pkg/diag"
)

// codeSharedResponse is for an assignment that came in one response with an invalid one. Without its cluster, it is unknown
// whether Envoy gets them together too.
const codeSharedResponse = "shared-response"

// Sibling is an invalid resource that came in the same response as a valid one. The zero value stands for none.
type Sibling struct {
	Kind Kind // Cluster or Assignment
	Name string
	// Effect is Envoy's verdict on the valid resource: diag.Rejected or diag.Unknown.
	Effect diag.VerdictKind
	// LacksCluster is set if Effect was not applied, because no cluster shows that the two share a response of Envoy's.
	LacksCluster bool
}

// Decides reports whether the sibling has changed Envoy's verdict.
func (s Sibling) Decides() bool { return s.Effect != "" && !s.LacksCluster }

// Reason names the sibling in a clause.
func (s Sibling) Reason() string {
	if s.Name == "" {
		return "another resource in the same response is invalid"
	}
	return fmt.Sprintf("%s %q in the same response is invalid", s.Kind, s.Name)
}

// Notes says what a verdict leaves out for lack of a cluster, if anything.
func (s Sibling) Notes() diag.Notes {
	if !s.LacksCluster {
		return nil
	}

	invalid := "an invalid resource"
	if s.Name != "" {
		invalid = fmt.Sprintf("the invalid %q", s.Name)
	}
	effect := "rejects"
	if s.Effect == diag.Unknown {
		effect = "may not apply"
	}
	const format = "if their clusters use ADS, Envoy %s the assignments that share a response with %s"
	return diag.Notes{diag.Notef(codeSharedResponse, format, effect, invalid)}
}

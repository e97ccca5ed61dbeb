package routes

import (
	"encoding/json"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
)

// handoverKind is equal only for handovers that are reported as one. A reordered route may take requests from hundreds of
// others, and only the first of each kind is simulated.
type handoverKind struct {
	from        *node // only if the requests may match no route, because the result is then named after the old one
	to          *node
	undecided   bool
	division    string // see routeTraits
	differences int    // in the other settings
}

// routeTraits describe a route without its name and its match.
type routeTraits struct {
	division string // how it divides its requests, for each client
	settings string // what else it does to them
}

// handoverKinds sorts the handovers of one virtual host into kinds.
type handoverKinds struct {
	*chainComparison
	traits      map[*node]routeTraits
	differences map[[2]string]int // by the settings of the old and the new route
}

func (c *chainComparison) newHandoverKinds() *handoverKinds {
	return &handoverKinds{c, map[*node]routeTraits{}, map[[2]string]int{}}
}

func (k *handoverKinds) of(was, now *node, h route.Handover) handoverKind {
	if now.Node == nil {
		return handoverKind{from: was}
	}

	old := k.traitsOf(was, k.proxies.Old)
	settings := [2]string{old.settings, k.traitsOf(now, k.proxies.New).settings}
	if _, isKnown := k.differences[settings]; !isKnown {
		k.differences[settings] = len(k.effectiveDifferences(*was, *now))
	}
	return handoverKind{to: now, undecided: h.Undecided, division: old.division, differences: k.differences[settings]}
}

func (k *handoverKinds) traitsOf(n *node, p *side.Proxy) routeTraits {
	if known, found := k.traits[n]; found {
		return known
	}

	parts := []any{destination(*n), answersWithError(n)}
	for _, client := range match.ClientsOfProxies(k.proxies) {
		s := withFraction(*n).Split(client, p.Runtime, p.Options)
		for i := range s.Targets {
			s.Targets[i].Why = "" // it names the route
		}
		parts = append(parts, s.Verdict, s.Targets, s.Drops, s.LocalReply, s.Unavailable, s.Untraced)
	}
	division, err := json.Marshal(parts)
	if err != nil { // a label is NaN or infinite
		division = []byte(n.Path)
	}

	rest := withoutDestination(n.route()).(*routev3.Route)
	rest.Name, rest.Match = "", nil
	settings, _ := proto.MarshalOptions{Deterministic: true}.Marshal(rest) // it was decoded, so it can be encoded

	k.traits[n] = routeTraits{string(division), string(settings)}
	return k.traits[n]
}

// effectiveDifferences returns the settingDifferences that can affect requests.
func (c *chainComparison) effectiveDifferences(was, now node) []protodiff.Difference {
	return slices.DeleteFunc(c.settingDifferences(was, now), func(d protodiff.Difference) bool { return measure.EffectOf(&d) == diff.NoEffect })
}

package author

import (
	"fmt"
	"strconv"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
)

// EndpointSpec is an endpoint as a command line says it, with the place where it belongs.
type EndpointSpec struct {
	Endpoint *endpointv3.LbEndpoint
	Place    Place
	// LocalityWeight of a locality that is made for it; nil: none.
	LocalityWeight *uint32
}

// CheckText refuses what a string of the API cannot hold.
func CheckText(text string) error { return hostlist.CheckText(text) }

func twiceError(key string) error { return fmt.Errorf("the key %q is given twice", key) }

func parseUint32(s string) (uint32, error) {
	n, err := strconv.ParseUint(s, 10, 32)
	return uint32(n), err
}

// Add puts endpoints into the locality that each names, which is made when there is none. A new locality gets the
// envoy.transport_socket_match labels that the others share.
func Add(specs []*EndpointSpec) Verb {
	var verb Verb
	for _, spec := range specs {
		verb.Steps = append(verb.Steps, stepOf(func(d *draft) error { return d.addEndpoint(spec) }))
	}
	return verb
}

func (d *draft) addEndpoint(spec *EndpointSpec) error {
	address := addressOf(spec.Endpoint)
	found := -1
	for g, group := range d.old.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			if addressOf(e) == address {
				return fmt.Errorf("endpoint %s already exists (%s)", address, canonical.Group(group))
			}
		}
		if !spec.Place.matches(group) {
			continue
		}
		if found >= 0 {
			return hint.Errorf("endpoint %s matches both (%s) and (%s); specify its region, zone, sub_zone or priority",
				address, canonical.Group(d.old.Endpoints[found]), canonical.Group(group))
		}
		found = g
	}
	if found >= 0 {
		group := d.group(found)
		group.LbEndpoints = append(group.LbEndpoints, spec.Endpoint)
		d.changes.Append(listPath(found), textedit.Item{Message: spec.Endpoint})
		d.say("added", address, "added (%s)", canonical.Group(group))
		return nil
	}
	group := newGroup(spec.Place.from(canonical.GroupKey{}), d.old.GetEndpoints()...)
	group.LbEndpoints = []*endpointv3.LbEndpoint{spec.Endpoint}
	if spec.LocalityWeight != nil {
		group.LoadBalancingWeight = wrapperspb.UInt32(*spec.LocalityWeight)
	}
	d.Want.Endpoints = append(d.Want.Endpoints, group)
	d.changes.Append(diag.Path{{Name: "endpoints"}}, textedit.Item{Message: group})
	d.say("added", address, "added (%s)", "new: "+canonical.Group(group))
	return nil
}

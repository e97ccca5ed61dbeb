package route

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Node is a filter chain, a virtual host, a route or a TCP proxy, described for comparison with another version.
type Node struct {
	Path     string // the names from the listener down
	Name     string // its own; a route may have none
	Selector string // the requests that it takes, in words
	Settings Settings
	Flow     *Flow // set for a route or TCP proxy
	Children []*Node
	CatchAll bool // set for a route whose only condition is the prefix /

	// Aborted is the share of a route's requests that fault filters abort whatever their headers are.
	Aborted float64
	// AbortsUncertain is set if that share depends on a setting that is not modelled or not in the input, such as the
	// value of a runtime key that the filter names.
	AbortsUncertain bool
}

// Outline is the Node of a filter chain. Its only child is its TCP proxy, if it has one; Host describes its virtual hosts.
type Outline struct {
	Node
	Listener, File string
	Known          bool // the routes are in the input
	// First is the first of the chains with this route configuration and these HTTP filters, or nil if no other has them.
	// The nodes below such chains differ only in their paths and flows.
	First *deployment.Chain

	chain   *chain
	runtime map[string]*structpb.Value
}

// Settings are the requests that a node takes and how it divides them, by name. They include the effect of the runtime, which
// a comparison of the messages would miss.
type Settings map[string]Setting

// Setting is the value of a setting. The zero value stands for an unset one.
type Setting struct {
	Text  string // for display
	Value string // for comparison, if Text leaves something out
	Kind  SettingKind
	Never bool // it is a runtime fraction of zero
}

// SettingKind says what a setting decides.
type SettingKind int

// The kinds of settings.
const (
	Condition     SettingKind = iota // which requests the node takes
	LocalAction                      // what a route without clusters does
	ClusterTarget                    // the share of a cluster
	SubsetTarget                     // the share of a subset of a cluster
)

// Splits reports whether such a setting divides the requests of a route, so that the route's shares show its effect.
func (k SettingKind) Splits() bool { return k != Condition }

// The settings that decide which requests a route takes.
const (
	MatchSetting    = "match"
	FractionSetting = "runtime_fraction"
)

// Outlines describes every filter chain.
func (t *Table) Outlines(runtime map[string]*structpb.Value) []*Outline {
	var outlines []*Outline
	for _, c := range t.chains {
		whole := &Flow{Name: c.Name, chain: c}
		o := &Outline{Listener: c.Name, File: whole.File(), Known: whole.Known(), chain: c, runtime: runtime}
		o.Node = Node{Path: c.Name, Name: c.Name, Selector: fieldText(c.Filters, "filter_chain_match")}
		if c.Listener != nil {
			o.Listener = c.ListenerName()
		}
		if c.TCP != nil {
			o.Children = append(o.Children, whole.node(runtime))
		}
		if c.first != nil {
			o.First = c.first.Chain
		}
		outlines = append(outlines, o)
	}
	return outlines
}

// Spare returns the virtual hosts that a comparison leaves out.
func (o *Outline) Spare() controlplane.SpareHosts { return o.chain.Spare }

// Host describes one of the chain's virtual hosts, with its routes.
func (o *Outline) Host(host *routev3.VirtualHost) *Node {
	domains := strings.Join(slices.Sorted(slices.Values(host.GetDomains())), ", ")
	n := &Node{Path: o.chain.hostName(host), Name: host.GetName(), Selector: domains, Settings: Settings{"domains": {Text: domains}}}
	for i := range host.GetRoutes() {
		n.Children = append(n.Children, o.chain.routeFlow(host, i).node(o.runtime))
	}
	return n
}

// node describes a route or a TCP proxy.
func (f *Flow) node(runtime map[string]*structpb.Value) *Node {
	split := f.split(diag.Envoy, runtime, &simulate.Options{})
	settings := Settings{}
	n := &Node{Path: f.Name, Settings: settings, Flow: f, AbortsUncertain: split.abortsUncertain}
	for _, drop := range split.Drops {
		n.Aborted += drop.Share
	}

	for _, m := range split.Route.Matches {
		n.Selector = m.Match
		if len(split.Targets) == 0 {
			settings["action"] = Setting{Text: m.Action, Kind: LocalAction}
		}
	}
	addTargetSettings(settings, split.Split)
	if f.host == nil {
		return n
	}

	r := f.host.GetRoutes()[f.index]
	match := conditions(r)
	n.Name, n.Selector = r.GetName(), describeMatch(r.GetMatch())
	n.CatchAll = isCatchAll(r.GetMatch())
	settings[MatchSetting] = Setting{Text: describeMatch(match), Value: encode(match)}
	if config := r.GetMatch().GetRuntimeFraction(); config != nil {
		fraction := readFraction(config, runtime).value()
		settings[FractionSetting] = Setting{Text: phrase.ExactPercent(fraction), Never: fraction == 0}
		if key := fieldText(config, "runtime_key"); key != "" {
			settings["runtime_key"] = Setting{Text: key}
		}
	}
	return n
}

// addTargetSettings adds a setting for each cluster or subset of a split, with its weight.
func addTargetSettings(settings Settings, split *simulate.Split) {
	for _, t := range split.Targets {
		name, weight := "cluster "+t.Cluster, "all requests"
		kind := ClusterTarget
		if match, err := json.Marshal(t.MetadataMatch); err == nil && len(t.MetadataMatch) > 0 {
			name += " " + string(match)
			kind = SubsetTarget
		}
		if split.Route.Matches[0].Action == weightedAction {
			weight = t.Why
		}
		settings[name] = Setting{Text: strings.TrimPrefix(settings[name].Text+" and "+weight, " and "), Kind: kind}
	}
}

func isCatchAll(match *routev3.RouteMatch) bool {
	bare := &routev3.RouteMatch{PathSpecifier: &routev3.RouteMatch_Prefix{Prefix: "/"}, CaseSensitive: match.GetCaseSensitive()}
	return proto.Equal(match, bare)
}

// fieldText returns the value of a field on one line, or "" if it is not set.
func fieldText(message proto.Message, name string) string {
	m := message.ProtoReflect()
	field := m.Descriptor().Fields().ByName(protoreflect.Name(name))
	if !m.Has(field) {
		return ""
	}
	only := m.New()
	only.Set(field, m.Get(field))
	return strings.TrimSuffix(strings.TrimPrefix(encode(only.Interface()), `{"`+name+`":`), "}")
}

// encode prefers JSON, because the bytes inside an Any depend on the order in which its text was written.
func encode(m proto.Message) string {
	text, err := protojson.MarshalOptions{UseProtoNames: true, Resolver: envoyapi.Resolver{}}.Marshal(m)
	var compact bytes.Buffer
	if cmp.Or(err, json.Compact(&compact, text)) == nil {
		return compact.String()
	}
	data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(m) // decoded messages always encode
	return string(data)
}

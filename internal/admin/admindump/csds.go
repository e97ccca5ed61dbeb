package admindump

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// ClientEntry is what a gRPC client reports about one resource.
type ClientEntry struct {
	TypeURL, Name        string
	Status               string // as in ClientResourceStatus
	ConfigStatus         string // only a control plane sets it
	Error, FailedVersion string
	Held                 bool   // the client has a valid version
	Cluster              string // for an assignment, a cluster that is known to ask for it
}

func (e ClientEntry) typeName() string { return e.TypeURL[strings.LastIndex(e.TypeURL, ".")+1:] }

func (e ClientEntry) isAssignment() bool { return e.typeName() == "ClusterLoadAssignment" }

// effectiveStatus takes UNKNOWN without a version for REQUESTED. grpc-java reports that while it cannot reach its control plane.
func (e ClientEntry) effectiveStatus() string {
	isOfClient := e.Name != "" && cmp.Or(e.ConfigStatus, unknownStatus) == unknownStatus
	if isOfClient && !e.Held && cmp.Or(e.Status, unknownStatus) == unknownStatus {
		return "REQUESTED"
	}
	return e.Status
}

// unknownStatus is the zero value of both statuses, which JSON leaves out.
const unknownStatus = "UNKNOWN"

func (e ClientEntry) subject() Subject {
	switch e.typeName() {
	case "Listener":
		return Subject{OfListener, e.Name}
	case "RouteConfiguration":
		return Subject{OfRoutes, e.Name}
	case "ClusterLoadAssignment":
		return clusterNamed(cmp.Or(e.Cluster, e.Name))
	}
	return clusterNamed(e.Name)
}

// InspectCSDS returns the facts that the xDS clients of a gRPC process report, and what such a report cannot show. If several
// clients have the same fact, one whose calls fail stands for all.
func InspectCSDS(clients ...[]ClientEntry) *State {
	state := &State{IsGRPC: true, Unchecked: []Check{CheckConnection}, Limit: "CSDS does not report it", index: map[factKey]*Fact{}}
	state.Link = Link{HasKeepalive: true, MessageLimit: GRPCMessageLimit}

	var facts []*Fact
	isHeld := map[SubjectKind]bool{}
	for _, entries := range clients {
		isServing := slices.ContainsFunc(entries, func(e ClientEntry) bool { return e.isAssignment() && e.Held })
		for _, e := range entries {
			if e.Held {
				isHeld[e.subject().Kind] = true
			}
			if fact := e.fact(isServing); fact != nil {
				facts = append(facts, fact)
			}
		}
	}

	for _, same := range grouping.By(facts, func(f *Fact) Evidence { return f.Evidence[0] }) {
		fact := same[max(0, slices.IndexFunc(same, func(f *Fact) bool { return f.Unusable }))]
		fact.stopsAllCalls = fact.Unusable && fact.Kind != OfCluster && !isHeld[fact.Kind]
		state.Facts = append(state.Facts, fact)
		state.index[factKey{fact.Code, fact.Subject}] = fact
	}
	slices.SortStableFunc(state.Facts, func(a, b *Fact) int { // clients keep their resources in maps
		return cmp.Or(cmp.Compare(a.Code, b.Code), cmp.Compare(a.Evidence[0].Name, b.Evidence[0].Name))
	})
	return state
}

// fact returns nil if nothing is wrong. A client that isServing keeps its previous routes until all that the new ones need has arrived.
func (e ClientEntry) fact(isServing bool) *Fact {
	f := &Fact{Code: NotReceived, Subject: e.subject()}
	switch e.effectiveStatus() {
	case "NACKED":
		f.Code = Rejected
		f.Detail = clientReason(cmp.Or(e.Error, "no reason given"))
	case "RECEIVED_ERROR":
		f.Detail = Reason(e.Error)
	case "REQUESTED":
		f.Awaited = true
	case "DOES_NOT_EXIST", "TIMEOUT":
	default:
		return nil
	}

	keepsRoutes := f.Awaited && isServing && f.Kind != OfListener
	f.Unusable = !e.Held && !keepsRoutes
	f.Evidence = []Evidence{{pageCSDS, entry(e.typeName(), e.Name) + ".client_status", cmp.Or(e.Status, unknownStatus)}}
	switch {
	case e.isAssignment():
		f.Assignment = e.Name
	case f.Code == NotReceived && !f.MayBeUnconnected():
		f.Why = delivery.NoResource(strings.ReplaceAll(string(f.Kind), "_", " "), e.Name)
	}
	f.Message = describeClientFact(f, e.FailedVersion)
	return f
}

// quotedResource is quotedMessage for gRPC, whose errors also have braces around a locality, as in {region="r", zone="a"}.
var quotedResource = lazy.Regexp(`\n|\S*(goo\.gle/debug|\[type\.googleapis\.com/|\w:\{|&\{|\{[ "]|\w: ")`)

// clientReason is Reason for gRPC, which quotes the configuration first and says afterwards what is wrong with it.
func clientReason(details string) string {
	details = strings.TrimSpace(details)
	quotation := quotedResource().FindStringIndex(details)
	if quotation == nil {
		return shortLine(details)
	}

	text := details[:quotation[0]] + " ..."
	end := strings.LastIndex(details, "}")
	if cause := strings.TrimLeft(details[end+1:], ":, \n"); end > quotation[0] && cause != "" {
		text += " " + Reason(cause)
	}
	return shortLine(text)
}

// IsGRPC reports whether a gRPC client has reported the fact.
func (f *Fact) IsGRPC() bool { return len(f.Evidence) > 0 && f.Evidence[0].Page == pageCSDS }

// MayBeUnconnected reports whether a gRPC client still awaits a listener. One that is connected gives up after 15 seconds.
func (f *Fact) MayBeUnconnected() bool { return f.Awaited && f.Kind == OfListener }

// LacksCluster reports whether a gRPC client has no usable version of a cluster itself.
func (f *Fact) LacksCluster() bool { return f.Unusable && f.Kind == OfCluster && f.Assignment == "" }

// Resource names what the fact is about, in a sentence.
func (f *Fact) Resource() string {
	if f.Assignment != "" {
		return fmt.Sprintf("assignment %q", f.Assignment)
	}
	return f.String()
}

// Remedy says how to supply a resource that a gRPC client has not received. It is empty for other facts.
func (f *Fact) Remedy() string {
	switch {
	case !f.IsGRPC() || f.Code != NotReceived:
		return ""
	case f.MayBeUnconnected():
		return "check that the client can reach the server_uri of its bootstrap with its channel_creds; its log has the error of the connection"
	case f.Assignment != "":
		return fmt.Sprintf("make the control plane serve this node an assignment whose cluster_name is %q", f.Assignment)
	}
	return f.Why.Fix
}

// WithoutDetail returns the message without the client's own text of the error.
func (f *Fact) WithoutDetail() string {
	return strings.TrimSuffix(f.Message, ": "+phrase.Whole(f.Detail))
}

func describeClientFact(f *Fact, failedVersion string) string {
	var text string
	switch {
	case f.Code == Rejected && failedVersion != "":
		text = fmt.Sprintf("the gRPC client rejected version %q of %s", failedVersion, f.Resource())
	case f.Code == Rejected:
		text = "the gRPC client rejected an update of " + f.Resource()
	case f.Awaited:
		text = "the gRPC client is still waiting for " + f.Resource()
	case f.Unusable:
		text = "the gRPC client lacks " + f.Resource()
	default:
		text = "the gRPC client no longer gets " + f.Resource()
	}

	switch {
	case f.Unusable && f.Code == Rejected:
		text += " and has no valid version, so the calls that need it fail"
	case f.Unusable:
		text += ", so the calls that need it fail"
	case f.Awaited:
		text += ", and keeps its previous configuration until then"
	default:
		text += ", and keeps the previous version"
	}

	switch {
	case f.MayBeUnconnected():
		text += "; it may not be connected to its control plane"
	case f.Detail != "":
		text += ": " + phrase.Whole(f.Detail)
	}
	return text
}

package source

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/xds"
)

// Server is a management server, with what to ask it for and as whom.
type Server struct {
	xds.Options
	Names  []string // empty for the assignments of all clusters
	Preset string
	Proxy  *Proxy

	// The remaining fields apply to Fetch only.

	Targets    []string // the listeners that a gRPC client asks for
	IsGRPCNode bool     // the node is known to be a gRPC client, so Names are first tried as Targets
	// StaticAssignments and StaticRoutes are those that the clusters and listeners in the client's bootstrap ask for.
	StaticAssignments, StaticRoutes []string
	SkipClusters, SkipListeners     bool
	// StopEarly stops waiting for assignments once the server's list of them shows that they will not come.
	StopEarly bool
	// OnSilence, if set, is called with the likely cause when the server has sent nothing for two seconds.
	OnSilence func(cause string)

	staticListeners []*listenerv3.Listener
}

// AskAsClient prepares Fetch for the names that the user gave. Without any, it asks for what an Envoy bootstrap subscribes to.
func (s *Server) AskAsClient(names []string) {
	s.Names = names
	s.IsGRPCNode = s.Client == diag.GRPC
	if s.Proxy.config == nil {
		return
	}
	b := s.Proxy.bootstrap
	lds := b.Message.GetDynamicResources().GetLdsConfig()
	s.SkipListeners = lds.GetAds() == nil && lds.GetApiConfigSource() == nil
	s.staticListeners = b.Message.GetStaticResources().GetListeners()
	s.SkipClusters = !b.HasCDS && len(s.Proxy.static) > 0
	for name, c := range s.Proxy.static {
		if s.SkipClusters || c.GetEdsClusterConfig().GetEdsConfig().GetAds() != nil {
			s.StaticAssignments = append(s.StaticAssignments, name)
		}
	}
}

// Skipped names the clusters and names for which the server has no assignment, and why.
func (s *Server) Skipped(f *Fetched) diag.Notes {
	t := f.Tracker
	var notes diag.Notes
	add := func(code, format string, args ...any) {
		notes = append(notes, diag.Note{Code: code, Text: fmt.Sprintf(format, args...)})
	}
	if len(s.Names) == 0 && t.CDSResponses > 0 && len(t.Clusters()) == 0 {
		text := "the server has no clusters for this node"
		if s.Preset == "istio-grpc" {
			text += ": istiod serves gRPC clients by name only, so give names"
		}
		add("no-clusters", "%s", text)
	}
	if _, answered := f.Versions[served.Listeners]; answered && s.Client == diag.Envoy && len(f.Served.Listeners) == 0 {
		add("no-listeners", "the server has no listeners for this node")
	}
	for _, c := range t.Clusters() {
		switch {
		case len(s.Names) > 0:
		case f.Served != nil && eds.ClusterType(c.Message) != eds.TypeEDS: // it is part of the result
		case c.Err != nil:
			add("cluster-unreadable", "cluster %q: %s", c.Name, c.Err)
		case c.Why != "" && !c.IsEDS():
			add("cluster-not-eds", "cluster %q does not use EDS: %s", c.Name, c.Why)
		case c.Why != "":
			add("cluster-not-followed", "cluster %q: %s", c.Name, c.Why)
		}
	}
	for _, name := range t.Names() {
		switch a := t.Answer(name); {
		case a == nil:
		case a.Error != nil && a.Error.Code == codes.NotFound:
			add("name-not-found", "%q does not exist: the server returned %s: %s", name, a.Error.Code, a.Error.Message)
		case a.Removed:
			add("name-removed", "%q does not exist: the server lists it as removed", name)
		}
	}
	return notes
}

// Outcome turns the result of xds.Fetch into the command's error, and explains each name that got no response. what
// begins the error's text.
func (s *Server) Outcome(what string, t *xds.Tracker, timeout time.Duration, err error) ([]xds.Silence, error) {
	var failed *xds.StreamError
	switch {
	case err == nil && t.Responses == 0: // no cluster uses EDS
		return nil, nil
	case errors.As(err, &failed):
		return nil, ConnectionError(s.Options, failed)
	case errors.Is(err, context.DeadlineExceeded):
		if errors.As(t.LastClose, &failed) && t.Responses == 0 && (failed.Code != codes.Unimplemented || s.Service != xds.ServiceAuto) {
			return nil, ConnectionError(s.Options, failed) // it was retried until the deadline
		}
	case err != nil:
		return nil, err
	}
	silences := t.Explain(s.Options, s.Preset)
	if len(silences) == 0 {
		return nil, failedNames(what, t, s.Names)
	}
	missing, instead := "clusters", ""
	if silences[0].Name != "" {
		missing = phrase.QuotedList(t.Unanswered(), phrase.Many)
	}
	if t.OnlyIgnored() {
		instead = fmt.Sprintf(": received type %q instead", strings.TrimPrefix(t.IgnoredType, "type.googleapis.com/"))
	}
	return silences, Unanswered("%s: no answer for %s within %s%s", what, missing, timeout, instead)
}

// failedNames is the error for names that the server answered with an error other than NotFound, and for unsupported names.
func failedNames(what string, t *xds.Tracker, names []string) error {
	var errs []error
	for _, name := range t.Names() {
		if a := t.Answer(name); a != nil && a.Resource == nil && a.Error != nil && a.Error.Code != codes.NotFound {
			errs = append(errs, Unanswered("%s: the server returned an error for %q: %s: %s", what, name, a.Error.Code, a.Error.Message))
		}
	}
	if asked := t.Names(); len(asked) < len(names) {
		for _, name := range names {
			if !slices.Contains(asked, name) {
				errs = append(errs, Unanswered("%s: %q was not requested", what, name))
			}
		}
	}
	return errors.Join(errs...)
}

// IsKuma reports whether a node belongs to Kuma, judging by the value of --as or by the metadata that kuma-dp sets. Kuma
// allows one stream per node id, so connecting as a live proxy can lock that proxy out.
func IsKuma(preset string, node *corev3.Node) bool {
	for key := range node.GetMetadata().GetFields() {
		if strings.HasPrefix(key, "dataplane.") {
			return true
		}
	}
	return preset == "kuma"
}

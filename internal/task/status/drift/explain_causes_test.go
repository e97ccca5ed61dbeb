package drift

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
)

func codeOf(x *delivery.Explanation) delivery.Code {
	if x == nil {
		return ""
	}
	return x.Code
}

func TestWhyAnUpdateWasMissed(t *testing.T) {
	t.Parallel()
	polls := func(s *snapshot) { s.link.Polls = &admindump.Polls{} }
	warms := func(s *snapshot) {
		s.warming["db"] = &clusterConfig{}
		s.found.add(CodeWarming, clusterNamed("db"))
	}
	asksForAbsent := func(s *snapshot) {
		s.clusters["gone"] = &cluster{clusterConfig: clusterConfig{name: "gone", service: "gone", kind: kindEDS}}
		s.offer.absent[clusterNamed("gone")] = &delivery.Explanation{Code: delivery.CodeNotServed}
	}
	overDelta := func(s *snapshot) {
		asksForAbsent(s)
		s.isDelta = true
	}
	for _, tt := range []struct {
		name         string
		prepare      func(*snapshot)
		through      subject
		held, served string
		want         delivery.Code
	}{
		{"the next poll gets the new version", polls, clusterNamed("web"), "1", "2", delivery.CodeNotPolled},
		{"or may, if the versions are unknown", polls, clusterNamed("web"), "", "", delivery.CodeNotPolled},
		{"no poll gets a reused version", polls, clusterNamed("web"), "1", "1", delivery.CodeVersionReused},
		{"a missing name holds up the response", asksForAbsent, clusterNamed("web"), "1", "2", delivery.CodeWithheld},
		{"but not over delta", overDelta, clusterNamed("web"), "1", "2", delivery.CodeNoPush},
		{"warming pauses CDS", warms, allCDS, "1", "2", delivery.CodeNotListening},
		{"but not EDS", warms, clusterNamed("web"), "1", "2", delivery.CodeNoPush},
	} {
		s := newSnapshot("a", nil)
		s.offer.isServer = true
		tt.prepare(s)
		if got := codeOf(s.explainMissedUpdate(tt.through, &Reason{HeldVersion: tt.held, SourceVersion: tt.served})); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestWhyASentAssignmentIsAbsent(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name          string
		code          Code
		neverAssigned bool
		polls         *admindump.Polls
		want          delivery.Code
	}{
		{"the cluster warms for its assignment", CodeWarming, true, nil, delivery.CodeRequestIgnored},
		{"it warms for something else", CodeWarming, false, nil, ""},
		{"polls time out", CodeNotReceived, false, &admindump.Polls{TimedOut: 1}, delivery.CodePollsTimeOut},
		{"polls are answered", CodeNotReceived, false, &admindump.Polls{}, delivery.CodeNoPush},
	} {
		s := newSnapshot("a", nil)
		s.offer.versions[clusterNamed("web")] = "1"
		s.neverAssigned["web"] = tt.neverAssigned
		s.link.Polls = tt.polls
		if got := codeOf(s.explainAbsence(clusterNamed("web"), tt.code)); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestOnlyClusterHasOneStream(t *testing.T) {
	t.Parallel()
	s := healthyPages.edit(`"eds_config": {"ads": {}}`, `"eds_config": {"api_config_source": {"api_type": "GRPC"}}`).snapshot(t)
	s.offer.versions[clusterNamed("web")] = "1"
	if got := s.explainAbsence(clusterNamed("web"), CodeNotReceived).Message; strings.Contains(got, "several streams") {
		t.Errorf("got %q", got)
	}
}

func TestWatchedFile(t *testing.T) {
	t.Parallel()
	s := healthyPages.edit(
		`"cds_config": {"ads": {}}`, `"cds_config": {"path": "cds.yaml"}`,
		`"lds_config": {"ads": {}}`, `"lds_config": {"path_config_source": {"path": "lds.yaml"}}`,
		`"config_source": {"ads": {}}`, `"config_source": {"path": "rds.yaml"}`,
		`"eds_config": {"ads": {}}`, `"eds_config": {"path": "eds.yaml"}`,
	).snapshot(t)
	for of, want := range map[subject]string{
		allCDS: "cds.yaml", allLDS: "lds.yaml", routesNamed("main"): "rds.yaml", clusterNamed("web"): "eds.yaml",
		clusterNamed("xds-grpc"): "", clusterNamed("main"): "", {admindump.OfListener, "web"}: "",
	} {
		if got := s.watchedFile(of); got != want {
			t.Errorf("%v: got %q, want %q", of, got, want)
		}
	}
}

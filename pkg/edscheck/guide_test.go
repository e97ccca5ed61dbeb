package edscheck_test

import (
	"math"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/resource/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/edscheck"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// These are the tests of docs/guide/library.md. A test in internal/dev/manual checks that the page shows them unchanged.

func buildCluster() *clusterv3.Cluster {
	return ordersCluster("orders", true)
}

func buildAssignment() *endpointv3.ClusterLoadAssignment {
	return orders(zone("a", 2, "192.0.2.1", 80), zone("b", 1, "192.0.2.2", 80), zone("c", 1, "192.0.2.3", 80))
}

func TestAssignmentIsAccepted(t *testing.T) {
	report := edscheck.Validate(buildAssignment(), edscheck.Options{Cluster: buildCluster()})
	if err := report.Err(); err != nil {
		t.Fatal(err)
	}
}

func TestZoneShare(t *testing.T) {
	zoneB, err := selector.Parse("zone=b")
	if err != nil {
		t.Fatal(err)
	}
	zoneAFails, err := simulate.ParseFail("zone=a")
	if err != nil {
		t.Fatal(err)
	}

	expectShare := func(want float64, changes ...simulate.Change) {
		t.Helper()
		options := edscheck.Options{Cluster: buildCluster(), WhatIf: &simulate.Options{Changes: changes}}
		result, err := edscheck.Simulate(buildAssignment(), options)
		if err != nil {
			t.Fatal(err)
		}
		got, err := result.Share(zoneB)
		if err != nil {
			t.Fatal(err)
		}
		if math.Abs(got-want) > 1e-9 {
			t.Errorf("zone b gets %v of the requests, want %v", got, want)
		}
	}

	expectShare(0.25)
	expectShare(0.5, zoneAFails)
}

func TestSnapshotCanBeServed(t *testing.T) {
	snapshot, err := cache.NewSnapshot("1", map[resource.Type][]types.Resource{
		resource.ClusterType:  {buildCluster()},
		resource.EndpointType: {buildAssignment()},
	})
	if err != nil {
		t.Fatal(err)
	}

	report := edscheck.ValidateSnapshot(snapshot, edscheck.Options{})
	if report.Err() != nil || report.Count(diag.Error)+report.Count(diag.Warning) > 0 {
		t.Fatal(report)
	}
	if len(report.Resources) == 0 {
		t.Fatal("nothing was validated")
	}

	snapshots := cache.NewSnapshotCache(true, cache.IDHash{}, nil)
	if err := snapshots.SetSnapshot(t.Context(), "edge-1", snapshot); err != nil {
		t.Fatal(err)
	}
}

package rewrite

import (
	"fmt"
	"math"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Settings returns the options with which an assignment is simulated.
type Settings func(*workspace.Assignment) *simulate.Options

// Traffic is the share that a shift gives its endpoints, for one client and cluster.
type Traffic struct {
	Moves  []Move
	Result *simulate.Result // after the edit
	// Mode names the locality mode if the cluster is unknown and the effect depends on it. There is then one Traffic for each.
	Mode string
}

// The values of Traffic.Mode.
const (
	DefaultMode  = "locality weights ignored"
	WeightedMode = "locality-weighted"
	bothModes    = "locality-weighted or not"
)

// Move is a share of all requests before and after an edit.
type Move struct {
	Of            string // a selector
	Before, After float64
	Busy          float64 // After, under load
}

// assignments links a version of the file and returns its assignments, once for each cluster that uses them.
func (f *File) assignments(version *eds.File) []*workspace.Assignment {
	linked := &workspace.File{File: new(*version)}
	workspace.Link([]*workspace.File{linked})
	var all []*workspace.Assignment
	for _, r := range linked.Used() {
		if r.Kind() == eds.KindAssignment && r.File == f.Name {
			all = append(all, &workspace.Assignment{Resource: r, Validation: f.Profile.Validation, Deployment: f.ws.DeploymentOf(linked, r)})
		}
	}
	return all
}

// Effect is what an edit does to the traffic of one assignment, for one client and cluster.
type Effect struct {
	Assignment string
	Cluster    string // empty if it is unknown or has the assignment's name
	diff.Traffic
}

// Effects compares the two versions of the assignments that an edit changed, as diff does.
func (f *File) Effects(e *author.Edited, settings Settings) ([]Effect, error) {
	changed := map[string]bool{}
	for _, c := range e.Changes {
		changed[c.Name] = true
	}
	before, after := f.assignments(f.File.File), f.assignments(e.File)
	var all []Effect
	for i := range min(len(before), len(after)) {
		was, now := before[i], after[i]
		if !changed[was.Name] {
			continue
		}
		pair := diff.Pair{Old: was.Resource, New: now.Resource}
		result := diff.Compare(pair)
		for _, client := range f.Profile.Validation.Clients {
			if err := result.Impact(pair, client, settings(was), settings(now)); err != nil {
				return nil, fmt.Errorf("%s: %w", was.Name, err)
			}
		}
		update := hostload.NewUpdate(pair.Old, pair.New, f.Profile.Validation.EnvoyVersion)
		if _, err := update.ShowKept(result, pair.Old, settings(was), settings(now)); err != nil {
			return nil, fmt.Errorf("%s: %w", was.Name, err)
		}
		effect := Effect{Assignment: was.Name}
		if c := now.Resource.Cluster; c != nil && c.Message.GetName() != was.Name {
			effect.Cluster = c.Message.GetName()
		}
		for _, traffic := range result.Traffic {
			effect.Traffic = traffic
			if found := now.Obstacle(); found != nil {
				effect.Notes = append(effect.Notes, obstacle.Note(found).Format(nil))
			}
			all = append(all, effect)
		}
	}
	return all, nil
}

func sameMove(a, b Move) bool {
	return a.Of == b.Of && !differ(a.Before, b.Before) && !differ(a.After, b.After) && !differ(a.Busy, b.Busy)
}

func differ(a, b float64) bool { return math.Abs(a-b) > 1e-9 }

package scenario

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// failureWorkers bounds memory, since each worker holds a complete result.
const failureWorkers = 4

// analysis fails each member of a domain in turn.
type analysis struct {
	*Plan
	subject   Subject
	base      *simulate.Result
	meter     meter
	faults    []fault
	partition *partition // nil if each fault needs a simulation of the whole subject
}

func (p *Plan) newAnalysis(s Subject, base *simulate.Result) *analysis {
	a := &analysis{Plan: p, subject: s, base: base, meter: meterFor(base, p.capacityFor(&s)), faults: p.Failures.faults(base)}
	if p.onlyLimits && p.Failures == Endpoint { // most hosts are in other subsets
		a.faults = slices.DeleteFunc(a.faults, func(f fault) bool { return f.member.Share == 0 })
	}
	if base.CanRerun() && (p.Failures == Endpoint || p.Failures == Priority) {
		a.partition = newPartition(base)
	}
	p.Failures.findModels(a.faults, s, base)
	return a
}

// cost estimates the work, as the number of endpoints in all the failures that have to be simulated.
func (a *analysis) cost() (total float64) {
	for i := range a.faults {
		switch f := &a.faults[i]; {
		case f.model != nil:
		case a.partition != nil:
			total += float64(a.partition.partOf[f.member.Cluster].endpoints)
		case a.base.Fleet != nil:
			total += float64(len(a.base.Endpoints) * len(a.base.Fleet.Callers))
		default:
			total += float64(len(a.base.Endpoints))
		}
	}
	return total
}

// tableEntriesPerEndpoint converts a cost to the entries of hash tables.
func (a *analysis) tableEntriesPerEndpoint() float64 {
	return float64(a.base.FailureTableCost()) / float64(max(len(a.base.Endpoints), 1))
}

// run adds the ranked failures to the base result.
func (a *analysis) run(ctx context.Context, progress func(float64)) error {
	if a.partition != nil {
		if err := a.partition.measure(a.base, a.meter); err != nil {
			return err
		}
	}
	if err := a.measureFaults(ctx, progress); err != nil {
		return err
	}

	a.base.Failures = make([]simulate.Failure, len(a.faults))
	for i := range a.faults {
		f, row := &a.faults[i], &a.base.Failures[i]
		*row = f.damage.failure(a.base)
		row.Name, row.Equivalent = f.selector.String(), f.equivalent
	}
	slices.SortStableFunc(a.base.Failures, worstFirst)
	a.addNotes()
	return nil
}

// measureFaults sets the damage of each fault. Those with a model come last, so that they can copy its damage.
func (a *analysis) measureFaults(ctx context.Context, progress func(float64)) error {
	places := make(map[string]simulate.LocalityID, len(a.base.Endpoints))
	for i := range a.base.Endpoints {
		places[a.base.Endpoints[i].Address] = a.Failures.place(a.base.Endpoints[i].Locality)
	}
	// The hottest host of a model stays the same host only if it is in neither of the two places.
	fitsModel := func(f *fault) bool {
		at := places[f.model.damage.top.Address]
		return at != a.Failures.place(f.member.Locality) && at != a.Failures.place(f.model.member.Locality)
	}

	var mu sync.Mutex
	done, errs := 0.0, make([]error, len(a.faults))
	for _, modelled := range []bool{false, true} {
		parallel.For(len(a.faults), failureWorkers, func(i int) {
			switch f := &a.faults[i]; {
			case modelled != (f.model != nil):
				return
			case modelled && (f.model.damage.top.Share == 0 || fitsModel(f)):
				f.damage = f.model.damage
			default:
				errs[i] = a.simulateFault(ctx, f)
			}

			mu.Lock()
			defer mu.Unlock()
			done++
			progress(done / float64(len(a.faults)))
		})
		if err := cmp.Or(errs...); err != nil {
			return err
		}
	}
	return nil
}

// simulateFault fills in the damage and the notes of a fault.
func (a *analysis) simulateFault(ctx context.Context, f *fault) (err error) {
	if err := ctx.Err(); err != nil {
		return err
	}
	if a.partition == nil {
		f.damage, f.notes, err = a.meter.simulateFault(f, func(c simulate.Change) (*simulate.Result, error) {
			options := sharesOnly(a.subject.Options)
			options.Outcome, options.Changes = true, append(slices.Clone(options.Changes), c)
			return a.subject.Simulate(options)
		})
		return err
	}
	part := a.partition.partOf[f.member.Cluster]
	d, notes, err := a.meter.simulateFault(f, func(c simulate.Change) (*simulate.Result, error) { return a.base.Rerun(part.clusters, c) })
	f.damage = part.before.plus(d).plus(part.after)
	f.notes = slices.DeleteFunc(notes, func(n diag.Note) bool { return !IsAboutOutcome(n) && slices.Contains(part.notes, n) })
	return err
}

// IsAboutOutcome reports whether a note states an assumption about retries or detection.
func IsAboutOutcome(n diag.Note) bool { return strings.HasPrefix(n.Code, "outcome") }

// addNotes adds each new note once, for the first fault and cluster that it applies to.
func (a *analysis) addNotes() {
	seen := map[string]bool{}
	for _, note := range a.base.Notes {
		seen[note.Text] = true
	}
	for i := range a.faults {
		for _, note := range a.faults[i].notes {
			switch {
			case seen[note.Text]:
			case IsAboutOutcome(note): // it holds for any failure
				note.Subject = ""
				a.base.AddNotes(note)
			default:
				a.base.AddNotes(note.About(fmt.Sprintf("if %s fails", a.faults[i].selector)))
			}
			seen[note.Text] = true
		}
	}
	if len(a.faults) > 0 {
		a.base.AddNotes(a.failureNotes(a.base)...)
	}
}

// worstFirst orders failures by the requests that fail, then by the load of the hottest survivor, then by the requests
// that fail if the failure is not reported.
func worstFirst(a, b simulate.Failure) int {
	rank := func(f simulate.Failure) []float64 {
		keys := []float64{f.Lost + f.ToDead, cmp.Or(f.Hottest, &simulate.HostLoad{}).Share, f.FailUnreported}
		for i := range keys {
			keys[i] = math.Round(keys[i] / tolerance)
		}
		return keys
	}
	return slices.Compare(rank(b), rank(a))
}

func (p *Plan) failureNotes(r *simulate.Result) diag.Notes {
	notes := diag.Notes{{Code: "failures", Routine: true, Text: `failure analysis assumes that the client already sees the failed endpoints as unhealthy, except under "fail until marked"`}}
	if r.Fleet != nil && (p.Failures == Zone || p.Failures == Region) {
		notes.Add(diag.Note{Code: "failures", Text: fmt.Sprintf("callers in a failed %s are assumed to keep sending requests", p.Failures)})
	}
	if p.Capacity > 0 && p.MaxFailed == nil && slices.ContainsFunc(r.Failures, func(f simulate.Failure) bool { return worstCase(f) > 0 }) {
		notes.Add(diag.Note{Code: "capacity", Text: "--capacity checks only surviving endpoints; to limit failed requests too, add --max-failed PERCENT"})
	}
	return notes
}

package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
)

// judgedUpdate is what edsctl and Envoy make of one update.
type judgedUpdate struct {
	*update
	pushed
	name    string
	gate    gateResult
	highest int // the id of the host whose load factor edsctl prints, or 0
}

func runUpdates(ctx context.Context, o options) error {
	all := make([]judgedUpdate, o.updates)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(2 * o.workers) // they mostly wait for health checks
	for i := range all {
		group.Go(func() (err error) {
			all[i], err = judgeUpdate(ctx, o, i)
			if err != nil {
				return fmt.Errorf("%s: %w", all[i].name, err)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return reportUpdates(all)
}

func judgeUpdate(ctx context.Context, o options, index int) (j judgedUpdate, err error) {
	dir := filepath.Join(o.dir, fmt.Sprintf("update-%03d", index))
	j.update = newUpdate(o.seed, index)
	j.name = dir + " (" + strings.Join(j.edits, ", ") + ")"
	f, err := startFleet(j.update, index)
	if err != nil {
		return j, err
	}
	defer f.stop(func(int) bool { return false })
	if err := writeVersions(dir, j.update, f); err != nil {
		return j, err
	}
	j.gate, err = gateOn(ctx, o.edsctl, filepath.Join(dir, "old"), filepath.Join(dir, "new"), "--max-load", "2")
	if err != nil {
		return j, err
	}
	for _, h := range j.update.after {
		if strings.HasPrefix(j.gate.HighestLoad.Address, f.address(h.id)+":") {
			j.highest = h.id
		}
	}
	j.pushed, err = push(ctx, o.envoy, filepath.Join(dir, "run"), j.update, f)
	return j, err
}

// countedFactors applies the definition of the load factor to the counted responses. Each factor has its standard error for
// requests that are divided at random.
func (j *judgedUpdate) countedFactors() (factors, errs map[int]float64) {
	factors, errs = map[int]float64{}, map[int]float64{}
	served := func(c counts) float64 { return float64(countedRequests - c[0]) }
	for _, h := range j.update.after {
		average := j.formerAverage(func(was host) bool { return was.zone == h.zone && was.priority == h.priority })
		if average == 0 {
			average = j.formerAverage(func(host) bool { return true })
		}
		usual, now := max(average, float64(j.pushed.before[h.id])), float64(j.pushed.after[h.id])
		if now > 0 {
			factors[h.id] = now / served(j.pushed.after) / (usual / served(j.pushed.before))
			errs[h.id] = factors[h.id] * math.Sqrt(1/now+1/usual)
		}
	}
	return factors, errs
}

// formerAverage is the mean number of responses before the update, among the selected hosts that had any.
func (j *judgedUpdate) formerAverage(selected func(host) bool) float64 {
	sum, hosts := 0, 0
	for _, h := range j.update.before {
		if n := j.pushed.before[h.id]; n > 0 && selected(h) {
			sum += n
			hosts++
		}
	}
	return float64(sum) / float64(max(hosts, 1))
}

// factorMismatch says how the printed factor differs from the counted ones, or returns "". Round robin within one priority
// is exact but for a few requests; priorities and drops are chosen at random.
func (j *judgedUpdate) factorMismatch() string {
	factors, errs := j.countedFactors()
	printed := j.gate.HighestLoad.Factor
	atRandom := j.drop > 0 || j.weighted || slices.ContainsFunc(slices.Concat(j.update.before, j.update.after), func(h host) bool { return h.priority > 0 })
	tolerance := func(id int) float64 {
		if atRandom {
			return 4 * errs[id]
		}
		return 0.05 * printed
	}
	if math.Abs(factors[j.highest]-printed) > tolerance(j.highest) {
		return fmt.Sprintf("host %d has %.2f, not %.2f", j.highest, factors[j.highest], printed)
	}
	for id, factor := range factors {
		if factor > printed+tolerance(id) {
			return fmt.Sprintf("host %d has %.2f, more than %.2f", id, factor, printed)
		}
	}
	return ""
}

// reachesDeadHosts reports whether requests went to hosts that could not say so, which leaves the shares unknown.
func (j *judgedUpdate) reachesDeadHosts() bool {
	isDead := func(h host) bool { return !j.isAlive(h.id) }
	return j.pushed.before[0] > 0 || j.pushed.after[0] > 0 && (j.drop == 0 || slices.ContainsFunc(j.update.after, isDead)) || j.pushed.after[0] == countedRequests
}

func reportUpdates(all []judgedUpdate) error {
	harmful, harmless := map[string]int{}, map[string]int{}
	var compared, wrong int
	for _, j := range all {
		failed := j.pushed.before[0] == 0 && j.early[0]+j.pushed.after[0] > 0
		if failed {
			harmful[j.gate.Verdict]++
		} else {
			harmless[j.gate.Verdict]++
		}
		if failed && j.gate.Verdict == "pass" {
			fmt.Printf("MISSED %s (%d requests fail)\n", j.name, j.early[0]+j.pushed.after[0])
		}
		if j.reachesDeadHosts() || j.gate.Same {
			continue
		}
		compared++
		if mismatch := j.factorMismatch(); mismatch != "" {
			wrong++
			fmt.Printf("WRONG FACTOR %s: %s\n", j.name, mismatch)
		}
	}
	printRow("updates", "requests failed:", harmful)
	printRow("updates", "no request failed:", harmless)
	fmt.Printf("updates: %d of %d load factors agree with the counted requests\n", compared-wrong, compared)
	switch {
	case harmful["pass"] > 0:
		return errors.New("the gate passed updates that make requests fail")
	case wrong > 0:
		return errors.New("load factors differ from the counted requests")
	case len(harmful) == 0 || harmless["pass"] == 0 || compared == 0:
		return errors.New("too few updates to show that the gate distinguishes them")
	}
	return nil
}

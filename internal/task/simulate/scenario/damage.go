package scenario

import (
	"errors"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// damage is the state of some of a subject's clusters. The states of clusters without a common host add up.
type damage struct {
	loads
	failed                 int // endpoints
	lost, toDead, untraced float64
	// reported and unreported are the shares that succeed if the client is told of a fault, and if it is not.
	reported, unreported float64
}

func (d damage) plus(other damage) damage {
	return damage{
		d.loads.plus(other.loads), d.failed + other.failed,
		d.lost + other.lost, d.toDead + other.toDead, d.untraced + other.untraced,
		d.reported + other.reported, d.unreported + other.unreported,
	}
}

// damage summarizes a result in which the endpoints of a fault, which may be nil, are known to have failed.
func (m meter) damage(r *simulate.Result, f *fault) damage {
	d := damage{lost: r.Unavailable, untraced: r.Untraced, reported: r.Outcome.Success, unreported: r.Outcome.Success}
	isInFault := func(e *simulate.Endpoint) bool { return f != nil && f.selector.Match(r.Definition(e)) }
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		if !IsDead(e) {
			continue
		}
		d.toDead += e.Share
		if e.Class != simulate.ClassDuplicate && isInFault(e) {
			d.failed++
		}
	}
	d.loads = m.loads(r)
	return d
}

// simulateFault runs a fault twice: reported to the client, and left to the client's own detection.
func (m meter) simulateFault(f *fault, run func(simulate.Change) (*simulate.Result, error)) (d damage, notes diag.Notes, err error) {
	for _, kind := range []simulate.ChangeKind{simulate.Fail, simulate.Unreachable} {
		r, err := run(simulate.Change{Kind: kind, Selector: f.selector})
		if err != nil {
			return d, nil, err
		}
		if len(r.Endpoints) == 0 || r.Outcome == nil {
			return d, nil, errors.New("cannot simulate the failure of " + f.selector.String() + ": " + r.Message)
		}
		if kind == simulate.Fail {
			d = m.damage(r, f)
		}
		d.unreported, notes = r.Outcome.Success, append(notes, r.Notes...)
	}
	return d, notes, nil
}

// failure returns the row for the damage to all clusters of a subject whose result without the fault is base.
func (d damage) failure(base *simulate.Result) simulate.Failure {
	failing := func(success float64) float64 { return significant(1 - base.LocalReply - d.untraced - success) }
	return simulate.Failure{
		Failed: d.failed, Lost: min(d.lost, 1), ToDead: min(d.toDead, 1), Untraced: d.untraced,
		FailReported: failing(d.reported), FailUnreported: failing(d.unreported),
		Hottest: d.hottest(base.RPS), Overloaded: d.overloaded,
	}
}

// partition divides the clusters of a route into parts that share no host. A fault of one host or priority is within one
// part, so the others need not be simulated again.
type partition struct {
	parts  []*part
	partOf map[string]*part // by cluster
}

type part struct {
	clusters  []string
	endpoints int
	// before and after are the sums of the earlier and the later parts without a fault, and notes are this part's own.
	before, after damage
	notes         diag.Notes
}

func newPartition(base *simulate.Result) *partition {
	parent := map[string]string{}
	root := func(cluster string) string {
		for parent[cluster] != "" {
			cluster = parent[cluster]
		}
		return cluster
	}

	// A host is known by its definition when it fails, and by its resolved address when its load is summed.
	owners := map[host]string{}
	for i := range base.Endpoints {
		e := &base.Endpoints[i]
		for _, h := range []host{hostOf(base.Definition(e)), {address: e.Address}} {
			if owner, ok := owners[h]; !ok {
				owners[h] = e.Cluster
			} else if a, b := root(owner), root(e.Cluster); a != b {
				parent[b] = a
			}
		}
	}

	p := &partition{partOf: map[string]*part{}}
	for _, c := range base.Clusters {
		first := root(c.Name)
		if p.partOf[first] == nil {
			p.partOf[first] = &part{}
			p.parts = append(p.parts, p.partOf[first])
		}
		p.partOf[c.Name] = p.partOf[first]
		p.partOf[first].clusters = append(p.partOf[first].clusters, c.Name)
	}

	for i := range base.Endpoints {
		p.partOf[base.Endpoints[i].Cluster].endpoints++
	}
	return p
}

// measure simulates each part without a fault.
func (p *partition) measure(base *simulate.Result, m meter) error {
	own := make([]damage, len(p.parts))
	sum := damage{lost: base.Unavailable, untraced: base.Untraced}
	for _, c := range base.Clusters { // this leaves the requests that reach no cluster
		sum.lost, sum.untraced = sum.lost-c.Unavailable, sum.untraced-c.Untraced
	}
	sum.lost, sum.untraced = significant(sum.lost), significant(sum.untraced)
	for i, part := range p.parts {
		r, err := base.Rerun(part.clusters)
		if err != nil {
			return err
		}
		if r.Outcome == nil {
			return errors.New("cannot simulate failures: " + r.Message)
		}
		own[i], part.notes = m.damage(r, nil), r.Notes
		part.before, sum = sum, sum.plus(own[i])
	}
	sum = damage{}
	for i, part := range slices.Backward(p.parts) {
		part.after, sum = sum, own[i].plus(sum)
	}
	return nil
}

// significant turns the rounding error of a difference into 0.
func significant(share float64) float64 {
	const rounding = 1e-12
	if share > rounding {
		return share
	}
	return 0
}

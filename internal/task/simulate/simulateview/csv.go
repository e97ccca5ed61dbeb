package simulateview

import (
	"cmp"
	"encoding/csv"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// simulationCSV writes one row an endpoint. The columns of --requests and --rps are there when one result has them.
func simulationCSV(w io.Writer, s *Simulation, _ layout.Options) error {
	if slices.ContainsFunc(s.Results, func(r *simulate.Result) bool { return len(r.Failures) > 0 }) {
		return failuresCSV(w, s.Results)
	}
	var sampled, rated, clustered, retried, weighted, busy, supposed bool
	for _, r := range s.Results {
		sampled = sampled || r.Sample != nil
		retried = retried || r.Outcome != nil
		rated = rated || r.RPS > 0
		clustered = clustered || len(r.Clusters) > 0
		weighted = weighted || r.LocalityWeighted != nil
		busy = busy || shares.BusyVisible(r)
		supposed = supposed || len(r.WhatIfs) > 0
	}
	out := csv.NewWriter(w)
	header := []string{"name", "file", "client", "verdict", "address", "path", "priority", "region", "zone", "sub_zone", "health_status", "class", "weight", "share"}
	if s.Before != nil {
		header = append(header, "share_before")
	}
	if rated {
		header = append(header, "rate")
	}
	if sampled {
		header = append(header, "requests", "sampled_share", "standard_error")
	}
	header = append(header, "why")
	if clustered {
		header = append(header, "cluster")
	}
	if retried {
		header = append(header, "unreachable", "attempts")
	}
	if weighted {
		header = append(header, "share_locality_weighted")
	}
	if supposed {
		header = append(header, whatIfsColumn)
	}
	if busy {
		header = append(header, "busy_share")
	}
	environments := environmentColumn(slices.ContainsFunc(s.Results, hasEnvironments))
	_ = out.Write(environments.addTitle(header)) // the writer keeps the error
	for i, r := range s.Results {
		var before map[endpointKey]float64
		if s.Before != nil {
			before = s.sharesBefore(i)
		}
		for j := range r.Endpoints {
			e := &r.Endpoints[j]
			row := []string{r.Name, r.File, r.Client, string(r.Verdict), e.Address, e.Path, strconv.FormatUint(uint64(e.Priority), 10),
				e.Locality.Region, e.Locality.Zone, e.Locality.SubZone, e.Health, e.Class, strconv.FormatUint(uint64(e.Weight), 10), number(e.Share)}
			if s.Before != nil {
				row = append(row, number(before[keyOf(e)]))
			}
			if rated {
				row = append(row, number(e.Rate))
			}
			if sampled {
				row = append(row, sampleColumns(e)...)
			}
			row = append(row, e.Why)
			if clustered {
				row = append(row, e.Cluster)
			}
			if retried {
				row = append(row, strconv.FormatBool(e.Unreachable), number(e.Attempts))
			}
			if weighted {
				row = append(row, number(cmp.Or(r.LocalityWeighted, r).Endpoints[j].Share))
			}
			row = withWhatIfs(row, r.WhatIfs)
			if busy {
				row = append(row, number(e.ShareUnderLoad()))
			}
			_ = out.Write(escape.CSVRow(environments.add(row, r.Environments)))
		}
	}
	out.Flush()
	return out.Error()
}

// whatIfsColumn is the column of a run with what-ifs, which all its results share.
const whatIfsColumn = "what_ifs"

func withWhatIfs(row, whatIfs []string) []string {
	if len(whatIfs) == 0 {
		return row
	}
	// Without the leading dashes, a spreadsheet does not take the cell for a formula.
	cells := make([]string, len(whatIfs))
	for i, whatIf := range whatIfs {
		cells[i] = strings.TrimPrefix(whatIf, "--")
	}
	return append(row, strings.Join(cells, "; "))
}

// environmentColumn is set if a table ends with that column.
type environmentColumn bool

func hasEnvironments(r *simulate.Result) bool { return len(r.Environments) > 0 }

func (c environmentColumn) addTitle(header []string) []string {
	return c.add(header, []string{"environments"})
}

func (c environmentColumn) add(row, names []string) []string {
	if !c {
		return row
	}
	return append(row, strings.Join(names, " "))
}

// failuresCSV writes one row per failure.
func failuresCSV(w io.Writer, results []*simulate.Result) error {
	rows := [][]string{{"name", "file", "client", "failure", "failed", "lost", "to_dead", "untraced", "hottest", "hottest_share", "hottest_rate", "overloaded", "equivalent", "fail_reported", "fail_unreported"}}
	if len(results[0].WhatIfs) > 0 {
		rows[0] = append(rows[0], whatIfsColumn)
	}
	environments := environmentColumn(slices.ContainsFunc(results, hasEnvironments))
	rows[0] = environments.addTitle(rows[0])
	for _, r := range results {
		for _, f := range r.Failures {
			h := cmp.Or(f.Hottest, &simulate.HostLoad{})
			rate, overloaded := "", ""
			if r.RPS > 0 {
				rate = number(h.Rate)
			}
			if r.Capacity != nil {
				overloaded = strconv.Itoa(f.Overloaded)
			}
			row := []string{
				r.Name, r.File, r.Client, f.Name, strconv.Itoa(f.Failed), number(f.Lost), number(f.ToDead), number(f.Untraced),
				h.Address, number(h.Share), rate, overloaded, strings.Join(f.Equivalent, " "), number(f.FailReported), number(f.FailUnreported),
			}
			rows = append(rows, escape.CSVRow(environments.add(withWhatIfs(row, r.WhatIfs), r.Environments)))
		}
	}
	return csv.NewWriter(w).WriteAll(rows)
}

func sampleColumns(e *simulate.Endpoint) []string {
	if e.Sampled == nil {
		return []string{"", "", ""}
	}
	return []string{strconv.FormatInt(e.Requests, 10), number(e.SampledShare), number(e.StandardError)}
}

func number(f float64) string { return strconv.FormatFloat(f, 'g', -1, 64) }

// sharesBefore returns the earlier shares of the endpoints of the result at a position.
func (s *Simulation) sharesBefore(position int) map[endpointKey]float64 {
	before := s.Before[position]
	isEdited := s.Context.Question != nil && len(s.Context.Question.Edits) > 0

	shares := make(map[endpointKey]float64, len(before.Endpoints))
	for i, key := range keysBefore(before, s.Results[position], isEdited) {
		shares[key] = before.Endpoints[i].Share
	}
	return shares
}

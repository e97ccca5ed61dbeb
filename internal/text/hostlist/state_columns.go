package hostlist

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/pkg/diag"
)

// stateColumns are the folded names of the columns whose states are certainly those of the host.
var stateColumns = []string{
	"status", "state", "healthstatus", "healthstate", "instancestate", "instancestatus", "state.name", "aggregatedstatus", "power", "powerstate",
	"lifecyclestate", "targethealth.state", "provisioningstate", "currentaction", "phase", "status.phase", "ready",
}

// stateName matches the folded names of the other columns that look as if they held a state.
var stateName = lazy.Regexp(`(state|status|health|phase)(\.?(name|code|checks?))?$|` +
	`deletiontimestamp$|^(current)?action$|^in(rotation|pool|lb|loadbalancer)$|` +
	`^(is)?(power|readiness|condition|healthy|ready|alive|up|down|online|running|serving|inservice|active|enabled|disabled|drain(ing|ed)?|maintenance)$`)

func isNamedLikeState(name string) bool {
	return stateName().MatchString(strings.TrimSuffix(fold(name), "?"))
}

// vagueStates may also describe a host's backup, monitoring or importance.
var vagueStates = []string{"enabled", "disabled", "active", "inactive", "on", "off", "ok", "failed", "pending", "unknown", "warning", "critical"}

// ordinaryWord matches the states that are also common as roles, names or results. They are states only among other states.
var ordinaryWord = lazy.Regexp(`^(standby|unused|unavailable|detached|error|completed|succeeded|left|staging|notapplicable|` +
	`passed|apparmor|nodename|\d+/\d+)$`)

// columnValues summarizes the cells of a column.
type columnValues struct {
	distinct       []string // the first few, including the empty cell
	states, others int      // how many cells hold a state, and how many hold something else
	hasClearState  bool
}

func (h *header) valuesOf(rows []row, column int) (v columnValues) {
	ordinary := 0
	for _, r := range rows {
		cell := r.cell(column)
		if len(v.distinct) < 2 && !slices.ContainsFunc(v.distinct, func(seen string) bool { return strings.EqualFold(seen, cell) }) {
			v.distinct = append(v.distinct, cell)
		}
		switch {
		case ordinaryWord().MatchString(fold(cell)):
			ordinary++
		case healthRank(cell) >= 0:
			v.states++
			v.hasClearState = v.hasClearState || !slices.Contains(vagueStates, fold(cell))
		case cell != "":
			v.others++
		}
	}

	namedAsState := slices.Contains(stateColumns, fold(h.cells[column]))
	holdsOnlyStates := v.hasClearState && v.others == 0
	if namedAsState || holdsOnlyStates {
		v.states += ordinary
	} else {
		v.others += ordinary
	}
	return v
}

func (h *header) clearNeutralStates(rows []row) {
	for i, name := range h.cells {
		for suffix, states := range neutralStates {
			if !strings.HasSuffix(fold(name), suffix) {
				continue
			}
			for _, r := range rows {
				if slices.Contains(states, stateAffix().ReplaceAllString(fold(r.cell(i)), "")) {
					r.cells[i] = ""
				}
			}
		}
	}
}

// clearUnknownStates empties each "unknown" in a column that says which machines run. It means that the inventory has lost
// contact, whereas Envoy's UNKNOWN would return a drained host to service.
func (h *header) clearUnknownStates(rows []row) {
	for i, column := range h.columns {
		isAboutRunning := func(r row) bool {
			rank := healthRank(r.cell(i))
			return rank == onlyRunning || rank == notRunning
		}
		if column != "health" || !slices.ContainsFunc(rows, isAboutRunning) {
			continue
		}
		var hosts []string
		for _, r := range rows {
			if healthRank(r.cell(i)) == unknown && h.worstState(r) < firstDown {
				r.cells[i] = ""
				hosts = append(hosts, h.addressIn(r))
			}
		}
		if len(hosts) > 0 {
			const text = "the state of %s is unknown in column %q, which does not take a host out of service; write \"down\" to do that"
			h.notes = append(h.notes, diag.Notef("unknown-state", text, phrase.List(hosts, phrase.Few), h.cells[i]))
		}
	}
}

// holdsStates reports whether a column is read as health. A cell that is not a state is then an error.
func holdsStates(name string, v columnValues) bool {
	switch {
	case slices.Contains(stateColumns, fold(name)):
		return v.states > 0
	case isNamedLikeState(name):
		return v.hasClearState
	}
	return v.hasClearState && v.states >= v.others
}

// resolveUnknown finds the columns of states among those without a standard name, and notes that the rest are ignored. It
// refuses a column that may say which hosts are in service, but in words that it cannot read.
func (h *header) resolveUnknown(rows []row) error {
	for i, name := range h.cells {
		if h.columns[i] == "" && holdsStates(name, h.valuesOf(rows, i)) {
			h.columns[i] = "health"
			if !isNamedLikeState(name) {
				h.notes = append(h.notes, diag.Notef("state-column", "column %q is read as the state of each host, because of its values", name))
			}
		}
	}
	inService := slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return h.worstState(r) >= firstDown })
	for i, name := range h.cells {
		if h.columns[i] != "" || name == "" {
			continue
		}
		v := h.valuesOf(inService, i)
		mayBeTheState := v.others == 0 && !slices.Contains(h.columns, "health")
		mayDecide := mayBeTheState || isNamedLikeState(name)
		if mayDecide && len(v.distinct) > 1 {
			err := fmt.Errorf("line %d: column %q may say which hosts are in service, but the meaning of %q and %q in it is not known",
				h.line, name, v.distinct[0], v.distinct[1])
			return hint.With(err, `use states such as up, down and draining in it, or remove the column if it means something else`)
		}
		h.notes = append(h.notes, ignoredColumn(name))
	}
	return nil
}

func ignoredColumn(name string) diag.Note {
	label := hostfield.Label{Namespace: hostfield.SubsetNamespace, Key: name}.Field().Name
	return diag.Notef("ignored-column", "ignored unknown column %q; to make it a label, name it %s", name, label)
}

// worstState returns the highest rank among the states of a row, or -1.
func (h *header) worstState(r row) int {
	worst := -1
	for i, column := range h.columns {
		if column == "health" {
			worst = max(worst, healthRank(r.cell(i)))
		}
	}
	return worst
}

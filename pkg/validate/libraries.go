package validate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
)

// checkRun checks a resource in a context, and emits each problem with its outcomes for Envoy and the context's library.
type checkRun func(c *lint.Context, emit func(ruled))

// forLibraries checks a resource once for each selected library, and emits each problem once, with the strongest outcome for
// gRPC. The run for grpc-go always takes place, because it is Envoy's too.
func forLibraries(c *lint.Context, run checkRun, emit func(ruled)) {
	if c.Libraries == 0 || !slices.Contains(c.Clients, diag.GRPC) {
		run(c, emit)
		return
	}

	others, inOrder := problemsOfOtherLibraries(c, run)
	unharmed := sync.OnceValue(func() diag.Libraries { return unharmedLibraries(c, run, inOrder) })
	run(c, func(r ruled) {
		shared := others[keyOf(&r)]
		if shared == nil {
			shared = &libraryProblem{}
		}
		shared.isEmitted = true
		if shared.mergeInto(&r, c) {
			r.nameLibraries(c, unharmed)
			emit(r)
		}
	})

	for _, p := range inOrder {
		if !p.isEmitted {
			r := p.first
			r.Envoy.Effect, r.FailsRequests = new(diag.None), false
			r.outcomes = [len(diag.Clients)]diag.Outcome{{Stage: stage.Never}, {Stage: stage.Never}}
			p.mergeInto(&r, c)
			r.nameLibraries(c, unharmed)
			emit(r)
		}
	}
}

// problemKey is equal for the same problem in the runs of different libraries.
type problemKey struct {
	rule, path string
	span       diag.Span
}

func keyOf(r *ruled) problemKey { return problemKey{r.Rule, r.Path.String(), r.Span} }

// libraryProblem is what the libraries other than grpc-go do with one problem.
type libraryProblem struct {
	first         ruled // as the first of them found it
	outcomes      map[diag.Library]diag.Outcome
	failsRequests bool
	isEmitted     bool
}

// problemsOfOtherLibraries returns the problems that affect a selected library other than grpc-go.
func problemsOfOtherLibraries(c *lint.Context, run checkRun) (byKey map[problemKey]*libraryProblem, inOrder []*libraryProblem) {
	byKey = map[problemKey]*libraryProblem{}
	for _, library := range c.Libraries.Selected() {
		if library == diag.GRPCGo {
			continue
		}

		own := c.ForLibrary(library)
		run(own, func(r ruled) {
			outcome := r.outcomes[diag.GRPC]
			if outcome.Effect == diag.None {
				return
			}
			outcome.Message = "" // the checks know only the texts of grpc-go
			if r.in == own {
				r.in = c
			}

			key := keyOf(&r)
			if byKey[key] == nil {
				byKey[key] = &libraryProblem{first: r, outcomes: map[diag.Library]diag.Outcome{}}
				inOrder = append(inOrder, byKey[key])
			}
			p := byKey[key]
			p.failsRequests = p.failsRequests || r.FailsRequests
			if outcome.Effect > p.outcomes[library].Effect {
				p.outcomes[library] = outcome
			}
		})
	}
	return byKey, inOrder
}

// mergeInto replaces grpc-go's outcome of a problem with that of the selected libraries. It returns false if the problem concerned
// only grpc-go, and that is not selected.
func (p *libraryProblem) mergeInto(r *ruled, c *lint.Context) (isRelevant bool) {
	ofGo, envoy := r.outcomes[diag.GRPC], r.outcomes[diag.Envoy].Effect
	if affectsGo := c.Libraries.Has(diag.GRPCGo) && ofGo.Effect != diag.None; !affectsGo && envoy == diag.None {
		if p.outcomes == nil {
			return ofGo.Effect == diag.None // advice
		}
		r.Message, r.Hint, r.FailsRequests = p.first.Message, p.first.Hint, false
	}
	r.FailsRequests = r.FailsRequests || p.failsRequests

	strongest := diag.Outcome{Stage: stage.Never}
	byEffect := map[diag.Effect]diag.Libraries{}
	for _, library := range c.Libraries.Selected() {
		outcome := p.outcomes[library]
		if library == diag.GRPCGo {
			outcome = ofGo
		}
		if outcome.Effect > strongest.Effect {
			strongest = outcome
		}
		byEffect[outcome.Effect] |= diag.LibrariesOf(library)
	}
	r.outcomes[diag.GRPC] = strongest

	if strongest.Effect != diag.None && byEffect[strongest.Effect] != diag.AllLibraries {
		for effect, libraries := range byEffect {
			r.byLibrary = append(r.byLibrary, diag.LibraryEffect{Libraries: libraries, Effect: effect})
		}
		slices.SortFunc(r.byLibrary, func(a, b diag.LibraryEffect) int { return cmp.Compare(b.Effect, a.Effect) })
	}
	return true
}

// stopsGRPC reports whether an effect of a problem keeps a library from using the configuration.
func stopsGRPC(rule string, effect diag.Effect, failsRequests bool) bool {
	return effect >= diag.Reject || effect == diag.Drop && failsRequests || coverage.IsMalformedForGRPC(rule, diag.Outcome{Effect: effect})
}

// unharmedLibraries returns the selected libraries that no problem of a resource stops.
func unharmedLibraries(c *lint.Context, run checkRun, others []*libraryProblem) diag.Libraries {
	unharmed := c.Libraries
	for _, p := range others {
		for library, outcome := range p.outcomes {
			if stopsGRPC(p.first.Rule, outcome.Effect, p.failsRequests) {
				unharmed &^= diag.LibrariesOf(library)
			}
		}
	}

	run(c, func(r ruled) {
		if stopsGRPC(r.Rule, r.outcomes[diag.GRPC].Effect, r.FailsRequests) {
			unharmed &^= diag.LibrariesOf(diag.GRPCGo)
		}
	})
	return unharmed
}

// nameLibraries says which libraries a problem stops, unless it stops all, and with which of them the resource would pass.
func (r *ruled) nameLibraries(c *lint.Context, unharmed func() diag.Libraries) {
	var stopped diag.Libraries
	for _, own := range r.byLibrary {
		if stopsGRPC(r.Rule, own.Effect, r.FailsRequests) {
			stopped |= own.Libraries
		}
	}

	isForEnvoy, envoy := slices.Contains(c.Clients, diag.Envoy), r.outcomes[diag.Envoy].Effect
	stopsEnvoy := envoy >= diag.Reject || envoy == diag.Drop && r.FailsRequests
	if stopped == 0 || stopped == c.Libraries || isForEnvoy && stopsEnvoy {
		return
	}

	r.Message += " (stops " + phrase.List(stopped.Names(), phrase.Few) + ")"
	if passing := unharmed(); passing != 0 {
		value := passing.String()
		if isForEnvoy {
			value = diag.Envoy.String() + "," + value
		}
		advice := fmt.Sprintf("if no client uses %s, pass --client %s", strings.Join((c.Libraries&^passing).Names(), " or "), value)
		r.Hint = strings.TrimPrefix(r.Hint+"; "+advice, "; ")
	}
}

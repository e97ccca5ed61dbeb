// Package reload decides what "edsctl serve" serves as its files change. It keeps the last good version of every
// assignment, so that a bad edit never reaches a client.
package reload

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Config says what to read and where to publish it.
type Config struct {
	// AsDocumented, if set, selects the files that may use the parts of the original API.
	AsDocumented func(file string) bool

	Workspace workspace.Config
	Paths     []string
	Force     bool // also publish assignments that a client would reject
	Publish   func([]server.Assignment, server.Gaps) error
	// Written reports whether a file was last changed by a write. It tells a file that was removed and written again from one
	// that was renamed into place. It is nil if the files are not watched.
	Written func(file string) bool
	Now     func() time.Time // nil: the system's clock
}

// State is the result of a load.
type State struct {
	Change

	Unapplied []Unapplied // of the updated assignments
	Notes     diag.Notes  // new ones about the inputs

	problem pathProblem // new or not
}

// Change says what is served and what has changed since the previous load.
type Change struct {
	Served, Added, Updated, Removed []string

	Emptied []string // the updated assignments that have lost all their hosts
	Held    []string // newly held back, because their file is missing or may be unfinished

	// WeightsIgnored are the added and updated assignments whose locality weights Envoy ignores for lack of a cluster.
	WeightsIgnored []string

	Kept     []KeptBack // newly kept back, or for a new reason
	KeptOver []string   // no longer kept back
	// Problem is a new problem with the paths themselves, and ProblemOver one that has been resolved.
	Problem, ProblemOver string
}

// IsNews reports whether there is anything to push or to say.
func (c *Change) IsNews() bool {
	return len(c.Added)+len(c.Updated)+len(c.Removed)+len(c.Kept)+len(c.KeptOver)+len(c.Held) > 0 || c.Problem != "" || c.ProblemOver != ""
}

// KeptBack is an assignment or file that is not pushed.
type KeptBack struct {
	Name    string `json:"name"` // an assignment or a file
	Reason  string `json:"reason"`
	Serving bool   `json:"serving"`        // the last good version is served
	Part    bool   `json:"part,omitempty"` // the rest of the file is served
}

// Source loads the files and remembers what it published. It is not safe for concurrent use.
type Source struct {
	config  Config
	ws      *workspace.Workspace
	started bool
	good    map[string]servedAssignment
	kept    map[string]keptBack // by assignment or file, as last reported
	problem pathProblem         // as last reported
	tried   *lookups            // possible locations of referenced files
	empty   bool
	gaps    server.Gaps              // as last published
	known   map[string]bool          // files that have been usable
	owners  map[string]string        // see round.findOwners
	holds   map[string]time.Time     // see round.holdUnfinished
	clients map[string][]diag.Client // by file
	noted   diag.Notes

	startedAt time.Time
	recheck   time.Time // when the next hold ends, or zero
}

// pathProblem is a problem with the paths themselves. The zero value is none.
type pathProblem struct {
	cause        string
	stillServing bool // it leaves everything as it is
}

func (p pathProblem) String() string {
	if p.stillServing {
		return p.cause + "; still serving the previous assignments"
	}
	return p.cause
}

// servedAssignment is what is served under one name. For a cluster that lacks its assignment, Message, resource and file are unset.
type servedAssignment struct {
	server.Assignment
	resource          *eds.Resource
	file, clusterFile string
	stamps            map[string]stamp // of its files
}

func (a servedAssignment) equals(other servedAssignment) bool {
	return proto.Equal(a.Message, other.Message) && proto.Equal(a.Cluster, other.Cluster)
}

// New returns a source that has not loaded anything yet.
func New(c Config) *Source {
	in := &c.Workspace.Input
	if in.Tree == nil {
		in.Tree = input.Disk(in.Stdin) // one for all loads, because standard input and pipes can be read only once
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	return &Source{config: c, startedAt: c.Now(), tried: &lookups{Tree: in.Tree, names: map[string]bool{}}}
}

// Empty reports whether the last load found no assignment at all, not even a broken one.
func (s *Source) Empty() bool { return s.empty }

// Watched returns the paths and the files that they reference.
func (s *Source) Watched() server.Watched {
	w := server.Watched{Files: s.tried.sorted(), Recheck: s.recheck}
	for _, arg := range s.config.Paths {
		if scope, ok := input.ScopeOf(arg, s.config.Workspace.Input); ok {
			w.Scopes = append(w.Scopes, scope)
		} else if arg != "-" {
			w.Files = append(w.Files, arg)
		}
	}
	return w
}

// Load reads all files and publishes what is valid. After an error nothing has changed.
func (s *Source) Load(ctx context.Context) (State, error) {
	files, missing := gittree.Find(ctx, s.config.Paths, s.config.Workspace.Input)
	if missing != nil && (!s.started || len(files) == 0) {
		return State{}, missing
	}

	clear(s.tried.names)
	config := s.config.Workspace
	config.Input.Tree = s.tried
	var err error
	if s.ws, err = workspace.Open(ctx, config); err != nil {
		return State{}, err
	}

	inUse := map[string]bool{}
	for _, a := range s.good {
		inUse[a.file], inUse[a.clusterFile] = true, true
	}
	for _, f := range files {
		f.Named = f.Named || inUse[f.Name] // if it breaks, report that instead of skipping it as unrelated
	}
	loaded := s.ws.Load(ctx, files)
	if ctx.Err() != nil {
		return State{}, ctx.Err()
	}

	s.clients = workspace.ClientsByFile(loaded)
	round := newRound(s)
	round.addFiles(loaded)
	if !s.started { // later, the file that is being served keeps its names
		if err := round.checkCopies(); err != nil {
			return State{}, err
		}
	}
	if !s.started && !s.config.Force {
		if err := round.checkSharing(); err != nil {
			return State{}, err
		}
	}
	if missing != nil {
		round.hidden(files, missing)
	}
	gaps, known := round.findGaps(loaded)
	round.findOwners(gaps.Files)
	gaps.Assignments = round.standIns(gaps.Files)
	if round.isStarting && len(gaps.Files) == 0 { // any file may be missing or unfinished
		gaps.Files = s.config.Paths
	}

	next := round.settle()
	clusters := round.clustersWithoutAssignment()
	holds := round.holdUnfinished(clusters)
	round.placeClusters(clusters)

	var problem pathProblem
	if missing != nil {
		problem.cause = oneLine(missing)
	}
	if len(round.offers) == 0 && len(assignmentNames(s.good)) > 0 {
		// Removing every file is more likely an accident than a request to serve nothing.
		if problem.cause == "" {
			problem.cause = fmt.Sprintf("no assignment found in %q", strings.Join(s.config.Paths, " "))
		}
		next, holds = s.good, nil
		problem.stillServing = true
		round.keepOn()
	}

	gaps.Readable = round.reportClusters(next)
	state := s.compare(next, round)
	for _, name := range slices.Sorted(maps.Keys(holds)) {
		if _, ok := s.holds[name]; !ok {
			state.Held = append(state.Held, name)
		}
	}
	state.problem = problem
	state.Problem = problem.String()

	hasChanges := len(state.Added)+len(state.Updated)+len(state.Removed) > 0
	if !s.started || hasChanges || !sameGaps(gaps, s.gaps) {
		list := make([]server.Assignment, 0, len(next))
		for _, name := range state.Served {
			list = append(list, next[name].Assignment)
		}
		if err := s.config.Publish(list, gaps); err != nil {
			return State{}, err
		}
	}

	state.Notes = append(s.newNotes(loaded), state.Notes...)
	s.started, s.good, s.kept, s.empty = true, next, round.kept, !round.holds
	s.gaps, s.known, s.holds = gaps, known, holds
	s.recheck = round.nextRecheck(holds)
	s.owners = map[string]string{}
	for _, name := range state.Served {
		s.owners[name] = round.owners[name]
	}
	return state, nil
}

// Reload is Load for a running server: an error becomes State.Problem, and is reported once.
func (s *Source) Reload(ctx context.Context) State {
	state, err := s.Load(ctx)
	if ctx.Err() != nil {
		return State{}
	}
	if err != nil {
		s.holds, s.recheck = nil, time.Time{} // or a hold that has ended would be rechecked without pause
		names := assignmentNames(s.good)
		problem := pathProblem{cause: oneLine(err), stillServing: len(names) > 0}
		state = State{Change: Change{Served: names, Problem: problem.String()}, problem: problem}
	}
	switch {
	case state.problem == s.problem:
		state.Problem = ""
	case state.Problem == "":
		state.ProblemOver = s.problem.cause
	}
	s.problem = state.problem
	return state
}

func oneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }

// heldBy names what is served from a file.
func (s *Source) heldBy(file string) []string {
	var names []string
	for name, a := range s.good {
		if a.file == file {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// compare tells what changed against what was served before.
func (s *Source) compare(next map[string]servedAssignment, r *round) State {
	state := State{Change: Change{Served: assignmentNames(next)}}
	for _, name := range state.Served {
		old := s.good[name]
		switch {
		case old.Message == nil:
			state.Added = append(state.Added, name)
		case !old.equals(next[name]):
			state.Updated = append(state.Updated, name)
			state.Unapplied = append(state.Unapplied, s.unapplied(old, next[name])...)
			if hasHosts(old.Message) && !hasHosts(next[name].Message) {
				state.Emptied = append(state.Emptied, name)
			}
		default:
			continue
		}
		state.Notes = append(state.Notes, s.libraryNotes(next[name])...)
		if s.ignoresWeights(next[name]) {
			state.WeightsIgnored = append(state.WeightsIgnored, name)
		}
	}
	for _, name := range assignmentNames(s.good) {
		if next[name].Message == nil {
			state.Removed = append(state.Removed, name)
		}
	}
	s.compareKept(r, &state)
	return state
}

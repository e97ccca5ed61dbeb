package workspace

import (
	"cmp"
	"context"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ChooseClient gives a file from Read the client that Load would give it.
func (w *Workspace) ChooseClient(f *File) {
	if clients, isLinked := w.clients[AbsPath(f.Name)]; isLinked && f.Profile.HasDefaultClient {
		f.Profile.Validation, f.signs = clients.Profile.Validation, clients.signs
		return
	}

	w.chooseClients([]*File{f}, nil, nil, nil)
	for _, r := range f.Resources {
		if r.Bootstrap != nil && readsPath(r) { // from WithClustersFor
			f.addClients(w.config.ProfileFor(r.Bootstrap.File).Validation.Clients)
		}
	}
}

func (f *File) addClients(clients []diag.Client) {
	f.Profile.Validation.Clients = JoinClients(f.Profile.Validation.Clients, clients)
}

// Unwritten returns a file for an assignment that is about to be written, with the client of the files beside it.
func (w *Workspace) Unwritten(ctx context.Context, name string) *File {
	w.scope.Add(name)
	f := &File{File: &eds.File{Name: name, Resources: []*eds.Resource{{File: name}}}, Profile: w.config.ProfileFor(name)}

	beside := w.listDirectory(path.Dir(name))
	linked := w.Around(ctx, beside[:min(len(beside), maxExamples)]).Files
	if i := slices.IndexFunc(linked, func(other *File) bool { return !other.isNeighbour && other.signs != nil }); i >= 0 {
		w.clientSigns.LoadOrStore(w.scope.Abs(path.Dir(name)), linked[i].signs)
	}

	w.ChooseClient(f)
	return f
}

// maxExamples is how many files of a directory show the client of a new one.
const maxExamples = 10

// chooseClients gives each unlinked file for which no client was chosen the client of the files that it is linked with or lies beside. A file that a bootstrap
// loads gets the bootstrap's client, beside any that was chosen for it.
func (w *Workspace) chooseClients(files, neighbours []*File, circles map[string]int, requests []deployment.Request) {
	all := slices.Concat(files, neighbours)
	loaded := map[string][]diag.Client{} // with the clients of the bootstraps
	for _, f := range all {
		if len(f.Bootstraps()) > 0 {
			for _, name := range withFollowed([]*File{f}) {
				loaded[w.scope.Abs(name)] = JoinClients(loaded[w.scope.Abs(name)], f.Profile.Validation.Clients)
			}
		}
	}
	for _, f := range files {
		f.addClients(loaded[w.scope.Abs(f.Name)])
	}

	isUndecided := func(f *File) bool {
		if !f.Profile.HasDefaultClient && !f.narrowsLibraries() || !hasContent(f.File) || f.Log != nil {
			return false
		}
		hasBootstrap := slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Bootstrap != nil })
		_, isLoaded := loaded[w.scope.Abs(f.Name)]
		return !hasBootstrap && !isLoaded
	}

	for dir, members := range w.groupByCircle(all, circles) {
		var signs *clientSigns
		for _, f := range members {
			if !isUndecided(f) {
				continue
			}
			if signs == nil {
				signs = w.signsOfDirectory(dir, members, requests)
			}
			if !f.Profile.HasDefaultClient && !signs.AreMixed() {
				continue
			}
			f.signs = signs
			switch {
			case signs.AreMixed():
				f.Profile.Validation.Clients = []diag.Client{diag.Envoy}
				signs.AddGRPC(f.forSigns())
			case !signs.ChooseGRPC():
			case signs.SuggestEnvoyToo(f.forSigns()):
				f.Profile.Validation.Clients = []diag.Client{diag.Envoy, diag.GRPC}
				f.Profile.Validation.MayNotBeForGRPC = true
			default:
				f.Profile.Validation.Clients = []diag.Client{diag.GRPC}
				w.addClientsOfBootstraps(f)
			}
		}
	}
}

// addClientsOfBootstraps has an assignment in gRPC's directory judged for the Envoy that it is paired with too.
func (w *Workspace) addClientsOfBootstraps(f *File) {
	known := f.Profile.Validation
	f.Profile.Validation.OtherClients = func(r *eds.Resource) []diag.Client {
		if r.Bootstrap == nil {
			return known.For(r).Clients
		}
		return JoinClients(known.For(r).Clients, w.config.ProfileFor(r.Bootstrap.File).Validation.Clients)
	}
}

// narrowsLibraries reports whether Envoy and only some libraries of gRPC were chosen for a file. In a directory with files for both,
// each client then keeps its own.
func (f *File) narrowsLibraries() bool {
	options := &f.Profile.Validation
	return len(options.Clients) > 1 && options.Libraries != 0 && options.Libraries != diag.AllLibraries
}

// groupByCircle groups files by plan.Result.Circles, under the first directory of each. An input that is in no directory stays alone.
func (w *Workspace) groupByCircle(files []*File, circles map[string]int) map[string][]*File {
	groups, directories := map[string][]*File{}, map[int]string{}
	for _, siblings := range grouping.By(files, func(f *File) string { return path.Dir(f.Name) }) {
		dir := w.scope.Abs(path.Dir(siblings[0].Name))
		for _, f := range siblings {
			if circle, isPlanned := circles[f.Name]; isPlanned && w.isInTree(f) {
				directories[circle] = cmp.Or(directories[circle], dir)
				dir = directories[circle]
			}
		}

		for _, f := range siblings {
			if w.isInTree(f) {
				groups[dir] = append(groups[dir], f)
			} else {
				groups[f.Name] = []*File{f}
			}
		}
	}
	return groups
}

// isInTree reports whether an input is an ordinary file.
func (w *Workspace) isInTree(f *File) bool {
	isFetched := w.config.External[f.Name] != nil || w.config.Documents[f.Name] != nil
	isGenerated := f.sidecar != nil || f.Rendering != nil
	return f.Name != input.Stdin && !isFetched && !isGenerated
}

// signsOfDirectory examines a directory once. known are those of its files that have been read.
func (w *Workspace) signsOfDirectory(dir string, known []*File, requests []deployment.Request) *clientSigns {
	if signs, isExamined := w.clientSigns.Load(dir); isExamined {
		return signs.(*clientSigns)
	}

	signs := findClientSigns(grouping.Map(known, (*File).forSigns), requests)
	switch {
	case w.config.External[known[0].Name] != nil: // a live source was asked as Envoy
		signs.Envoy = known[0].Name
	case w.isInTree(known[0]) && (!signs.HasProxy || signs.APIListener != ""):
		if others := w.readSiblings(known, signs.APIListener != ""); len(others) > 0 {
			signs = findClientSigns(grouping.Map(slices.Concat(known, others), (*File).forSigns), requests)
		}
	}
	w.clientSigns.Store(dir, signs)
	return signs
}

// readSiblings returns the other files in the directory of some files. It parses none unless there may be an API listener.
func (w *Workspace) readSiblings(known []*File, hasAPIListener bool) (others []*File) {
	isKnown := map[string]bool{}
	for _, f := range known {
		isKnown[w.scope.Abs(f.Name)] = !f.Profile.Validation.AssignmentsOnly
	}
	s := w.derive()
	names := slices.DeleteFunc(w.listDirectory(path.Dir(known[0].Name)), func(name string) bool {
		return isKnown[w.scope.Abs(name)] || w.isExcluded(name) || w.Uses(name)
	})

	read := func(name string) []byte {
		data, _ := w.readRegular(name) // it is no input
		return data
	}
	mentions := make([]bool, len(names))
	parallel.For(len(names), 0, func(i int) {
		mentions[i] = hasAPIListener || skim.ContainsAny(read(names[i]), "api_listener", "apiListener")
	})
	if !slices.Contains(mentions, true) {
		return nil
	}

	plain := Profile{Validation: known[0].Profile.Validation} // the format and the shape describe only the inputs
	plain.Validation.Source, plain.Validation.AssignmentsOnly = "", false
	s.config.ProfileFor = func(string) Profile { return plain }
	for _, name := range names {
		if data := read(name); s.confine(name, name, data) == nil {
			others = append(others, s.Parse(name, data, false))
		}
	}
	return others
}

// listDirectory returns the configuration files of a directory.
func (w *Workspace) listDirectory(dir string) (names []string) {
	entries, _ := w.config.Input.Tree.ReadDir(dir) // the inputs then decide alone
	for _, entry := range entries {
		name := path.Join(dir, entry.Name())
		if entry.Name()[0] != '.' && (hasConfigExtension(name) || placeholder.MatchesSourceGlobs(name)) {
			names = append(names, name)
		}
	}
	return names
}

// ClientsOf returns the clients that any of some files is for. A file may be nil.
func ClientsOf(files ...*File) (clients []diag.Client) {
	for _, f := range files {
		if f != nil {
			clients = JoinClients(clients, f.Profile.Validation.Clients)
		}
	}
	return clients
}

// clientsOfRouting returns gRPC if all listeners and routes in some files are only for that, and otherwise the chosen clients.
func (w *Workspace) clientsOfRouting(files []*File) []diag.Client {
	clients := ClientsOf(grouping.Where(files, func(f *File) bool { return len(f.Configs) > 0 })...)
	if slices.Equal(clients, []diag.Client{diag.GRPC}) {
		return clients
	}
	return w.config.Profile.Validation.Clients
}

// JoinClients returns the clients of two lists, in their usual order.
func JoinClients(a, b []diag.Client) []diag.Client {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// ClientsByFile returns the clients of some inputs, and of the files that they reference.
func ClientsByFile(files []*File) map[string][]diag.Client {
	clients := map[string][]diag.Client{}
	for _, f := range files {
		if f.Referenced {
			continue
		}
		for _, name := range append([]string{f.Name}, f.Followed...) {
			clients[name] = JoinClients(clients[name], ClientsOf(f))
		}
		for _, r := range f.Resources {
			clients[r.File] = JoinClients(clients[r.File], f.Profile.Validation.For(r).Clients)
		}
	}
	return clients
}

func (f *File) forSigns() signedFile {
	isBootstrapTemplate := f.Unevaluated() && skim.ContainsAny(f.Data, "static_resources", "dynamic_resources")
	return signedFile{File: f.File, Options: &f.Profile.Validation, IsBootstrapTemplate: isBootstrapTemplate}
}

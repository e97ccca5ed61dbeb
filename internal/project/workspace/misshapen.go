package workspace

import (
	"context"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Misshapen has the files from which Envoy gets nothing because a config source names them and they hold no response. Each has
// the problem that its referrer found, under its absolute path. Read on its own, such a file looks sound.
type Misshapen map[string]diag.Problem

var shapeRules = []string{"file-eds-wrong-shape", "file-eds-pb-garbage", "yaml-document"}

// IsMisshapen reports whether a resource stands for a referenced file that holds no response.
func IsMisshapen(r *eds.Resource) bool {
	hasWrongShape := len(r.Problems) > 0 && slices.Contains(shapeRules, r.Problems[0].Rule)
	return r.Followed && r.Absent && hasWrongShape
}

// isUnparsed reports whether a resource stands for text that could not be parsed. A misshapen mapping was.
func isUnparsed(r *eds.Resource) bool {
	isWrongShape := slices.ContainsFunc(r.Problems, func(p diag.Problem) bool { return p.Rule == "file-eds-wrong-shape" })
	return r.Kind() == eds.KindUnreadable && !r.Node.IsValid() && !isWrongShape
}

// isBare reports whether a resource is an assignment that no known cluster uses, and that Envoy could not load from its file.
func isBare(r *eds.Resource) bool { return lacksCluster(r) && r.Shape != eds.ShapeResponse }

// LacksResponse reports whether a resource is an assignment that is written without a discovery response or a cluster around it.
func LacksResponse(r *eds.Resource) bool {
	bare := []eds.Shape{eds.ShapeAssignment, eds.ShapeList, eds.ShapeAny, eds.ShapeResource}
	return r.Kind() == eds.KindAssignment && slices.Contains(bare, r.Shape)
}

// BareFileNotes says so if Envoy would ignore one of the resources in place of the file that its cluster reads.
func BareFileNotes(clients []diag.Client, resources ...*eds.Resource) (notes diag.Notes) {
	const text = "Envoy accepts this bare assignment only over xDS, because a file needs a discovery response; " +
		"to make one, run 'edsctl convert FILE --to-shape response'"
	isAboutShape := func(p diag.Problem) bool { return slices.Contains(shapeRules, p.Rule) }
	for _, r := range resources {
		if !LacksResponse(r) || !readsPath(r) || coverage.OnlyGRPC(clients) {
			continue
		}
		if isDecided := r.SourceGiven || slices.ContainsFunc(r.Around, isAboutShape); !isDecided {
			notes.Add(diag.Note{Code: "bare-assignment", File: r.File, Text: text})
		}
	}
	return notes
}

// misshapenIn returns the misshapen files among those that some files reference.
func misshapenIn(files []*File) Misshapen {
	found := Misshapen{}
	add := func(r *eds.Resource) {
		if IsMisshapen(r) {
			found[AbsPath(r.File)] = r.Problems[0]
		}
	}
	if i := slices.IndexFunc(files, func(f *File) bool { return f.selection != nil }); i >= 0 { // those that have one share it
		maps.Copy(found, files[i].selection.misshapen)
	}
	for _, f := range files {
		for _, r := range f.Resources {
			add(r)
		}
		for _, c := range f.Configs {
			add(c.Entry)
		}
	}
	return found
}

func (m Misshapen) has(name string) bool {
	_, isMisshapen := m[AbsPath(name)]
	return isMisshapen
}

// mark gives the resources of a file its problem, unless the file has since become a response.
func (m Misshapen) mark(f *eds.File) {
	if len(m) == 0 {
		return
	}

	p, isMisshapen := m[AbsPath(f.Name)]
	isResponse := len(f.Docs) > 0 && envoyjson.Has(f.Docs[0].Root, "resources")
	if !isMisshapen || isResponse {
		return
	}
	if p.Rule != "yaml-document" {
		p.Envoy.Effect = new(diag.Drop) // whatever source the shape of the file suggests
	}

	entries := f.Own()
	for _, c := range f.Configs {
		entries = append(entries, c.Entry)
	}
	keys := k8s.SharedKeys(f.Docs...)
	misshapenKey := k8s.KeyAt(keys, p.Span.Start)
	for _, r := range entries {
		isAffected := misshapenKey < 0 || k8s.KeyAt(keys, positionOf(r)) == misshapenKey
		if isAffected && !r.Followed {
			r.Around = append(slices.Clip(r.Around), p)
		}
	}
}

// FindUnusable returns the misshapen files among some inputs, and an entry for each file that cannot be parsed.
func (w *Workspace) FindUnusable(ctx context.Context, inputs []*input.File) (misshapen Misshapen, unparsed []*eds.Resource) {
	files := w.readAll(ctx, inputs)
	l := &loading{Workspace: w, builds: &builds{}, inputs: files, use: forFindings}
	l.seek(ctx)
	l.link(ctx, nil)
	return misshapenIn(files), unparsedIn(files)
}

func unparsedIn(files []*File) (unparsed []*eds.Resource) {
	var entries []*eds.Resource
	for _, f := range files {
		entries = append(entries, f.Resources...)
		for _, c := range f.Configs {
			entries = append(entries, c.Entry)
		}
	}

	seen := map[string]bool{}
	for _, r := range entries {
		if isUnparsed(r) && !seen[r.File] {
			seen[r.File] = true
			unparsed = append(unparsed, r)
		}
	}
	return unparsed
}

// WithMisshapen returns a workspace that reports the problems of misshapen files also when it reads them alone.
func (w *Workspace) WithMisshapen(m Misshapen) *Workspace {
	if len(m) == 0 || w.config.ClusterFile != "" {
		return w
	}
	with := w.derive()
	with.misshapen = m
	return with
}

package diagnose

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// doubt is a reason to think that a proxy does not read a file in the way that validation assumes.
type doubt struct {
	condition string
	Gap
	// wholeFile is set if a part of the file is lost, from which any other cause may follow, such as a cluster without hosts.
	wholeFile bool
}

// applyDoubts makes causes only possible if their file is written for an older Envoy, or looks like an excerpt.
func (d *diagnosis) applyDoubts() {
	files, doubts := map[string]*workspace.File{}, map[string]doubt{}
	for _, f := range d.inv.Files {
		files[f.Name] = f
	}
	for i := range d.findings.Findings {
		f := &d.findings.Findings[i]
		if file := files[f.File]; file != nil && d.proxies[f.File] == nil && !doubts[f.File].wholeFile {
			doubts[f.File] = cmp.Or(d.doubtFrom(f, file), doubts[f.File])
		}
	}

	for _, c := range d.Causes {
		if c.proxy != "" || !c.Effect.atLeast(NotApplied) || len(c.Evidence) == 0 {
			continue
		}

		x := doubts[c.Evidence[0].File]
		dependsOnVersion := x.condition != "" && plays(string(c.Code), ofNewAPI)
		if x.wholeFile || dependsOnVersion {
			c.Effect, c.Message, c.gap = Possible, c.Message+"; this may not apply if "+x.condition, x.Gap
		} else if c.verdict && !d.VersionKnown && !d.hasLogs() {
			note := diag.Notef("other-version", "another version or a custom build may differ from %s; its own log settles that", d.clientVersion())
			note.Routine = true
			d.addNotes(note)
		}
	}
}

func (d *diagnosis) doubtFrom(f *diag.Finding, file *workspace.File) doubt {
	switch {
	case d.Client == diag.Envoy && !d.VersionKnown && f.RemovedAPI:
		what := fmt.Sprintf("what an older Envoy does with %s, which uses an API that %s no longer has", f.File, d.clientVersion())
		gap := Gap{what + "; pass the proxy's log or admin address, or its --envoy-version", askProxy}
		if len(d.proxies) > 0 || d.hasLogs() {
			gap = Gap{What: what + "; pass the proxy's --envoy-version"}
		}
		return doubt{"the proxy is older", gap, plays(f.Rule, losesField)}
	case file.IsNamedDocument() && suggestsExcerpt(f, file):
		return doubt{"the file is an excerpt", Gap{"the rest of the configuration, because " + f.File + " looks like an excerpt", saveDump}, true}
	}
	return doubt{}
}

// suggestsExcerpt reports whether a finding is about something that people leave out when they copy a part of a file.
func suggestsExcerpt(f *diag.Finding, file *workspace.File) bool {
	switch {
	case plays(f.Rule, unnamedAssignment):
		return grouping.Every(file.Resources, func(r *eds.Resource) bool { return r.Shape == eds.ShapeAssignment || r.Shape == eds.ShapeList })
	case plays(f.Rule, clusterConstraint):
		unnamed := func(r *eds.Resource) bool { return r.Cluster == nil || r.ClusterName() == "" }
		return f.Path.String() == "cluster.name" && grouping.Every(file.Resources, unnamed)
	case plays(f.Rule, unknownCluster):
		return !source.IsControlPlane(file.Name) && grouping.Every(file.Resources, func(r *eds.Resource) bool { return r.Cluster == nil })
	}
	return false
}

var v2Type = lazy.Regexp(`/(envoy\.api\.v2\.[\w.]*)`)

// isV2Dump reports whether a config dump has resources of the v2 API, which the loader leaves out. Some vendors keep their own
// types in packages with that name.
func isV2Dump(dump []byte) bool {
	if bytes.Contains(dump, []byte("/envoy.admin.v2alpha.")) || bytes.Contains(dump, []byte(`"hidden_envoy_deprecated_config"`)) {
		return true
	}
	return slices.ContainsFunc(v2Type().FindAllSubmatch(dump, -1), func(match [][]byte) bool { return envoyapi.Vendor(string(match[1])) == "" })
}

package workspace

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Mesh describes the Kubernetes and Istio objects of a set of files.
type Mesh struct {
	// Environments is empty without Config.Istio.
	Environments []*Environment
	// Unevaluated lists the objects that configure Envoy but were not translated.
	Unevaluated istio.Unevaluated
	// Notes state the Istio version and the assumptions of the translation.
	Notes diag.Notes

	compared bool  // a comparison reports the objects and files that are not valid
	err      error // of a translation
}

// Sidecar is a caller in a mesh, with only the resources that istiod sends to it.
type Sidecar struct {
	*istio.Sidecar
	*Inventory
}

// mayEmbedEnvoy reports whether a manifest has to be searched for Envoy's configuration, which may also be encoded in a Secret.
func mayEmbedEnvoy(data []byte) bool {
	words := []string{"_resources", "cResources", "/envoy.", "luster_name", "lusterName", "_assignment", "Assignment", "eds_c", "edsC", "virtual_hosts", "virtualHosts", "filter_chains", "filterChains", "kind: Secret", `"Secret"`}
	return slices.ContainsFunc(words, func(word string) bool { return bytes.Contains(data, []byte(word)) })
}

// parseManifest is a shortcut for Parse that saves a third of the time for a large mesh. It returns nil unless the file is input
// for a translation and nothing else.
func (w *Workspace) parseManifest(name string, data []byte, named bool) *File {
	if w.config.Istio == nil || w.config.Variables != nil || mayEmbedEnvoy(data) {
		return nil
	}
	m := w.scan(name, data)
	if m == nil || !m.Complete() {
		return nil
	}
	return &File{File: &eds.File{Name: name, Docs: m.Docs}, Data: data, Profile: w.config.ProfileFor(name), Named: named, manifest: m}
}

func (w *Workspace) scan(name string, data []byte) *istio.Manifest {
	m := istio.Scan(name, data, document.Limits{MaxBytes: int(w.config.Input.MaxBytes)})
	if m != nil {
		m.Live = w.config.Documents[name] != nil
	}
	if out := w.config.Renderings.Named(name); m != nil && out != nil {
		m.Treatment.Namespace = out.Namespace
	}
	return m
}

// scanManifest finds the Kubernetes objects in a file. Without Config.Istio they matter only if they configure Envoy.
func (w *Workspace) scanManifest(f *File) {
	if f.manifest != nil {
		return
	}
	if w.config.Istio == nil && !istio.MentionsMeshAPI(f.Data) {
		return
	}

	f.manifest = w.scan(f.Name, f.Data)
	if f.manifest == nil {
		return
	}

	hasEnvoyConfig := len(f.Configs) > 0 || f.template != nil ||
		slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Embedded || !r.Absent || r.Cluster != nil })
	if w.config.Istio != nil && !hasEnvoyConfig { // the objects are the file's content, so it is neither skipped nor empty
		f.Resources, f.Skipped = nil, false
	}
}

func (w *Workspace) parseSidecar(s *istio.Sidecar) *File {
	options := w.config.Profile.Validation
	options.Clients, options.Source, options.Origin, options.ExpectName = []diag.Client{diag.Envoy}, "", "", ""
	f := &File{Data: s.Config, Profile: Profile{Validation: options}, Named: true, sidecar: s}
	f.File = w.loader(f.Profile).Load(s.Name, s.Config, true)
	// Positions would refer to a text that the user does not see.
	for _, r := range f.Resources {
		r.Node = (document.Node{})
		if r.Cluster != nil {
			r.Cluster.Node = document.Node{}
		}
		if r.Shape != eds.ShapeConfigDump {
			r.Source, r.Origin = eds.FromSotW, eds.OriginCDS
		}
	}
	for _, c := range f.Configs {
		// Unlike those in the dump of a running proxy, these listeners and routes have not been accepted yet.
		c.Entry.Node, c.Unchecked = document.Node{}, c.Message == nil || c.Entry.Shape == eds.ShapeConfigDump
	}
	return f
}

func registriesOf(files []*File) map[string]controlplane.Registry {
	registries := map[string]controlplane.Registry{}
	for _, f := range files {
		if f.sidecar != nil {
			registries[f.Name] = f.sidecar.ServicePorts
		}
	}
	return registries
}

// IsTranslation reports whether istiod generated the file.
func (f *File) IsTranslation() bool { return f.sidecar != nil }

// PartlyTranslated reports whether a file is a template or is invalid, so that the translation may lack some of its objects.
func (w *Workspace) PartlyTranslated(f *File) bool {
	return w.config.Istio != nil && f.manifest != nil && f.manifest.HidesObjects()
}

// addSidecar adds a generated file. What it lacks is stated by the translation's notes.
func (inv *Inventory) addSidecar(f *File) error {
	own := &Inventory{Files: []*File{f}, subject: inv.subject}
	if len(f.Configs) == 0 {
		return hint.Errorf("%s: the output of edsctl-istio cannot be read; it may exceed --max-bytes", f.Name)
	}
	err := own.add(f)
	own.Notes = nil
	// A flow needs only the verdicts on its listener and routes, and judging every cluster takes long in a large mesh.
	own.configs[f.Name].report = sync.OnceValue(func() validate.Report { return validate.RunFile(&eds.File{Configs: f.Configs}, f.Profile.Validation) })
	for _, d := range f.Deployments.Deployments {
		if slices.Contains(f.Bootstraps(), d.Bootstrap) {
			own.Deployments = append(own.Deployments, d)
		}
	}
	inv.Sidecars = append(inv.Sidecars, Sidecar{f.sidecar, own})
	inv.Assignments = append(inv.Assignments, own.Assignments...)
	inv.addConfigs(f)
	return err
}

// Without returns an inventory without what istiod generated for some sidecars.
func (inv *Inventory) Without(sidecars []*istio.Sidecar) *Inventory {
	generated := map[string]bool{}
	deployments := map[*deployment.Deployment]bool{}
	for _, s := range inv.Sidecars {
		if !slices.Contains(sidecars, s.Sidecar) {
			continue
		}
		generated[s.Name] = true
		for _, d := range s.Deployments {
			deployments[d] = true
		}
	}
	rest := *inv
	rest.Sidecars = slices.DeleteFunc(slices.Clone(inv.Sidecars), func(s Sidecar) bool { return generated[s.Name] })
	rest.Files = slices.DeleteFunc(slices.Clone(inv.Files), func(f *File) bool { return f.sidecar != nil && generated[f.Name] })
	rest.Assignments = slices.DeleteFunc(slices.Clone(inv.Assignments), func(a Assignment) bool { return generated[a.File] })
	rest.Deployments = slices.DeleteFunc(slices.Clone(inv.Deployments), func(d *deployment.Deployment) bool { return deployments[d] })
	return &rest
}

// FirstCallers returns the first sidecar of each environment.
func (inv *Inventory) FirstCallers() []Sidecar {
	return slices.DeleteFunc(slices.Clone(inv.Sidecars), func(s Sidecar) bool {
		return !slices.ContainsFunc(inv.Mesh.Environments, func(e *Environment) bool { return len(e.generated) > 0 && e.generated[0].sidecar == s.Sidecar })
	})
}

// JoinSidecars returns an inventory with only the resources of some sidecars.
func JoinSidecars(sidecars []Sidecar) *Inventory {
	all := &Inventory{configs: map[string]*File{}}
	for _, s := range sidecars {
		all.Files = append(all.Files, s.Files...)
		all.Assignments = append(all.Assignments, s.Assignments...)
		all.Deployments = append(all.Deployments, s.Deployments...)
		maps.Copy(all.configs, s.configs)
	}
	return all
}

// markInvalid makes the objects that were left out of a translation errors of their files.
func (m *Mesh) markInvalid(files []*File) {
	byFile := map[string][]istio.Problem{}
	for _, e := range m.Environments {
		if e.Translation == nil || m.compared {
			continue
		}
		for _, p := range e.Translation.Invalid {
			if !slices.ContainsFunc(byFile[p.File], func(other istio.Problem) bool { return other.Message == p.Message }) {
				byFile[p.File] = append(byFile[p.File], p)
			}
		}
	}
	for _, f := range files {
		if own := byFile[f.Name]; len(own) > 0 {
			f.Err = errors.Join(f.Err, istio.InvalidError(own))
		}
	}
}

// addMeshFindings adds the problems of the objects in a file to its report.
func (f *File) addMeshFindings(report *validate.Report, problems []istio.Problem) {
	for _, p := range problems {
		if level, set := f.Profile.Validation.RuleLevels[p.Rule]; set {
			p.Severity = level
		}
		if p.File == f.Name && p.Severity != diag.Off {
			report.Findings = append(report.Findings, p.Finding())
		}
	}
}

// checkGenerated validates what istiod generated. It keeps only what is invalid, which an EnvoyFilter can cause. Outages are
// reported at the objects, and the user cannot act on the other findings.
func (f *File) checkGenerated() validate.Report {
	options := f.Profile.Validation
	options.Deployments, options.MaxFindings = f.Deployments, 0
	report := validate.RunFile(f.File, options)
	report.Findings = slices.DeleteFunc(report.Findings, func(f diag.Finding) bool { return !f.IsInvalid() })
	for i := range report.Findings {
		report.Findings[i].Span = diag.Span{}
	}
	return report
}

// Serves reports whether a sidecar or gateway has routes for the host of a request.
func (s Sidecar) Serves(r route.Request, listener string) bool {
	return slices.ContainsFunc(s.Proxies(), func(p *routing.Proxy) bool { return p.Serves(r, listener) })
}

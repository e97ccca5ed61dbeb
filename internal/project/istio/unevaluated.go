package istio

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Unevaluated lists the objects that configure Envoy but were not turned into xDS resources.
type Unevaluated struct {
	istio     []*Object // for callers that were not asked for
	orphans   []*Object // routes whose Gateway is not in the input
	foreign   map[controller][]*Object
	templates []string
}

// Add adds the objects that a translation, which may be nil, does not cover.
func (u *Unevaluated) Add(manifests []*Manifest, t *Translation) {
	if u.foreign == nil {
		u.foreign = map[controller][]*Object{}
	}

	manifests = slices.DeleteFunc(slices.Clone(manifests), func(m *Manifest) bool { return m.Unused || m.Treatment.Patch })
	rules := indexRules(manifests)
	for _, m := range manifests {
		if t == nil && MentionsMeshAPI(m.unread) {
			u.templates = append(u.templates, m.File)
		}
		for _, o := range m.Objects {
			if o.Group == groupEnvoyGateway {
				owner := controller{name: envoyGatewayController}
				u.foreign[owner] = append(u.foreign[owner], o)
			}
			if !o.isRule() || o.Kind == "ReferenceGrant" || o.Kind == "GatewayClass" {
				continue
			}

			a := rules.audienceOf(o)
			for _, controller := range slices.Compact(a.foreign) {
				u.foreign[controller] = append(u.foreign[controller], o)
			}

			isForIstio := a.hasIstio() || o.Group == groupIstio
			unserved := func(gateway *Object) bool { return !t.serves(gateway) }
			switch {
			case t == nil && isForIstio, !o.leftOut && slices.ContainsFunc(a.gateways, unserved):
				u.istio = append(u.istio, o)
			case len(a.missing) > 0:
				u.orphans = append(u.orphans, o)
			}
		}
	}
}

const envoyGatewayController = "gateway.envoyproxy.io/gatewayclass-controller"

// serves reports whether one of the callers is a proxy of a Gateway.
func (t *Translation) serves(gateway *Object) bool {
	return slices.ContainsFunc(t.Sidecars, func(s *Sidecar) bool { return s.serves(gateway.key()) })
}

func (s *Sidecar) serves(gateway objectKey) bool {
	return slices.ContainsFunc(s.caller.gateways, func(own *Object) bool { return own.key() == gateway })
}

// Notes name the objects and the commands that would check them. command is the running one with its arguments.
func (u Unevaluated) Notes(command string) diag.Notes { return u.notes(command, "--all-workloads") }

// NotesForOneCaller is like Notes, for a command that answers for one caller.
func (u Unevaluated) NotesForOneCaller(command string) diag.Notes {
	return u.notes(command, "--workload "+u.firstCaller())
}

func (u Unevaluated) notes(command, flag string) diag.Notes {
	const code = "objects-unchecked"
	var notes diag.Notes
	add := func(what string, objects []*Object, advice string) {
		var names []string
		listed := map[string]bool{} // several environments have the plain files
		for _, o := range objects {
			if name := o.withPlace(); !listed[name] {
				listed[name] = true
				names = append(names, name)
			}
		}
		if len(names) > 0 {
			notes = append(notes, diag.Notef(code, "%s were not checked: %s; %s", what, phrase.List(names, phrase.Few), advice))
		}
	}
	add("Istio objects", u.istio, fmt.Sprintf("run '%s %s'", command, flag))
	add("routes whose Gateway is not in the input", u.orphans, "add the Gateway's manifest, or pass a dump of its proxy")
	byName := func(a, b controller) int { return cmp.Compare(a.String(), b.String()) }
	for _, controller := range slices.SortedFunc(maps.Keys(u.foreign), byName) {
		add("objects for "+controller.String(), u.foreign[controller], dumpAdvice(controller))
	}
	if len(u.templates) > 0 {
		text := "Istio or gateway objects in templates or invalid YAML were not checked: " + phrase.List(u.templates, phrase.Few) +
			"; pass the rendered objects with " + flag
		notes = append(notes, diag.Note{Code: code, Text: text})
	}
	return notes
}

// firstCaller returns a value of --workload for the objects.
func (u Unevaluated) firstCaller() string {
	if len(u.istio) == 0 {
		return "NAMESPACE"
	}
	if i := slices.IndexFunc(u.istio, func(o *Object) bool { return o.Kind == "Gateway" }); i >= 0 {
		return Workload{cmp.Or(u.istio[i].Namespace, defaultNamespace), u.istio[i].Name, true}.String()
	}
	return cmp.Or(u.istio[0].Namespace, defaultNamespace)
}

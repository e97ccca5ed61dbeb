package workspace

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// The codes of the notes about a client that the user did not choose.
const (
	codeClientInferred = "client-inferred"
	codeEnvoyToo       = "envoy-too"
)

// ClientNotes say why some files are judged for gRPC.
func ClientNotes(files ...*File) diag.Notes { return clientNotes(files, nil) }

// CheckedClientNotes is ClientNotes for the directories of some of an inventory's files. It adds what Envoy would reject there.
func (inv *Inventory) CheckedClientNotes(files []*File) diag.Notes {
	directories := grouping.Set(files, func(f *File) *clientSigns { return f.signs })
	var judged []validate.Resource
	for _, f := range inv.Files {
		if directories[f.signs] && f.isInferredGRPC() && !f.isForEnvoyToo() && !f.Referenced {
			judged = append(judged, f.Report().Resources...)
		}
	}
	return clientNotes(files, judged)
}

func (f *File) isInferredGRPC() bool { return f.signs != nil && f.signs.ChooseGRPC() }

func (f *File) isForEnvoyToo() bool {
	return f.isInferredGRPC() && len(f.Profile.Validation.Clients) > 1
}

// isForGRPCToo reports whether gRPC judges any part of a file, although its directory has something that only Envoy can use.
func (f *File) isForGRPCToo() bool {
	if f.signs == nil || !f.signs.AreMixed() {
		return false
	}

	options := &f.Profile.Validation
	isRouted := func(r *eds.Resource) bool { return options.OtherClients != nil && len(options.OtherClients(r)) > 0 }
	return len(options.Clients) > 1 || slices.ContainsFunc(f.Resources, isRouted)
}

// clientNotes takes the verdicts on the files that have become gRPC's.
func clientNotes(files []*File, judged []validate.Resource) (notes diag.Notes) {
	var forGRPC, mixed, forBoth []*File
	for _, f := range files {
		switch {
		case f.isForEnvoyToo():
			forGRPC = append(forGRPC, f)
			forBoth = append(forBoth, f)
		case f.isInferredGRPC():
			forGRPC = append(forGRPC, f)
		case f.isForGRPCToo():
			mixed = append(mixed, f)
		}
	}

	list := func(names []string) string { return phrase.List(grouping.Distinct(names), phrase.Few) }
	names := func(files []*File) string { return list(grouping.Map(files, func(f *File) string { return f.Name })) }
	listeners := func(files []*File) string {
		return list(grouping.Map(files, func(f *File) string { return f.signs.APIListener }))
	}

	if len(mixed) > 0 {
		const format = "gRPC is a client too for %s, because of the API listener in %s; use --client to choose either Envoy or gRPC"
		notes.Add(diag.Notef(codeClientInferred, format, names(mixed), listeners(mixed)))
	}
	if len(forGRPC) > 0 {
		advice := "use --client to choose another"
		if rejected := rejectedByEnvoy(judged); len(rejected) > 0 {
			advice = "Envoy would reject " + list(rejected) + ", so use --client all if it gets these files too"
		}
		const format = "the client is gRPC for %s, because of the API listener in %s; %s"
		notes.Add(diag.Notef(codeClientInferred, format, names(forGRPC), listeners(forGRPC), advice))
	}
	if len(forBoth) > 0 {
		const format = "the assignments in %s are judged for Envoy too, because they have neither a route nor locality weights; " +
			"to choose one client, add an entry such as {paths: [FILE], flags: {client: envoy}} under overrides in .edsctl.yaml"
		notes.Add(diag.Notef(codeEnvoyToo, format, names(forBoth)))
	}
	return notes
}

// rejectedByEnvoy names the clusters and assignments that Envoy rejects for errors of their own.
func rejectedByEnvoy(judged []validate.Resource) (names []string) {
	for i := range judged {
		r := &judged[i]
		own := obstacle.OwnVerdicts(r)[diag.Envoy]
		isRejected := own.Kind == diag.Rejected || own.Kind == diag.Crashes
		name := cmp.Or(cmp.Or(r.Cluster, &validate.Cluster{}).Name, r.Name)
		if isRejected && !own.Sibling.Decides() && r.Kind == "" && name != "" {
			names = append(names, fmt.Sprintf("%q", name))
		}
	}
	return names
}

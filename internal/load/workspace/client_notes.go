package workspace

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/engine/obstacle"
	"github.com/edsctl/edsctl/internal/load/clientsigns"
	"github.com/edsctl/edsctl/pkg/diag"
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
	directories := grouping.Set(files, func(f *File) *clientsigns.Signs { return f.signs })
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

// clientNotes takes the verdicts on the files that have become gRPC's.
func clientNotes(files []*File, judged []validate.Resource) (notes diag.Notes) {
	var used, forBoth []string
	for _, f := range files {
		switch {
		case f.isForEnvoyToo():
			used = append(used, f.signs.APIListener)
			forBoth = append(forBoth, f.Name)
		case f.isInferredGRPC():
			used = append(used, f.signs.APIListener)
		case f.signs != nil && f.signs.AreMixed():
			const format = "the client is Envoy, because of %s, and also gRPC for what the API listener in %s leads to; use --client to choose one"
			notes.Add(diag.Notef(codeClientInferred, format, f.signs.Envoy, f.signs.APIListener))
		}
	}
	list := func(names []string) string { return phrase.List(grouping.Distinct(names), phrase.Few) }

	if len(used) > 0 {
		advice := "use --client to choose another"
		if rejected := rejectedByEnvoy(judged); len(rejected) > 0 {
			advice = "Envoy would reject " + list(rejected) + ", so use --client all if it gets these files too"
		}
		notes.Add(diag.Notef(codeClientInferred, "the client is gRPC, because of the API listener in %s; %s", list(used), advice))
	}
	if len(forBoth) > 0 {
		const format = "the assignments in %s are judged for Envoy too, because they have neither a route nor locality weights; " +
			"to choose one client, add an entry such as {paths: [FILE], flags: {client: envoy}} under overrides in .edsctl.yaml"
		notes.Add(diag.Notef(codeEnvoyToo, format, list(forBoth)))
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

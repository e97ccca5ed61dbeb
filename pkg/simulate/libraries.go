package simulate

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/pkg/diag"
)

// libraryTolerance is the part of the requests that two libraries may send to different endpoints and still count as equal. It
// covers the rounding of a ring's entries.
const libraryTolerance = 0.005

// LibrarySplit is how one of gRPC's libraries divides the requests of a route.
type LibrarySplit struct {
	Library diag.Library
	*Split
}

func (s *Split) forLibrary(library diag.Library) *Split {
	if i := slices.IndexFunc(s.Others, func(other LibrarySplit) bool { return other.Library == library }); i >= 0 {
		return s.Others[i].Split
	}
	return s
}

// grpc returns the client whose shares a simulation for gRPC gives.
func (o *Options) grpc() grpclib.Client {
	return grpclib.Client{Library: o.Libraries.First(), Env: o.Getenv}
}

// ForLibrary returns a copy of the options that selects one library.
func (o Options) ForLibrary(library diag.Library) *Options {
	o.Libraries = diag.LibrariesOf(library)
	return &o
}

// forLibraries runs a simulation for a client. For several libraries of gRPC, it returns the first one's result, with the others
// that differ from it.
func forLibraries(client diag.Client, o *Options, simulate func(*Options) (*Result, error)) (*Result, error) {
	first, err := simulate(o)
	if err != nil || client != diag.GRPC {
		return first, err
	}

	libraries := o.Libraries.Selected()[1:]
	if !first.Accepted() {
		libraries = sparedBy(first.Cause)
	}

	var differences []string
	for _, library := range libraries {
		own := o.ForLibrary(library)
		own.AssumeAccepted, own.Requests, own.Explain = true, 0, false // the verdict was that of all
		other, err := simulate(own)
		if err != nil {
			return nil, err
		}

		other.Client = library.String()
		if !first.Accepted() {
			first.Others = append(first.Others, other)
		} else if difference := largestDifference(first, other); difference != "" {
			first.Others = append(first.Others, other)
			differences = append(differences, fmt.Sprintf("with %s, %s", library, difference))
		}
	}

	if len(differences) > 0 {
		note := diag.Notef(CodeLibrariesDiffer, "gRPC's shares are those of %s; %s", o.Libraries.First(), strings.Join(differences, "; "))
		note.Advice = "--client " + first.Others[0].Client + " to see all of its shares"
		first.AddNotes(note)
	}
	return first, nil
}

// sparedBy returns the selected libraries that accept what the cause of a rejection is about. cause may be nil.
func sparedBy(cause *diag.Finding) (libraries []diag.Library) {
	if cause == nil || len(cause.ByLibrary) == 0 || cause.ByLibrary[0].Effect < diag.Reject {
		return nil
	}
	for _, group := range cause.ByLibrary {
		if group.Effect < diag.Reject {
			libraries = append(libraries, group.Libraries.Selected()...)
		}
	}
	return libraries
}

// CodeLibrariesDiffer is the code of the note that another selected library of gRPC has other shares.
const CodeLibrariesDiffer = "libraries-differ"

// OfClient returns the result among Others that has a client, and otherwise the result itself.
func (r *Result) OfClient(client string) *Result {
	if i := slices.IndexFunc(r.Others, func(other *Result) bool { return other.Client == client }); i >= 0 {
		return r.Others[i]
	}
	return r
}

// largestDifference describes where a result departs most from the first, or returns "" if they count as equal.
func largestDifference(first, other *Result) string {
	shares := map[string][2]float64{} // by address
	for side, r := range []*Result{first, other} {
		for i := range r.Endpoints {
			both := shares[r.Endpoints[i].Address]
			both[side] += r.Endpoints[i].Share
			shares[r.Endpoints[i].Address] = both
		}
	}

	failed := [2]float64{first.Dropped + first.Unavailable, other.Dropped + other.Unavailable}
	gain := func(both [2]float64) float64 { return both[1] - both[0] }
	if math.Abs(gain(failed)) > 1e-9 {
		return fmt.Sprintf("%s of the requests fail instead of %s", phrase.Percent(failed[1]), phrase.Percent(failed[0]))
	}

	moved, gainer := 0.0, ""
	for i := range other.Endpoints {
		if address := other.Endpoints[i].Address; gain(shares[address]) > gain(shares[gainer]) {
			gainer = address
		}
	}
	for _, both := range shares {
		moved += max(gain(both), 0)
	}
	if moved <= libraryTolerance {
		return ""
	}
	return fmt.Sprintf("%s gets %s instead of %s", gainer, phrase.Percent(shares[gainer][1]), phrase.Percent(shares[gainer][0]))
}

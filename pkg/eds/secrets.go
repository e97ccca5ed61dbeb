package eds

import (
	"sync"

	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
)

// hideSecrets removes keys and tokens from the problems of a file, which quote the text that could not be decoded.
func (r *reader) hideSecrets() {
	secrets := sync.OnceValue(func() redact.Secrets {
		sources := [][]byte{r.src}
		for _, followed := range r.file.FollowedDocs {
			sources = append(sources, followed.Source)
		}
		return redact.InText(sources...)
	})

	done := map[*diag.Problem]bool{} // resources share their lists
	hide := func(problems []diag.Problem) {
		if len(problems) == 0 || done[&problems[len(problems)-1]] {
			return
		}
		done[&problems[len(problems)-1]] = true
		for i := range problems {
			// Large dumps have these, and they quote no value that would be worth the search.
			if rule := problems[i].Rule; rule != "deprecated-field" && rule != decode.CustomType {
				secrets().HideProblem(&problems[i])
			}
		}
	}

	var visit func(*Resource)
	visit = func(res *Resource) {
		if res == nil {
			return
		}
		hide(res.Problems)
		hide(res.Around)
		if res.Cluster != nil {
			hide(res.Cluster.Problems)
		}
		for _, ref := range res.References {
			if ref.Problem != nil {
				secrets().HideProblem(ref.Problem)
			}
		}
		visit(res.Alternative)
		visit(res.NamedBy)
	}

	for _, res := range r.file.Resources {
		visit(res)
	}
	for _, c := range r.file.Configs {
		visit(c.Entry)
	}
}

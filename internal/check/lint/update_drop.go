package lint

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/pkg/diag"
)

// DropAloneRule is the id of the rule about an update that changes nothing but drop_overloads.
const DropAloneRule = "drop-overload-alone-not-propagated"

// dropAlone reports drop_overloads that change while nothing changes that Envoy hands on to its workers: the ratio is
// stored, and takes effect together with the next change of a host (cluster_manager_impl.cc,
// postThreadLocalClusterUpdate).
func dropAlone(u *Update, report func(diag.Problem)) {
	was := canonical.Drops(u.Was.Resource.Assignment.GetPolicy())
	now := canonical.Drops(u.Now.Resource.Assignment.GetPolicy())
	if len(u.changed) > 0 || was == now {
		return
	}
	if oldapi.RulesOutEnvoy(u.Was.Resource) || oldapi.RulesOutEnvoy(u.Now.Resource) {
		return
	}

	does := "keeps dropping as before"
	if was == "" {
		does = "drops nothing"
	}
	report(diag.Problem{
		Rule: DropAloneRule,
		Path: root().Field("policy.drop_overloads"),
		Message: fmt.Sprintf("only drop_overloads changes (from %s to %s): a running Envoy %s until an endpoint changes too",
			cmp.Or(was, "none"), cmp.Or(now, "none"), does),
		Hint: "change an endpoint too; doubling every weight moves no traffic",
	})
}

package cli

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/check/assertion"
)

const assertionRecipes = `Conditions for simulate --assert and watch --until, where X is a host in quotes, such as "192.0.2.1":

  A host is healthy
    healthy(X) > 0
  A host is drained or gone (in panic, a drained host still gets requests)
    count(X) == 0 || (healthy(X) == 0 && share(X) == 0)
  A zone is idle
    share("zone=b") == 0
  Three hosts are healthy
    healthy("all") >= 3
  A canary has 5%
    share("version=v2") > 0.045 && share("version=v2") < 0.055
  Nothing is lost
    dropped == 0 && unavailable == 0 && !priorities.exists(p, p.panic)
`

const assertionLanguage = `
A condition is a CEL expression (cel.dev). Its variables are the fields of a result of 'simulate -o json', and three functions
take a selector ('edsctl help selectors'):

  count("SELECTOR")     the number of selected endpoints, which may be 0
  healthy("SELECTOR")   the number of those whose class is healthy
  share("SELECTOR")     their fraction of all requests, from 0 to 1; it is an error if the selector has never matched

In endpoints.all(e, e.share < 0.2) or endpoints.exists(e, ...), an endpoint has these fields:

`

const assertionComparisons = `
An IP or DNS name matches with any port, a locality equals its name, such as "eu/b", and class and health_status compare in any
case. A healthy endpoint often has the health_status UNKNOWN, so test its class. For Envoy, a DRAINING endpoint has the
class "excluded". Without health checks, healthy does not mean ready.`

func assertionsHelp() string {
	var always, optional strings.Builder
	for _, f := range assertion.EndpointFields() {
		table := &always
		if f.IsOptional {
			table = &optional
		}
		fmt.Fprintf(table, "  %-16s %s\n", f.Name, f.Values)
	}

	const mayBeAbsent = "\nThese may be absent, so test them first, as in has(e.hostname):\n\n"
	return assertionRecipes + assertionLanguage + always.String() + mayBeAbsent + optional.String() + assertionComparisons
}

package route

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestWhichRetryPolicyApplies(t *testing.T) {
	t.Parallel()
	const internal = "use_remote_address: true, internal_address_config: {}"
	policy := func(retries int, fields string) string {
		return fmt.Sprintf("retry_policy: {retry_on: connect-failure, num_retries: %d, %s}", retries, fields)
	}
	conditional := policy(2, "retriable_request_headers: [{name: x}]")
	for _, c := range []struct {
		manager, host, action, request string
		retries                        int
		remark                         string // why the policy is inactive, or what is not modelled
	}{
		{"", "", "", "h", 0, ""},
		{"", policy(3, ""), "", "h", 3, ""},
		{"", policy(3, ""), policy(2, ""), "h", 2, ""},
		{"", "", conditional, "h x=1", 2, ""},
		{"", "", conditional, "h", 0, "does not match retriable_request_headers"},
		{"", "", policy(2, ""), "h x-envoy-max-retries=5", 2, ""},
		{internal, "", policy(2, ""), "h x-envoy-max-retries=5", 2, "only internal clients may send"},
		{"", "hedge_policy: {}", policy(2, ""), "h", 2, "hedge_policy"},
	} {
		hosts := `route_config: {virtual_hosts: [{domains: ["*"], routes: [{match: {prefix: /}, route: {cluster: a, ` + c.action + `}}], ` + c.host + `}]}, `
		got := follow(t, diag.Envoy, hosts+c.manager, c.request).Targets[0].Retry
		if remark := got.Inactive + strings.Join(got.Unmodelled, ", "); got.Retries != c.retries || !strings.Contains(remark, c.remark) || c.remark == "" && remark != "" {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
	if got := onlyTable(t, routeWith("cluster: a, "+conditional)).Flows("")[0].Split(diag.Envoy, nil, &simulate.Options{}).Targets[0].Retry; !strings.Contains(got.Inactive, "assumed not to match") {
		t.Errorf("without a request: got %+v", got)
	}
}

package diagnose_test

import "testing"

func TestCheckTriesOnlyTheFirstAddress(t *testing.T) {
	const additional = ", additional_addresses: [{address: {socket_address: {address: '2001:db8::2', port_value: 80}}}]"
	const ownAddress = ", health_check_config: {address: {socket_address: {address: 192.0.2.9, port_value: 80}}}"
	failing := func(name, fields, text string) scenario {
		second := "{endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}" + fields + "}}"
		r := rig{clusters: []string{cluster("web", tcpCheck, object(hosts(host(1), second)))}, flags: map[int]string{2: failsCheck}}
		return r.lifetime(name, count("web: health_check.attempt=2 health_check.failure=1"), "warning health-check-failed web | "+text)
	}
	runScenarios(t, []scenario{
		failing("two addresses", additional, "only the first address"),
		failing("one address", "", "!first address"),
		failing("an address for checks", additional+ownAddress, "of 192.0.2.9 | !first address"),
	})
}

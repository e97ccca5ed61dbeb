package cli

import "testing"

func TestFollowedTargetIsValidated(t *testing.T) {
	t.Parallel()
	sound := shopResources(apiListener)
	for rule, resources := range map[string]resourceSet{
		"grpc-target-unmatched":      sound.with("[shop]", "[cart]"),
		"grpc-no-usable-route":       sound.with("prefix: /", "prefix: shop"),
		"grpc-listener-filters":      sound.with(routerFilter, ""),
		"grpc-lb-policy-unsupported": sound.with(edsOverADS, edsOverADS+", lb_policy: MAGLEV"),
	} {
		t.Run(rule, func(t *testing.T) {
			t.Parallel()
			target := resources.asServer(t, ordinaryADS) + "/shop"
			expectRun(t, 1, rule, "fetch", target, "--as=grpc", "--plaintext", "--fail-on=warning")
			expectRun(t, 0, rule, "watch", target, "--as=grpc", "--plaintext", "--max-updates=1")
			expectRun(t, 4, "did not hold", "watch", target, "--as=grpc", "--plaintext", "--until=size(endpoints) > 0", "--timeout=2s")
		})
	}

	expectRun(t, 0, "gRPC cannot dial it", "fetch", sound.asServer(t, ordinaryADS)+"/web", "--as=grpc", "--plaintext")

	target := sound.asServer(t, ordinaryADS) + "/shop"
	expectRun(t, 0, "1 listener.*gRPC accepts", "fetch", target, "--as=grpc", "--plaintext", "--output=table")
	expectRun(t, 0, "2 endpoints", "watch", target, "--as=grpc", "--plaintext", "--until=size(endpoints) > 0", "--timeout=1m")
}

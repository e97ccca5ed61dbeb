// Package retry computes where Envoy sends the attempts of a request when some hosts refuse connections.
package retry

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	previoushostsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/retry/host/previous_hosts/v3"
	previousprioritiesv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/retry/priority/previous_priorities/v3"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// maxRetries bounds the retries, and the reselections within one retry, that are followed.
const maxRetries = 100

// Policy is what Envoy does when a host refuses the connection. The zero value does not retry.
type Policy struct {
	Retries int
	// Reselections is how often one retry picks again when it gets a host that was tried; 0 without previous_hosts.
	Reselections int
	// UpdateFrequency is that of previous_priorities; 0 without it.
	UpdateFrequency int
	// BaseInterval and MaxInterval are those of retry_back_off; 0 for the defaults.
	BaseInterval, MaxInterval time.Duration
	// Inactive says why a configured policy does not retry a refused connection.
	Inactive string
	// Unmodelled names the settings that can change the attempts and are ignored.
	Unmodelled []string
}

// Request is what a request and its route add to a retry policy.
type Request struct {
	RetryOn    string         // the header x-envoy-retry-on
	MaxRetries *uint32        // the header x-envoy-max-retries
	Timeout    *time.Duration // of the route; nil is the default
}

// Read returns the policy for a request. config may be nil. The caller checks retriable_request_headers.
func Read(config *routev3.RetryPolicy, request Request) Policy {
	if !coversRefusal(config.GetRetryOn() + "," + request.RetryOn) {
		if config == nil {
			return Policy{}
		}
		return Policy{Inactive: fmt.Sprintf("retry_on %q does not include connect-failure, reset, gateway-error or 5xx", config.GetRetryOn())}
	}

	retries := uint32(1)
	if n := config.GetNumRetries(); n != nil {
		retries = n.GetValue()
	}
	p := Attempts(uint64(*cmp.Or(request.MaxRetries, &retries)) + 1)
	p.BaseInterval = config.GetRetryBackOff().GetBaseInterval().AsDuration()
	p.MaxInterval = config.GetRetryBackOff().GetMaxInterval().AsDuration()

	for _, predicate := range config.GetRetryHostPredicate() {
		if avoidsPreviousHosts(predicate) {
			p.Reselections = int(min(max(config.GetHostSelectionRetryMaxAttempts(), 1), maxRetries))
		} else {
			p.Unmodelled = append(p.Unmodelled, "retry_host_predicate "+predicate.GetName())
		}
	}
	if priority, ok := unpack(config.GetRetryPriority().GetTypedConfig()).(*previousprioritiesv3.PreviousPrioritiesConfig); ok {
		p.UpdateFrequency = int(max(priority.GetUpdateFrequency(), 0))
	} else if config.GetRetryPriority() != nil {
		p.Unmodelled = append(p.Unmodelled, "retry_priority "+config.GetRetryPriority().GetName())
	}

	if config.GetRefreshClusterOnRetry() {
		p.Unmodelled = append(p.Unmodelled, "refresh_cluster_on_retry")
	}
	if len(config.GetRetryOptionsPredicates()) > 0 {
		p.Unmodelled = append(p.Unmodelled, "retry_options_predicates")
	}
	if timeout := *cmp.Or(request.Timeout, new(15*time.Second)); timeout > 0 && p.longestBackOff() > timeout.Seconds() {
		p.Unmodelled = append(p.Unmodelled, fmt.Sprintf("the route's timeout of %s, which can expire during the back-off", timeout))
	}
	return p
}

// avoidsPreviousHosts recognizes the predicate by its type, or by its name if it has no settings.
func avoidsPreviousHosts(predicate *routev3.RetryPolicy_RetryHostPredicate) bool {
	if predicate.GetTypedConfig() == nil {
		return predicate.GetName() == "envoy.retry_host_predicates.previous_hosts"
	}
	_, ok := unpack(predicate.GetTypedConfig()).(*previoushostsv3.PreviousHostsPredicate)
	return ok
}

// Attempts returns the policy that makes up to n attempts and picks each host in the same way.
func Attempts(n uint64) Policy {
	if n > maxRetries+1 {
		return Policy{Retries: maxRetries, Unmodelled: []string{fmt.Sprintf("retries after the first %d", maxRetries)}}
	}
	return Policy{Retries: int(max(n, 1) - 1)}
}

func coversRefusal(retryOn string) bool {
	return slices.ContainsFunc(strings.Split(retryOn, ","), func(condition string) bool {
		return slices.Contains([]string{"connect-failure", "reset", "reset-before-request", "gateway-error", "5xx"}, strings.TrimSpace(condition))
	})
}

// unpack returns the configuration of an extension, or nil if there is none that can be read.
func unpack(packed *anypb.Any) any {
	if packed == nil {
		return nil
	}
	m, err := envoyapi.Unpack(packed)
	if err != nil {
		return nil
	}
	return m
}

package lint

import (
	"cmp"
	"fmt"
	"strings"

	xdsmatcherv3 "github.com/cncf/xds/go/xds/type/matcher/v3"
	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	matcherv3 "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/re2"
	"github.com/edsctl/edsctl/pkg/diag"
)

const (
	ruleRegexInvalid  = "regex-invalid"
	ruleRegexTooLarge = "regex-too-large"

	// latin1Since is the first minor version in which regular expressions match bytes instead of UTF-8.
	latin1Since = 39
)

// regex checks a regular expression. The messages do not quote it, because it can match a credential.
func (k configCheck) regex(v envoyapi.Visit) {
	switch m := v.Message.(type) {
	case *xdsmatcherv3.RegexMatcher: // Envoy does not limit the size of these
		k.compile(m.GetRegex(), v.Path.Field("regex"))
	case *matcherv3.RegexMatcher:
		at := v.Path.Field("regex")
		k.programSize(k.compile(m.GetRegex(), at), m, at)
	}
}

// compile reports an invalid expression. It returns the estimated size of the program, or 0.
func (k configCheck) compile(pattern string, at diag.Path) int {
	if engine := k.bootstrap().GetDefaultRegexEngine(); engine != nil && engine.GetTypedConfig().MessageName().Name() != "GoogleRE2" {
		return 0
	}
	encoding := re2.Latin1
	if k.c.EnvoyVersion < latin1Since || k.c.guardOff("envoy.reloadable_features.re2_use_latin1_mode") {
		encoding = re2.UTF8
	}
	size, err := re2.ProgramSize(pattern, encoding)
	if err != nil {
		says, _, _ := strings.Cut(cmp.Or(policy.RegexError(pattern), "invalid syntax"), ": ")
		p := problemf(ruleRegexInvalid, at, "invalid regular expression: %s", says)
		if says == "invalid perl operator" {
			p.Hint = "RE2 has no lookahead or lookbehind"
		}
		k.reject(p, says)
	}
	return size
}

func (k configCheck) programSize(size int, m *matcherv3.RegexMatcher, at diag.Path) {
	limit, isOwn := deployment.RegexLimit(m, k.c.Bootstrap)
	advice := "shorten it, or raise the runtime key " + deployment.RegexLimitKey
	limitIsKnown := admindump.ShowsRuntime(k.bootstrap())
	if isOwn {
		limitIsKnown = true
		advice = "shorten it, or raise max_program_size"
	} else if k.beforeRuntime {
		return
	}
	if uint64(size) <= limit {
		return
	}

	p := problemf(ruleRegexTooLarge, at, "the regular expression has an RE2 program size of about %d, and the limit is %d", size, limit)
	p.Hint = advice
	switch {
	case !limitIsKnown:
		p.Message += " unless the proxy's runtime raises it"
		k.warn(p)
	case uint64(size) <= limit+limit/10: // the estimate can be this much too high
		k.warn(p)
	default:
		k.reject(p, fmt.Sprintf("regex <regex> RE2 program size of %d > max program size of %d", size, limit))
	}
}

// bootstrap returns nil if the proxy's bootstrap is not in the input.
func (k configCheck) bootstrap() *bootstrapv3.Bootstrap {
	if k.c.Bootstrap == nil {
		return nil
	}
	return k.c.Bootstrap.Message
}

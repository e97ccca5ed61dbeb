package lint

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	filev3 "github.com/envoyproxy/go-control-plane/envoy/extensions/access_loggers/file/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/pkg/diag"
)

const ruleFormatInvalid = "format-invalid"

//go:embed operators.txt
var operatorTable string

// operator is a command operator of format strings, such as REQ in %REQ(:PATH)%.
type operator struct {
	since    int    // minor version of Envoy
	argument string // none, optional or required
}

var operators = sync.OnceValue(func() map[string]operator {
	all := map[string]operator{}
	for line := range strings.Lines(operatorTable) {
		words := strings.Fields(line)
		if since, err := strconv.Atoi(words[0]); err == nil {
			for _, name := range words[2:] {
				all[name] = operator{since, words[1]}
			}
		}
	}
	return all
})

// percentSign matches an escaped percent sign, a command with its argument and length, or a stray percent sign.
var percentSign = lazy.Regexp(`%%|%([A-Z0-9_]+)(?:\((.*?)\))?(:[0-9]+)?%|%`)

// formats checks the format strings of access logs, local replies, rewrites and added headers.
func (k configCheck) formats(v envoyapi.Visit) {
	switch m := v.Message.(type) {
	case *corev3.SubstitutionFormatString:
		k.ownOperators = k.ownOperators || len(m.GetFormatters()) > 0
		k.format(m.GetTextFormat(), v.Path.Field("text_format")) //nolint:staticcheck // deprecated, and in use
		k.format(m.GetTextFormatSource().GetInlineString(), v.Path.Field("text_format_source.inline_string"))
		k.jsonFormat(structpb.NewStructValue(m.GetJsonFormat()), v.Path.Field("json_format"))
	case *filev3.FileAccessLog:
		k.format(m.GetFormat(), v.Path.Field("format"))                                                  //nolint:staticcheck // deprecated, and in use
		k.jsonFormat(structpb.NewStructValue(m.GetJsonFormat()), v.Path.Field("json_format"))            //nolint:staticcheck // as above
		k.jsonFormat(structpb.NewStructValue(m.GetTypedJsonFormat()), v.Path.Field("typed_json_format")) //nolint:staticcheck // as above
	case *routev3.RouteAction:
		k.format(m.GetPathRewrite(), v.Path.Field("path_rewrite"))
		k.format(m.GetHostRewrite(), v.Path.Field("host_rewrite"))
	case *routev3.RedirectAction:
		k.format(m.GetPathRewrite(), v.Path.Field("path_rewrite"))
	}
	if added := addedHeader(v); added != nil { // Envoy still translates the old name in headers
		k.format(strings.ReplaceAll(added.GetValue(), "%PER_REQUEST_STATE(", "%FILTER_STATE("), v.Path.Field("header.value"))
	}
}

const routePackage = "envoy.config.route.v3"

// addedHeader returns nil unless a message is a header that a route, a local reply or a health check adds. Filters treat
// theirs in other ways.
func addedHeader(v envoyapi.Visit) *corev3.HeaderValue {
	option, ok := v.Message.(*corev3.HeaderValueOption)
	if !ok || v.Field == nil {
		return nil
	}
	if owner := v.Field.Parent(); owner.ParentFile().Package() != routePackage && owner.Name() != "ResponseMapper" && owner.Name() != "HttpHealthCheck" {
		return nil
	}
	return option.GetHeader()
}

func (k configCheck) jsonFormat(value *structpb.Value, at diag.Path) {
	k.format(value.GetStringValue(), at)
	for i, item := range value.GetListValue().GetValues() {
		k.jsonFormat(item, at.Index(i))
	}
	fields := value.GetStructValue().GetFields()
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		k.jsonFormat(fields[key], at.Key(key))
	}
}

// format reports the first mistake in a format string. The messages do not quote it, because a header can be a credential.
func (k configCheck) format(text string, at diag.Path) {
	if !strings.Contains(text, "%") {
		return
	}

	for _, match := range percentSign().FindAllStringSubmatch(text, -1) {
		name, argument, length := match[1], match[2], match[3]
		p, says := diag.Problem{Rule: ruleFormatInvalid, Path: at}, ""
		switch op, known := operators()[name]; {
		case match[0] == "%":
			p.Message = "a % does not begin a command such as %REQ(NAME)%"
			p.Hint = "write %% for a percent sign"
			says = "Incorrect configuration: <format>. Couldn't find valid command"
		case name == "" || k.ownOperators:
			continue
		case !known:
			p.Message = "unknown command operator " + name
			says = "Not supported field in StreamInfo: " + name
			if near, ok := diag.Nearest(name, slices.Sorted(maps.Keys(operators()))); ok {
				p.Hint = fmt.Sprintf("did you mean `%s`?", near)
			}
		case k.c.EnvoyVersion < op.since:
			p.Message = fmt.Sprintf("the command operator %s needs Envoy 1.%d", name, op.since)
			says = "Not supported field in StreamInfo: " + name
		case op.argument == "required" && argument == "":
			p.Message = name + " needs an argument in parentheses"
			says = name + " requires parameters"
		case op.argument == "none" && argument+length != "":
			p.Message = name + " takes no argument or length"
			says = name + " does not take any parameters or length"
		default:
			continue
		}

		k.reject(p, says)
		return
	}
}

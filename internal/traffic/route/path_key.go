package route

import routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

// PathKey identifies a match whose only condition is its path, such as "prefix:/api". It is empty for any other match.
// Users store these keys in --accept arguments, so unlike the description of a match they must not be reworded.
func PathKey(match *routev3.RouteMatch) string {
	others := len(match.GetHeaders()) + len(match.GetQueryParameters()) + len(match.GetCookies()) + len(connectionConditions(match))
	if others > 0 || match.GetGrpc() != nil || match.GetRuntimeFraction() != nil {
		return ""
	}
	switch p := match.GetPathSpecifier().(type) {
	case *routev3.RouteMatch_Prefix:
		if p.Prefix == "" {
			return "any:path"
		}
		return "prefix:" + p.Prefix
	case *routev3.RouteMatch_Path:
		return "path:" + p.Path
	case *routev3.RouteMatch_PathSeparatedPrefix:
		return "path_separated_prefix:" + p.PathSeparatedPrefix
	case *routev3.RouteMatch_SafeRegex:
		return "regex:" + p.SafeRegex.GetRegex()
	case *routev3.RouteMatch_ConnectMatcher_:
		return "CONNECT"
	}
	if template := pathTemplate(match); template != "" {
		return "template:" + template
	}
	return "custom:path_matcher"
}

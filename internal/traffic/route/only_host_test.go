package route

import "testing"

func TestPathWithoutHost(t *testing.T) {
	t.Parallel()
	at := func(name string, port int, domains string) string {
		routes := `route_config: {virtual_hosts: [{name: v, domains: [` + domains + `], routes: [` + toA + `]}]}`
		return listenerAt(name, port, "", "{"+httpFilters(routes)+"}")
	}
	web := at("web", 80, "example.com, example.org")
	routed, refused := enterAt(t, "example.com/x", "", web), ErrNoHost.Error()

	for name, c := range map[string]struct {
		listeners    []string
		chosen, want string
	}{
		"name":            {[]string{web}, "", routed},
		"any domain":      {[]string{at("web", 80, `"*"`)}, "", routed},
		"suffix":          {[]string{at("web", 80, `"*.example.com"`)}, "", routed},
		"any port":        {[]string{at("web", 80, `"example.com:*"`)}, "", routed},
		"two hosts":       {[]string{web, at("api", 81, "api")}, "", refused},
		"chosen listener": {[]string{web, at("api", 81, "api")}, "api", routed},
		"missing routes":  {[]string{web, listenerAt("api", 81, "", "{"+httpFilters("scoped_routes: {name: x}")+"}")}, "", refused},
		"server name":     {[]string{listenerAt("web", 443, "", chainTo("a", "server_names: [example.com]", secure))}, "", refused},
	} {
		if got := enterAt(t, "/x", c.chosen, c.listeners...); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

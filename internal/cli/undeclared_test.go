package cli

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func response(items ...string) string { return "resources:\n" + strings.Join(items, "") }

// overlaysAt returns a base and two overlays with their own hosts. dir spells the directory of each.
func overlaysAt(dir func(name string) string, up string, prod, staging proxyTexts) repository {
	const base = "configMapGenerator: [{name: envoy, files: [envoy.yaml, lds.yaml, rds.yaml, cds.yaml]}]\n"
	const overlay = "resources: [%s]\nconfigMapGenerator: [{name: envoy, behavior: merge, files: [eds.yaml]}]\n"

	files := repository{dir("base") + "/kustomization.yaml": base, dir("base") + "/envoy.yaml": prod["envoy"]}
	for _, name := range []string{"lds", "rds", "cds"} {
		files[dir("base")+"/"+name+".yaml"] = response(prod[name])
	}
	for name, own := range map[string]proxyTexts{"prod": prod, "staging": staging} {
		files[dir(name)+"/kustomization.yaml"] = fmt.Sprintf(overlay, up+dir("base"))
		files[dir(name)+"/eds.yaml"] = response(own["eds"])
	}
	return files
}

// TestChangesWithoutEnvironments is not parallel, because --base uses the working directory.
func TestChangesWithoutEnvironments(t *testing.T) {
	prod, staging := newProxyTexts(1, false), newProxyTexts(2, false)
	loadedProd, loadedStaging := newProxyTexts(1, true), newProxyTexts(2, true)
	shrunkProd, shrunkStaging := newProxyTexts(1, true), newProxyTexts(2, true)
	keepOneHost := proxyEdits()[2]
	keepOneHost(shrunkProd)
	keepOneHost(shrunkStaging)

	inline := func(cluster string) string {
		routes := `route_config: {virtual_hosts: [{name: all, domains: ["*"], routes: [{match: {prefix: /}, route: {cluster: ` + cluster + `}}]}]}`
		return response(strings.Replace(prod["lds"], "rds: {route_config_name: main, config_source: {ads: {}}}", routes, 1))
	}
	withHosts := func(files repository) repository {
		files["eds/prod.yaml"], files["eds/staging.yaml"] = response(prod["eds"]), response(staging["eds"])
		return files
	}
	divided := func(prodRoutes string) repository {
		files := withHosts(repository{prodRoutes: response(prod["rds"]), "rds/staging.yaml": response(prod["rds"])})
		for _, name := range []string{"lds/prod", "lds/staging", "cds/prod", "cds/staging"} {
			files[name+".yaml"] = response(prod[name[:3]])
		}
		return files
	}
	shared := withHosts(repository{"lds/all.yaml": response(prod["lds"]), "rds/all.yaml": response(prod["rds"]), "cds/all.yaml": response(prod["cds"])})
	oneListener := withHosts(repository{"lds/all.yaml": inline("web"), "cds/all.yaml": response(prod["cds"])})
	withOverride := func(cluster string) repository {
		return withHosts(repository{"lds/all.yaml": inline("web"), "lds/prod.yaml": inline(cluster), "cds/all.yaml": response(prod["cds"])})
	}
	rest := func(own proxyTexts) string { return response(own["rds"], own["cds"], own["eds"]) }

	for _, c := range []struct {
		name     string
		was, now repository
		want     []string
	}{
		{"shared files are divided", shared, divided("rds/prod.yaml"), []string{"PASS"}},
		{"the routes of one environment stay behind", shared, divided("attic/rds.yaml"), []string{"REVIEW", "main is now in attic/rds.yaml"}},
		{"a listener gets an override", oneListener, withOverride("web"), []string{"PASS"}},
		{"the override misspells a cluster", oneListener, withOverride("wbe"), []string{"REVIEW", "cluster wbe, which is not in the input"}},
		{
			"overlays move and lose hosts",
			overlaysAt(func(name string) string { return name }, "../", loadedProd, loadedStaging),
			overlaysAt(func(name string) string { return "sites/" + name + "/proxy" }, "../../../", shrunkProd, shrunkStaging),
			[]string{"FAIL", "6.0 times its load"},
		},
		{
			"equal listeners move to a base",
			repository{"prod/lds.yaml": response(prod["lds"]), "prod/all.yaml": rest(prod), "staging/lds.yaml": response(prod["lds"]), "staging/all.yaml": rest(staging)},
			repository{"base/lds.yaml": response(prod["lds"]), "prod/all.yaml": rest(prod), "staging/all.yaml": rest(staging)},
			[]string{"FAIL", "environments: {prod: {paths: [base, prod]}, staging: {paths: [base, staging]}}"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.was.commit(t)
			for name := range c.was {
				if err := os.Remove(name); err != nil {
					t.Fatal(err)
				}
			}
			c.now.write(t, ".")

			stdout, stderr, _ := runMain(t, "diff", "--base", "HEAD", "--max-load", "2")
			for _, want := range c.want {
				if !strings.Contains(stdout+stderr, want) {
					t.Errorf("want %q in:\n%s%s", want, stdout, stderr)
				}
			}
		})
	}
}

func TestBaseMayHaveHostsForTheClustersOfItsOverlay(t *testing.T) {
	t.Parallel()
	shop, dir := newProxyTexts(1, false), t.TempDir()
	repository{
		"base/kustomization.yaml": "configMapGenerator: [{name: envoy, files: [envoy.yaml]}, {name: xds, files: [eds.yaml]}]\n",
		"base/envoy.yaml": "node: {id: a, cluster: a}\ndynamic_resources:\n  cds_config: {ads: {}}\n" +
			"  ads_config: {api_type: GRPC, grpc_services: [{google_grpc: {target_uri: 'xds.example.com:18000', stat_prefix: xds}}]}\n",
		"base/eds.yaml":           response(shop["eds"], strings.ReplaceAll(shop["eds"], "web", "api")),
		"prod/kustomization.yaml": "resources: [../base]\nconfigMapGenerator: [{name: xds, behavior: merge, files: [cds.yaml]}]\n",
		"prod/cds.yaml":           response(shop["cds"], strings.ReplaceAll(shop["cds"], "web", "api")),
	}.write(t, dir)

	if stdout, stderr, code := runMain(t, "validate", dir); code != 0 {
		t.Errorf("exit %d:\n%s%s", code, stdout, stderr)
	}
}

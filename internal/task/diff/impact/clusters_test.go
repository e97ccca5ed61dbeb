package impact

import (
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

func remoteCluster(name, settings string) string {
	return "{name: " + name + ", type: EDS, eds_cluster_config: {eds_config: {ads: {}}}, " + settings + "}"
}

func cdsFile(clusters ...string) fileSet {
	return fileSet{"cds.yaml": response("cluster.v3.Cluster", clusters...)}
}

func TestClusterWithHostsIsOneChange(t *testing.T) {
	t.Parallel()
	web := cluster("web", "", group("", "1"))
	one := proxyWith(to("/", "cluster: web"), web)
	two := proxyWith(to("/", "cluster: web"), web, cluster("spare", "", group("", "2")))
	for name, report := range map[string]*result.Report{"added": compareFiles(t, one, two), "removed": compareFiles(t, two, one)} {
		if got := changesOf(report.Results); len(got) != 1 {
			t.Errorf("%s: got %+v, want one change", name, got)
		}
	}
}

func TestClustersOfSingleFiles(t *testing.T) {
	t.Parallel()
	web := remoteCluster("web", "connect_timeout: 2s")
	before := cdsFile(web, remoteCluster("api", ""))
	for _, c := range []verdictCase{
		{"shorter timeout", before, before.edited("2s", "1s"), "review connect_timeout"},
		{"cluster removed", before, cdsFile(web), "review removed"},
		{"other side has no clusters", before, edsFile(), "pass"},
	} {
		checkVerdict(t, c.name, compareFiles(t, c.before, c.after, asSingleFiles), c.want)
	}
}

func TestDirectionOfLimits(t *testing.T) {
	t.Parallel()
	before := cdsFile(remoteCluster("web", ""))
	for timeout, want := range map[string]diff.Limit{"4s": diff.Lowered, "5s": diff.SameLimit, "6s": diff.Raised} { // 5s is the default
		got := changesOf(compareFiles(t, before, cdsFile(remoteCluster("web", "connect_timeout: "+timeout))).Results)
		if len(got) != 1 || got[0].Limit != want {
			t.Errorf("%s: got %+v, want one change with the limit %s", timeout, got, want)
		}
	}
}

func TestHashPolicyOfCluster(t *testing.T) {
	t.Parallel()
	with := func(key string) fileSet {
		const name = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions"
		options := "{" + name + `: {"@type": type.googleapis.com/` + name + ", explicit_http_config: {http_protocol_options: {}}" + key + "}}"
		return proxyWith(to("/", "cluster: web"), cluster("web", ringHash+", typed_extension_protocol_options: "+options, group("", "1")))
	}
	checkVerdicts(t, []verdictCase{
		{"removed", with(hashKey), with(""), "fail typed_extension_protocol_options"},
		{"added", with(""), with(hashKey), "review typed_extension_protocol_options"},
	})
}

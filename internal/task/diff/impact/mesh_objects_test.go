package impact

import (
	"fmt"
	"strings"
	"testing"
)

func meshObjectFile(apiVersion, kind, metadata, spec string) fileSet {
	return fileSet{"o.yaml": fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {name: web, %s}\nspec: {%s}\n", apiVersion, kind, metadata, spec)}
}

func TestBookkeepingOfMeshObjects(t *testing.T) {
	t.Parallel()
	istio := func(kind, metadata string) fileSet {
		return meshObjectFile("networking.istio.io/v1", kind, metadata, "")
	}
	route := func(metadata string) fileSet { return istio("VirtualService", metadata) }
	knative := meshObjectFile("serving.knative.dev/v1", "Service", "",
		"template: {spec: {containers: [{image: web-1}]}}, traffic: [{revisionName: a, percent: 90}]")
	plugin := meshObjectFile("networking.istio.io/v1alpha3", "EnvoyFilter", "", "configPatches: [{patch: {value: {image: web-1}}}]")
	const review = "review mesh-object"
	const version = "labels: {app.kubernetes.io/version: "
	checkVerdicts(t, []verdictCase{
		{"version label", route(version + "a}"), route(version + "b}"), "pass"},
		{"version label of a workload", istio("WorkloadEntry", version+"a}"), istio("WorkloadEntry", version+"b}"), review},
		{"revision label added", route(""), route("labels: {istio.io/rev: canary}"), review},
		{"checksum", route("annotations: {checksum/config: a}"), route("annotations: {checksum/config: b}"), "pass"},
		{"other annotation", route("annotations: {acme.example/mode: a}"), route("annotations: {acme.example/mode: b}"), review},
		{"generation", route("generation: 1"), route("generation: 2"), "pass"},
		{"image of a Knative service", knative, knative.edited("web-1", "web-2"), "pass"},
		{"traffic of a Knative service", knative, knative.edited("90", "50"), review},
		{"image in a patch", plugin, plugin.edited("web-1", "web-2"), review},
	})
}

func TestLongValuesOfMeshObjectsAreShortened(t *testing.T) {
	t.Parallel()
	with := func(host string) fileSet {
		return meshObjectFile("networking.istio.io/v1", "DestinationRule", "", "host: "+host)
	}
	longest := strings.Repeat("web.", 25)
	for host, want := range map[string]string{longest: longest, longest + "x": longest + "..."} {
		got := changesOf(compareFiles(t, with("web"), with(host)).Results)
		if len(got) != 1 || !strings.HasSuffix(got[0].Text, "web -> "+want) {
			t.Errorf("got %+v, want one change to %s", got, want)
		}
	}
}

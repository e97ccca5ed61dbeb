package cli

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	apiv3alpha "github.com/edsctl/edsctl/pkg/api/envoy/api/v3alpha"
)

// fieldUse is the text that sets a field: in the assignment, in its policy or in its list of endpoints.
type fieldUse struct{ assignment, policy, endpoint string }

// edsProtoFields has a use of each field of eds.proto, by its name in ClusterLoadAssignment.
func edsProtoFields() map[string]fieldUse {
	const twoDrops = "drop_overloads: [{category: throttle, drop_percentage: {numerator: 60}}, {category: lb, drop_percentage: {numerator: 50}}]"
	return map[string]fieldUse{
		"cluster_name": {},
		"endpoints":    {endpoint: "{endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}, health_status: DEGRADED}"},
		"named_endpoints": {
			assignment: "named_endpoints: {spare: {address: {socket_address: {address: 192.0.2.3, port_value: 80}}}}",
			endpoint:   "{endpoint_name: spare}",
		},
		"policy":                                {policy: " "},
		"policy.drop_overloads":                 {policy: twoDrops},
		"policy.drop_overloads.category":        {policy: "drop_overloads: [{category: lb}]"},
		"policy.drop_overloads.drop_percentage": {policy: "drop_overloads: [{category: lb, drop_percentage: 60}]"},
		"policy.overprovisioning_factor":        {policy: "overprovisioning_factor: 120"},
		"policy.endpoint_stale_after":           {policy: "endpoint_stale_after: 30s"},
		"policy.disable_overprovisioning":       {policy: "disable_overprovisioning: true"},
	}
}

// declaredFields lists the fields of a message and of the messages that its file declares.
func declaredFields(m protoreflect.MessageDescriptor, prefix string) (names []string) {
	for i := range m.Fields().Len() {
		field := m.Fields().Get(i)
		name := prefix + string(field.Name())
		names = append(names, name)
		if inner := field.Message(); inner != nil && !field.IsMap() && inner.ParentFile() == m.ParentFile() {
			names = append(names, declaredFields(inner, name+".")...)
		}
	}
	return names
}

func assignmentWith(typeName string, uses ...fieldUse) string {
	fields := []string{"cluster_name: web"}
	endpoints := []string{"{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}"}
	var policy []string
	for _, use := range uses {
		fields = append(fields, use.assignment)
		endpoints = append(endpoints, use.endpoint)
		policy = append(policy, use.policy)
	}
	join := func(parts []string) string {
		return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
	}
	if text := join(policy); text != "" {
		fields = append(fields, "policy: {"+text+"}")
	}
	return fmt.Sprintf(`{"@type": type.googleapis.com/%s, endpoints: [{lb_endpoints: [%s]}], %s}`, typeName, join(endpoints), join(fields))
}

func TestEveryFieldOfEDSProto(t *testing.T) {
	t.Parallel()
	fields := edsProtoFields()
	declared := declaredFields((&apiv3alpha.ClusterLoadAssignment{}).ProtoReflect().Descriptor(), "")
	if slices.Sort(declared); !slices.Equal(declared, slices.Sorted(maps.Keys(fields))) {
		t.Fatalf("eds.proto declares %q, which are not the fields of this test", declared)
	}
	cases := map[string][]fieldUse{}
	for name, use := range fields {
		cases[name] = []fieldUse{use}
		if !strings.HasPrefix(name, "policy.drop_overloads.") { // drop_overloads sets both of its fields
			cases["all"] = append(cases["all"], use)
		}
	}
	for name, uses := range cases {
		for _, api := range []string{"api.v3alpha", "api.v2", "config.endpoint.v3"} {
			t.Run(api+" "+name, func(t *testing.T) {
				t.Parallel()
				file := saveAs(t, "web.yaml", assignmentWith("envoy."+api+".ClusterLoadAssignment", uses...))
				checkValidates(t, file, api == "config.endpoint.v3")
				checkSimulates(t, file)
				checkConverts(t, file)
			})
		}
	}
}

// checkValidates requires a verdict, and a rejection of the old types.
func checkValidates(t *testing.T, file string, mayAccept bool) {
	t.Helper()
	stdout, stderr, code := runMain(t, "validate", file)
	if isJudged := code == exit.Findings || code == 0 && mayAccept; !isJudged || !strings.Contains(stdout, "Envoy ") {
		t.Errorf("validate: exit code %d:\n%s%s", code, stdout, stderr)
	}
}

// checkSimulates requires shares for people, and for programs at the latest with the flag that the notes name.
func checkSimulates(t *testing.T, file string) {
	t.Helper()
	text, _, code := runMain(t, "simulate", file)
	if !strings.Contains(text, "\n192.0.2.1:80 ") || code > exit.Findings {
		t.Errorf("simulate: exit code %d, and no row for the host:\n%s", code, text)
	}
	plain, _, _ := runMain(t, "simulate", file, "-o", "json")
	if code != 0 && !strings.Contains(plain, "use --as-documented") {
		t.Errorf("the JSON of a rejection does not say how to get shares:\n%s", plain)
	}
	var report simulationReport
	if err := json.Unmarshal([]byte(expectRun(t, 0, "", "simulate", file, "--as-documented", "-o", "json")), &report); err != nil {
		t.Fatal(err)
	}
	r := report.Results[0]
	total := r.Dropped
	for _, e := range r.Endpoints {
		total += e.Share
		if !strings.HasPrefix(e.Address, "192.0.2.") {
			t.Errorf("an endpoint has the address %q", e.Address)
		}
	}
	if total < 1-1e-9 || total > 1+1e-9 {
		t.Errorf("with --as-documented, the drops and shares add up to %v", total)
	}
}

// checkConverts requires an assignment in v3 that has shares, or a message that names the way forward.
func checkConverts(t *testing.T, file string) {
	t.Helper()
	stdout, stderr, code := runMain(t, "convert", "--to-api-version", "v3", file)
	if code != 0 && strings.Contains(stderr, "--drop-unsupported") {
		stdout, stderr, code = runMain(t, "convert", "--to-api-version", "v3", "--drop-unsupported", file)
	}
	switch {
	case code == 0:
		checkSimulates(t, saveAs(t, "converted.yaml", stdout))
	case !strings.Contains(stderr, "hint: "):
		t.Errorf("convert: exit code %d without a hint:\n%s", code, stderr)
	}
}

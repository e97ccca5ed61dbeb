package reload

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/pkg/diag"
)

// TestSource changes files between readings. What is served and what is told is compared.
func TestSource(t *testing.T) {
	const already = "skipped b in h/c.yaml (not served): the name is already served from h/b.yaml"
	type step struct {
		files  string   // NAME=CONTENT, -NAME to remove, or OLD>NEW to rename; contents are those of fileOf
		set    error    // of the server
		isHeld bool     // the step ends after the hold
		serves string   // name@last number of the address
		log    []string // lines
	}
	tests := []struct {
		name  string
		args  []string
		stdin string
		force bool
		steps []step
	}{
		{name: "two clusters of one name", args: []string{"h"}, steps: []step{
			{files: "h/a.yaml=a@1 h/b.yaml=b@1", serves: "a@1 b@1"},
			{files: "h/cl.yaml=other@1/b h/a.yaml=a@2", serves: "a@2 b@1", log: []string{"updated a", `skipped other in h/cl.yaml (not served): cluster "b" is already served with b in h/b.yaml`}},
			{files: "h/a.yaml=a@3", serves: "a@3 b@1", log: []string{"updated a"}},
			{files: "-h/b.yaml", serves: "a@3 other@1", log: []string{"added other", "removed b", "no longer skipped: other in h/cl.yaml"}},
		}},
		{name: "two clusters of one name at the start", args: []string{"h"}, force: true, steps: []step{
			{files: "h/a.yaml=other@1/b h/b.yaml=b@1", serves: "other@1", log: []string{`skipped b in h/b.yaml (not served): cluster "b" is already served with other in h/a.yaml`}},
		}},
		{name: "a cluster takes the name of another", args: []string{"h"}, steps: []step{
			{files: "h/a.yaml=a@1 h/b.yaml=b@1/c", serves: "a@1 b@1"},
			{files: "h/b.yaml=b@2/a", serves: "a@1 b@1", log: []string{`skipped b in h/b.yaml (serving the last good version): cluster "a" is already served with a in h/a.yaml`}},
		}},
		{name: "two assignments of one name", args: []string{"h"}, steps: []step{
			{files: "h/b.yaml=b@1", serves: "b@1"},
			{files: "h/c.yaml=b@2", serves: "b@1", log: []string{already}},
			{files: "h/b.yaml=b@3", serves: "b@3", log: []string{"updated b"}},
			{files: "h/b.yaml=bad-b", serves: "b@3", log: []string{"skipped b (serving the last good version): Envoy would reject it: [endpoint-not-ip]"}},
			{files: "h/b.yaml=b@4", serves: "b@4", log: []string{"updated b", "no longer skipped: b"}},
			{files: "-h/b.yaml", isHeld: true, serves: "b@2", log: []string{"no longer skipped: b in h/c.yaml", "updated b"}},
			{files: "h/b.yaml=b@5", serves: "b@5", log: []string{"updated b", already}},
		}},
		{name: "a copy that sorts first", args: []string{"h"}, steps: []step{
			{files: "h/b.yaml=b@1", serves: "b@1"},
			{files: "h/a.yaml=b@1 h/b.yaml=", serves: "b@1", log: []string{
				"skipped b in h/a.yaml (not served): the name is already served from h/b.yaml",
				"skipped h/b.yaml (serving the last good version): Envoy would reject it: [yaml-document]",
			}},
			{files: "h/b.yaml=b@2", serves: "b@2", log: []string{"updated b", "no longer skipped: h/b.yaml"}},
		}},
		{name: "a copy at the start", args: []string{"h"}, steps: []step{
			{files: "h/b-old.yaml=b@1 h/b.yaml=b@2", serves: "b@2", log: []string{"skipped b in h/b-old.yaml (not served): the name is already served from h/b.yaml"}},
		}},
		{name: "a copy of a file that is broken at the start", args: []string{"h"}, steps: []step{
			{files: "h/b-old.yaml=b@1 h/b.yaml=", serves: "b@1"},
			{files: "h/b.yaml=b@2", serves: "b@2", log: []string{"updated b", "skipped b in h/b-old.yaml (not served): the name is already served from h/b.yaml"}},
		}},
		{name: "refused", args: []string{"h"}, steps: []step{
			{files: "h/a.yaml=a@1 h/b.yaml=bad-b", serves: "a@1", log: []string{"skipped b (not served): Envoy would reject it: [endpoint-not-ip]"}},
			{files: "h/a.yaml=bad-a", serves: "a@1", log: []string{"skipped a (serving the last good version): Envoy would reject it: [endpoint-not-ip]"}},
			{files: "h/c.yaml=a@2", serves: "a@2", log: []string{"updated a", "skipped a in h/a.yaml (not served): Envoy would reject it: [endpoint-not-ip]"}},
		}},
		{name: "nothing is left in a file of a directory", args: []string{"q"}, steps: []step{
			{files: "q/a.yaml=a@1 q/b.yaml=b@1 q/other.yaml={", serves: "a@1 b@1"},
			{files: "q/a.yaml=foo:1", serves: "a@1 b@1", log: []string{"skipped q/a.yaml (serving the last good version): the file contains no ClusterLoadAssignment"}},
			{files: "q/a.yaml=", serves: "a@1 b@1", log: []string{"skipped q/a.yaml (serving the last good version): Envoy would reject it: [yaml-document]"}},
			{files: "q/a.yaml={", serves: "a@1 b@1", log: []string{"skipped q/a.yaml (serving the last good version): Envoy would reject it: [syntax]"}},
			{files: "q/a.yaml={", serves: "a@1 b@1"},
			{files: "q/a.yaml=a@2", serves: "a@2 b@1", log: []string{"updated a", "no longer skipped: q/a.yaml"}},
			{files: "q/a.yaml={", serves: "a@2 b@1", log: []string{"skipped q/a.yaml (serving the last good version): Envoy would reject it: [syntax]"}},
			{files: "-q/a.yaml", isHeld: true, serves: "b@1", log: []string{"no longer skipped: q/a.yaml", "removed a"}},
		}},
		{name: "moved out of a file", args: []string{"q"}, steps: []step{
			{files: "q/a.yaml=a@1 q/b.yaml=b@1", serves: "a@1 b@1"},
			{files: "q/a.yaml= q/b.yaml=b@1+a@2", serves: "a@2 b@1", log: []string{"updated a", "skipped q/a.yaml (not served): Envoy would reject it: [yaml-document]"}},
		}},
		{name: "a part of a file", args: []string{"q"}, steps: []step{
			{files: "q/a.yaml=a@1+b@1+c@1", serves: "a@1 b@1 c@1"},
			{files: "q/a.yaml=a@2+odd-b", serves: "a@2 b@1", log: []string{"updated a", "removed c", "skipped b (serving the last good version): Envoy would reject it: [value-type]"}},
			{files: "q/a.yaml=a@3+{", serves: "a@3 b@1", log: []string{"updated a", "skipped part of q/a.yaml (serving the last good version): Envoy would reject it: [syntax]"}},
			{files: "q/a.yaml=a@3+b@1", serves: "a@3 b@1", log: []string{"no longer skipped: q/a.yaml"}},
			{files: "q/b.yaml=x@1+{", serves: "a@3 b@1 x@1", log: []string{"added x", "skipped part of q/b.yaml (not served): Envoy would reject it: [syntax]"}},
			{files: "q/b.yaml=bad-x+{", serves: "a@3 b@1 x@1", log: []string{
				"skipped q/b.yaml (not served): Envoy would reject it: [syntax]", "skipped x (serving the last good version): Envoy would reject it: [endpoint-not-ip]",
			}},
		}},
		{name: "skipped and good again", args: []string{"q"}, steps: []step{
			{files: "q/a.yaml=a@1 q/b.yaml=b@1", serves: "a@1 b@1"},
			{files: "q/a.yaml=bad-a q/b.yaml={", serves: "a@1 b@1", log: []string{
				"skipped a (serving the last good version): Envoy would reject it: [endpoint-not-ip]", "skipped q/b.yaml (serving the last good version): Envoy would reject it: [syntax]",
			}},
			{files: "q/c.yaml=bad-c", serves: "a@1 b@1", log: []string{"skipped c (not served): Envoy would reject it: [endpoint-not-ip]"}},
			{files: "q/a.yaml=a@1 q/b.yaml=b@1", serves: "a@1 b@1", log: []string{"no longer skipped: a, q/b.yaml"}},
			{files: "-q/c.yaml", serves: "a@1 b@1", log: []string{"no longer skipped: c"}},
		}},
		{name: "the last file of a directory goes", args: []string{"d"}, steps: []step{
			{files: "d/a.yaml=a@1 d/b.yaml=b@1 d/x.yaml=foo:1", serves: "a@1 b@1"},
			{files: "d/b.yaml=bad-b", serves: "a@1 b@1", log: []string{"skipped b (serving the last good version): Envoy would reject it: [endpoint-not-ip]"}},
			{files: "-d/a.yaml", isHeld: true, serves: "b@1", log: []string{"removed a"}},
			{files: "-d/b.yaml", serves: "b@1", log: []string{`problem: no assignment found in "d"; still serving the previous assignments`}},
			{serves: "b@1"},
			{files: "d/y.yaml=cluster_name:[", serves: "b@1", log: []string{"skipped d/y.yaml (not served): Envoy would reject it: [syntax]"}},
			{files: "-d/y.yaml", serves: "b@1"},
			{files: "d/b.yaml=b@1", serves: "b@1", log: []string{"no longer skipped: b, d/y.yaml", `resolved: no assignment found in "d"`}},
			{files: "d>dd", serves: "b@1", log: []string{"problem: d: no such file or directory; still serving the previous assignments"}},
			{files: "dd>d", serves: "b@1", log: []string{"resolved: d: no such file or directory"}},
			{files: "-d/b.yaml d/c.yaml=c@1", isHeld: true, serves: "c@1", log: []string{"added c", "removed b"}},
		}},
		{name: "the last file of all below a directory goes", args: []string{"d/**"}, steps: []step{
			{files: "d/e/a.yaml=a@1", serves: "a@1"},
			{files: "-d/e/a.yaml", serves: "a@1", log: []string{`problem: no assignment found in "d/**"; still serving the previous assignments`}},
			{files: "d/e/a.yaml=a@2", serves: "a@2", log: []string{"updated a", `resolved: no assignment found in "d/**"`}},
		}},
		{name: "EDS files of a bootstrap", args: []string{"boot.yaml"}, steps: []step{
			{files: "boot.yaml=boot-a,b eds/a.yaml=eds-a@1 eds/b.yaml=eds-b@1", serves: "a@1 b@1"},
			{files: "eds>eds2", serves: "a@1 b@1", log: []string{
				`skipped eds/a.yaml (serving the last good version): the EDS file of cluster "a" in boot.yaml was not found`,
				`skipped eds/b.yaml (serving the last good version): the EDS file of cluster "b" in boot.yaml was not found`,
			}},
			{files: "eds2>eds", serves: "a@1 b@1", log: []string{"no longer skipped: eds/a.yaml, eds/b.yaml"}},
			{files: "eds/a.yaml=garbage", serves: "a@1 b@1", log: []string{"skipped eds/a.yaml (serving the last good version): Envoy would reject it: [yaml-document]"}},
			{files: "eds/a.yaml=resources:[]", serves: "a@1 b@1", log: []string{"skipped eds/a.yaml (serving the last good version): Envoy would ignore it: the response contains no assignment: the cluster keeps its endpoints [eds-empty-update]"}},
			{files: "eds/b.yaml=eds-b@2", serves: "a@1 b@2", log: []string{"updated b"}},
			{files: "-eds/a.yaml eds/a.yaml/x=", serves: "a@1 b@2", log: []string{
				`skipped eds/a.yaml (serving the last good version): the EDS file of cluster "a" in boot.yaml cannot be read: not a regular file`,
			}},
			{files: "-eds/a.yaml/x -eds/a.yaml eds/a.yaml=eds-a@1", serves: "a@1 b@2", log: []string{"no longer skipped: eds/a.yaml"}},
			{files: "boot.yaml={", serves: "a@1 b@2", log: []string{"skipped boot.yaml (serving the last good version): Envoy would reject it: [syntax]"}},
			{files: "boot.yaml=boot-b", serves: "b@2", log: []string{"removed a", "no longer skipped: boot.yaml"}},
		}},
		{name: "an EDS file that is not there at the start", args: []string{"boot.yaml", "c.yaml"}, steps: []step{
			{files: "boot.yaml=boot-a c.yaml=c@1", serves: "c@1", log: []string{
				`skipped a in boot.yaml (not served): no assignment was found for cluster "a"; running proxies keep their last hosts`,
				`skipped eds/a.yaml (not served): the EDS file of cluster "a" in boot.yaml was not found`,
			}},
			{files: "eds/a.yaml=eds-a@1", serves: "a@1 c@1", log: []string{"added a", "no longer skipped: a in boot.yaml, eds/a.yaml"}},
		}},
		{name: "named files", args: []string{"a.yaml", "b.yaml"}, steps: []step{
			{files: "a.yaml=a@1 b.yaml=b@1", serves: "a@1 b@1"},
			{files: "a.yaml=", serves: "a@1 b@1", log: []string{"skipped a.yaml (serving the last good version): Envoy would reject it: [yaml-document]"}},
			{files: "-a.yaml", isHeld: true, serves: "b@1", log: []string{"no longer skipped: a.yaml", "problem: a.yaml: no such file or directory", "removed a"}},
			{files: "b.yaml=b@2", serves: "b@2", log: []string{"updated b"}},
			{files: "-b.yaml", serves: "b@2", log: []string{"problem: a.yaml: no such file or directory; b.yaml: no such file or directory; still serving the previous assignments"}},
			{serves: "b@2"},
			{files: "a.yaml=a@1 b.yaml=b@2", serves: "a@1 b@2", log: []string{"added a", "resolved: a.yaml: no such file or directory; b.yaml: no such file or directory"}},
			{files: "-a.yaml", isHeld: true, serves: "b@2", log: []string{"problem: a.yaml: no such file or directory", "removed a"}},
		}},
		{name: "standard input is read once", args: []string{"-", "b.yaml"}, stdin: "a@1", steps: []step{
			{files: "b.yaml=b@1", serves: "a@1 b@1"},
			{files: "b.yaml=b@2", serves: "a@1 b@2", log: []string{"updated b"}},
		}},
		{name: "what the server does not take is not told", args: []string{"h"}, steps: []step{
			{files: "h/a.yaml=a@1", serves: "a@1"},
			{files: "h/b.yaml=b@1", set: errors.New("full"), serves: "a@1", log: []string{"problem: full; still serving the previous assignments"}},
			{set: errors.New("full"), serves: "a@1"},
			{serves: "a@1 b@1", log: []string{"added b", "resolved: full"}},
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			files := workspace.Config{Input: input.Options{Stdin: strings.NewReader(fileOf(tt.stdin))}}
			files.Profile.Validation.Clients = []diag.Client{diag.Envoy}
			serves := ""
			var fail error
			now := time.Unix(1000, 0)
			s := New(Config{Workspace: files, Paths: tt.args, Force: tt.force, Now: func() time.Time { return now }, Publish: func(list []server.Assignment, _ server.Gaps) error {
				if fail == nil {
					serves = shown(list)
				}
				return fail
			}})
			for i, st := range tt.steps {
				for _, change := range strings.Fields(st.files) {
					apply(t, change)
				}
				fail = st.set
				var state State
				var err error
				if i == 0 {
					state, err = s.Load(t.Context())
					state.Added = nil // the count of what is served is told
				} else {
					state = s.Reload(t.Context())
				}
				if isHeld := len(state.Held) > 0; isHeld != st.isHeld {
					t.Errorf("step %d: holds %q", i, state.Held)
				}
				log := told(&state)
				if st.isHeld {
					now = now.Add(holdTime)
					state = s.Reload(t.Context())
					log = append(log, told(&state)...)
				}
				if err != nil {
					t.Fatal(err)
				}
				if serves != st.serves || len(state.Served) != len(strings.Fields(serves)) {
					t.Errorf("step %d: serves %q (and tells %d), want %q", i, serves, len(state.Served), st.serves)
				}
				if diff := cmp.Diff(st.log, log); diff != "" {
					t.Errorf("step %d: log (-want +got):\n%s", i, diff)
				}
			}
		})
	}
}

func TestBrokenClusterFileKeepsPolicy(t *testing.T) {
	t.Chdir(t.TempDir())
	var got string
	config := Config{Paths: []string{"d"}, Publish: func(list []server.Assignment, _ server.Gaps) error {
		got = shown(list) + " " + list[0].Cluster.GetLbPolicy().String()
		return nil
	}}
	config.Workspace.Profile.Validation.Clients = []diag.Client{diag.Envoy}
	s := New(config)
	for _, step := range []struct{ files, want string }{
		{"d/a.yaml=a@1 d/c.yaml={name:a,type:EDS,lb_policy:MAGLEV,eds_cluster_config:{eds_config:{ads:{}}}}", "a@1 MAGLEV"},
		{"d/a.yaml=a@2 d/c.yaml={", "a@2 MAGLEV"},
		{"d/c.yaml={name:a,type:EDS,lb_policy:RANDOM,eds_cluster_config:{eds_config:{ads:{}}}} " +
			"d/b.yaml={name:a,type:EDS,lb_policy:MAGLEV,eds_cluster_config:{eds_config:{ads:{}}}}", "a@2 RANDOM"},
		{"d/c.yaml={name:a,type:EDS,connect_timeout:[1],eds_cluster_config:{eds_config:{ads:{}}}} -d/b.yaml", "a@2 RANDOM"},
		{"d/c.yaml=Error:none", "a@2 RANDOM"},
		{"d/c.yaml=resources:[]", "a@2 ROUND_ROBIN"},
	} {
		for change := range strings.FieldsSeq(step.files) {
			apply(t, change)
		}
		if _, err := s.Load(t.Context()); err != nil || got != step.want {
			t.Errorf("after %s: serving %q with error %v, want %q", step.files, got, err, step.want)
		}
	}
}

// apply makes the change that a step describes.
func apply(t *testing.T, change string) {
	t.Helper()
	if name, ok := strings.CutPrefix(change, "-"); ok {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
		return
	}
	if from, to, ok := strings.Cut(change, ">"); ok {
		if err := os.Rename(from, to); err != nil {
			t.Fatal(err)
		}
		return
	}
	name, content, _ := strings.Cut(change, "=")
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.WriteFile(name+".tmp", []byte(fileOf(content)), 0o600), os.Rename(name+".tmp", name)); err != nil {
		t.Fatal(err)
	}
}

// fileOf writes a file out: documents with + between, each NAME@N for an assignment with one address, with /CLUSTER in a
// cluster, bad-NAME with a host name, odd-NAME with a number that is none, eds-NAME@N as an EDS file, boot-NAME,NAME for a
// bootstrap with clusters that take theirs from eds/NAME.yaml, or as it is.
func fileOf(content string) string {
	var docs []string
	for doc := range strings.SplitSeq(content, "+") {
		name, rest, good := strings.Cut(doc, "@")
		number, cluster, _ := strings.Cut(rest, "/")
		address, port := "192.0.2."+number, "80"
		if bad, ok := strings.CutPrefix(doc, "bad-"); ok {
			name, address, good = bad, "host.example", true
		}
		if odd, ok := strings.CutPrefix(doc, "odd-"); ok {
			name, address, port, good = odd, "192.0.2.1", "[]", true
		}
		if clusters, ok := strings.CutPrefix(doc, "boot-"); ok {
			text := "static_resources:\n  clusters:\n"
			for c := range strings.SplitSeq(clusters, ",") {
				text += fmt.Sprintf("  - name: %s\n    type: EDS\n    eds_cluster_config: {eds_config: {path_config_source: {path: eds/%s.yaml}}}\n", c, c)
			}
			docs = append(docs, text)
			continue
		}
		if !good {
			docs = append(docs, strings.ReplaceAll(doc, ":", ": ")+"\n")
			continue
		}
		endpoints := fmt.Sprintf("endpoints: [{locality: {zone: z}, load_balancing_weight: 1, lb_endpoints: [{endpoint: "+
			"{address: {socket_address: {address: %s, port_value: %s}}}}]}]\n", address, port)
		text := "cluster_name: " + name + "\n" + endpoints
		if cluster != "" {
			text = "name: " + cluster + "\ntype: STATIC\nload_assignment:\n  cluster_name: " + name + "\n  " + endpoints
		}
		if eds, ok := strings.CutPrefix(text, "cluster_name: eds-"); ok {
			text = "resources:\n- \"@type\": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment\n  cluster_name: " + strings.ReplaceAll(eds, "\nend", "\n  end")
		}
		docs = append(docs, text)
	}
	return strings.Join(docs, "---\n")
}

// shown names what is served with the last number of its address.
func shown(list []server.Assignment) string {
	var out []string
	for _, a := range list {
		if !hasHosts(a.Message) {
			out = append(out, a.Message.GetClusterName()+"@none")
			continue
		}
		address := a.Message.GetEndpoints()[0].GetLbEndpoints()[0].GetEndpoint().GetAddress().GetSocketAddress().GetAddress()
		out = append(out, a.Message.GetClusterName()+"@"+address[strings.LastIndex(address, ".")+1:])
	}
	slices.Sort(out)
	return strings.Join(out, " ")
}

// told describes a change. Of a finding only its rule is left: the texts are those of validate.
func told(s *State) (lines []string) {
	tell := func(what string, subjects ...string) {
		if text := strings.Join(subjects, ", "); text != "" {
			lines = append(lines, what+" "+text)
		}
	}

	tell("added", s.Added...)
	tell("updated", s.Updated...)
	tell("removed", s.Removed...)
	tell("no longer skipped:", s.KeptOver...)
	for _, k := range s.Kept {
		name, fate, reason := k.Name, "not served", k.Reason
		if k.Part {
			name = "part of " + name
		}
		if k.Serving {
			fate = "serving the last good version"
		}
		if before, after, ok := strings.Cut(reason, " reject it: "); ok {
			reason = before + " reject it: " + after[strings.LastIndex(after, "["):]
		}
		tell("skipped", fmt.Sprintf("%s (%s): %s", name, fate, reason))
	}
	tell("resolved:", s.ProblemOver)
	tell("problem:", s.Problem)
	return lines
}

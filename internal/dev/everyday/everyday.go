// Package everyday tests a law of edsctl: on a healthy system, every everyday command exits 0, and reports no failure.
//
// It imports only the standard library, because the module of edsctl-istio reaches it through a symbolic link. If that module required
// this one instead, a test would decide the versions of the libraries in a released program.
package everyday

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// commands is the table. A word in capitals stands for a field of System, and a row is left out if the system lacks that field.
// NODE may be empty, and LISTENERS only marks a row that needs them.
func commands() []string {
	var rows []string
	for _, source := range []string{"DUMP", "ADMIN", "SERVER NODE"} {
		rows = append(rows,
			"validate "+source,
			"simulate "+source,
			"simulate "+source+" --routes --max-failed 1 LISTENERS",
			"simulate "+source+" --route ROUTE --max-failed 1",
			"why "+source+" --observe 0",
			"why "+source+" --observe 0 --route ROUTE",
			"why "+source+" --observe 0 --name CLUSTER",
		)
	}
	return append(rows,
		"status DUMP",

		"fetch ADMIN -o table",
		"watch ADMIN --until true --timeout 1m",
		"why ADMIN --observe 1s",
		"status ADMIN",
		"diff DUMP ADMIN --gate strict",
		"status ADMIN REPLICA",

		"fetch SERVER NODE -o table",
		"watch SERVER NODE --until true --timeout 1m",

		// The proxy against its server. These rows lack NODE, because edsctl must ask as the proxy by itself.
		"why ADMIN SERVER --observe 0",
		"status ADMIN --against SERVER",
		"status ADMIN REPLICA --against SERVER",
		"diff ADMIN SERVER",
		"diff ADMIN SERVER --gate harm",
		"diff DUMP SERVER --gate harm",
	)
}

// System has the forms in which a healthy system can be read. It leaves out those that it does not offer.
type System struct {
	Dump    string   // the file of a proxy's config dump
	Admin   string   // the source of that proxy's admin port
	Replica string   // the source of another proxy of the same workload
	Server  []string // the source of the control plane, and the flags of the connection
	Node    []string // the flags with which the server answers when no proxy lends its node

	Cluster string // a cluster with hosts
	Route   string // a request that succeeds; empty if the system has no listeners

	Exemptions []Exemption
}

// Exemption excuses a known alarm, but not an exit code. The test fails once that alarm is gone.
type Exemption struct {
	Rows   []string // as the table spells them
	Alarm  string   // a regular expression for the lines that are excused; any other alarm still fails the row
	Reason string
}

// Runner runs edsctl, and returns both of its output streams and its exit code.
type Runner func(t *testing.T, args ...string) (output string, code int)

// Check runs the rows that apply to the system, and returns when all have ended.
func Check(t *testing.T, system System, run Runner) {
	t.Helper()
	rows := system.rows()
	if len(rows) == 0 {
		t.Fatal("the system offers no source")
	}
	for _, exemption := range system.Exemptions {
		for _, row := range exemption.Rows {
			if !slices.Contains(rows, row) {
				t.Errorf("%q is exempt, but it is not a row for this system", row)
			}
		}
	}

	t.Run("everyday", func(t *testing.T) {
		for _, row := range rows {
			t.Run(row, func(t *testing.T) {
				t.Parallel()
				args, _ := system.expand(row)
				output, code := run(t, args...)
				t.Logf("edsctl %s\n%s", strings.Join(args, " "), output)
				for _, fault := range judge(output, code, system.exemption(row)) {
					t.Error(fault)
				}
			})
		}
	})
}

func (s System) rows() []string {
	return slices.DeleteFunc(commands(), func(row string) bool {
		_, applies := s.expand(row)
		return !applies
	})
}

// expand returns the arguments of a row, or false if the system lacks something that the row needs.
func (s System) expand(row string) (args []string, applies bool) {
	fields := map[string]string{"DUMP": s.Dump, "ADMIN": s.Admin, "REPLICA": s.Replica, "CLUSTER": s.Cluster, "ROUTE": s.Route}
	for word := range strings.FieldsSeq(row) {
		value, isField := fields[word]
		switch {
		case isField && value == "", word == "SERVER" && len(s.Server) == 0, word == "LISTENERS" && s.Route == "":
			return nil, false
		case isField:
			args = append(args, value)
		case word == "SERVER":
			args = append(args, s.Server...)
		case word == "NODE":
			args = append(args, s.Node...)
		case word != "LISTENERS":
			args = append(args, word)
		}
	}
	return args, true
}

// exemption returns that of a row, or the zero value, which excuses nothing.
func (s System) exemption(row string) Exemption {
	for _, exemption := range s.Exemptions {
		if slices.Contains(exemption.Rows, row) {
			return exemption
		}
	}
	return Exemption{}
}

// alarm matches the words in which the commands report a failure, or a gap that a healthy system does not have.
// Many such reports leave the exit code at 0.
var alarm = regexp.MustCompile(`(?i)` + strings.Join([]string{
	`\bwarning\b`, `\d warnings`, `\berror\b`, `possible:`, `fix:`, `^(FAIL|REVIEW)\b`, `\bstale\b`, `unavailable`,
	`% fail`, `(requests|connections) fail`, `finds? no endpoint`, `no healthy`, `had no requests`,
	`does not have`, `(input|assignment) has no endpoints`,
	`not checked: the endpoints`, `/\S+: not compared`, `separately configured`,
}, "|"))

// Faults returns what is wrong with the answer of a command outside the table, which must be as clean as those in it.
func Faults(output string, code int) []string { return judge(output, code, Exemption{}) }

// judge returns what is wrong with the answer of a command.
func judge(output string, code int, exemption Exemption) (faults []string) {
	if code != 0 {
		faults = append(faults, fmt.Sprint("exit code ", code))
	}
	if strings.TrimSpace(output) == "" {
		faults = append(faults, "no answer")
	}

	if exemption.Alarm != "" {
		excused := regexp.MustCompile(`(?m)^.*(?:` + exemption.Alarm + `).*$`)
		if !excused.MatchString(output) {
			faults = append(faults, "this exemption no longer applies: "+exemption.Reason)
		}
		output = excused.ReplaceAllString(output, "")
	}

	for line := range strings.Lines(output) {
		if alarm.MatchString(line) {
			faults = append(faults, "false alarm: "+strings.TrimSpace(line))
		}
	}
	return faults
}

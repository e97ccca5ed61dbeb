package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/textwrap"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

const helpWidth = console.DefaultWidth

// wrapDescription reflows prose to the help width. An indented line is a row of a table, whose last column is wrapped.
func wrapDescription(description string) string {
	var lines []string
	inProse := false
	for line := range strings.SplitSeq(strings.TrimRight(description, "\n"), "\n") {
		prose := line != "" && line[0] != ' '
		if prose && inProse {
			lines[len(lines)-1] += " " + line
		} else {
			lines = append(lines, line)
		}
		inProse = prose
	}
	for i, line := range lines {
		if len(line) <= helpWidth {
			continue
		}
		column := 0
		if line[0] == ' ' {
			column = strings.LastIndex(line[:helpWidth*3/4], "  ") + len("  ")
		}
		lines[i] = line[:column] + wrapAt(line[column:], column)
	}
	return strings.Join(lines, "\n")
}

// wrapAt wraps text that starts at a column, and indents the following lines to it.
func wrapAt(s string, column int) string {
	lines := textwrap.Lines(s, helpWidth-column)
	return strings.Join(lines, "\n"+strings.Repeat(" ", column))
}

// shellWord matches a word of a command line, including its quoted parts. A long flag stays with the word after it.
var shellWord = lazy.Regexp(`(--\S+ \b|--\S+ '[^']*')?('[^']*'|"[^"]*"|\S)*`)

// wrapExamples breaks long command lines with backslashes, so that they can still be pasted into a shell.
func wrapExamples(examples string) string {
	var lines []string
	for line := range strings.SplitSeq(examples, "\n") {
		if len(line) > helpWidth {
			words := slices.DeleteFunc(shellWord().FindAllString(line, -1), func(w string) bool { return w == "" })
			line = " "
			for _, word := range words {
				if len(line+" "+word+` \`) > helpWidth {
					lines, line = append(lines, line+` \`), "   "
				}
				line += " " + word
			}
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// flagGroup is a heading in the help, and the names of its flags.
type flagGroup struct{ title, flags string }

// flagGroups are the headings of flags in the help. Other flags come first, under "Flags".
var flagGroups = []flagGroup{
	{"What-if flags", "edit fail set-health set-weight set-locality-weight set-drop unreachable age lb-policy locality-weighted panic-threshold overprovisioning-factor compare sweep"},
	{"Request flags", "route routes method request-header listener metadata-match hash-key hash-keys requests seed"},
	{"Capacity flags", "failures capacity max-failed rps"},
	{"Fleet flags", "fleet caller caller-file"},
	{"Gate flags", "gate max-load max-shift accept"},
	{"Output flags", "output output-file quiet verbose show-all max-findings explain plot record"},
}

// sharedFlagGroups are the headings of the flags that the options topic lists for all commands.
var sharedFlagGroups = []flagGroup{
	{"Input flags", "include exclude input-format input-shape api-version path-map var env-file max-bytes"},
	{"Proxy flags", "client envoy-version custom-type cluster cluster-origin source expect-name unknown-fields node-id node-cluster node-locality node-metadata local-cluster runtime resolve"},
	{"Istio flags", "workload all-workloads zones istiod-env"},
	{"Connection flags", "kubeconfig context bootstrap as transport transport-version resource-version service ack retry timeout connect-timeout cluster-wait keepalive refresh-delay max-msg-size authority header allow-lockout"},
	{"Security flags", "plaintext insecure cacert cert key client-ca servername bearer-token-file"},
}

// ungroupedFlags has, by command, the flags that mean something else there than their usual heading says.
var ungroupedFlags = map[string][]string{
	"create": {"service", "overprovisioning-factor"},
	"edit":   {"service", "max-load", "lb-policy", "locality-weighted"},
	"watch":  {"timeout"},
}

// writeFlags lists a command's flags, in groups if there are many. The ungrouped ones stay under the first heading.
func writeFlags(b *strings.Builder, heading string, set *pflag.FlagSet, ungrouped ...string) {
	const maxUngrouped = 12
	var flags []*pflag.Flag
	set.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			flags = append(flags, f)
		}
	})
	titles, sections := []string{heading}, map[string]string{}
	titleOf := map[string]string{}
	if len(flags) > maxUngrouped {
		for _, g := range slices.Concat(flagGroups, sharedFlagGroups) {
			titles = append(titles, g.title)
			for name := range strings.FieldsSeq(g.flags) {
				if !slices.Contains(ungrouped, name) {
					titleOf[name] = g.title
				}
			}
		}
	}
	for _, f := range flags {
		sections[cmp.Or(titleOf[f.Name], heading)] += flagHelp(f)
	}
	for _, title := range titles {
		if sections[title] != "" {
			fmt.Fprintf(b, "\n%s:\n%s", title, sections[title])
		}
	}
}

// flagHelp formats one flag. pflag aligns all descriptions with the longest flag, which leaves too little room for them.
func flagHelp(f *pflag.Flag) string {
	const column = 30
	single := pflag.NewFlagSet("", pflag.ContinueOnError)
	single.AddFlag(f)
	line := strings.TrimSuffix(single.FlagUsages(), "\n")
	line = strings.Replace(line, boolValues, "", 1)
	start := strings.Index(line, "--")
	name, description, _ := strings.Cut(line[start:], "   ")
	if name = line[:start] + name; len(name)+2 > column {
		name += "\n" + strings.Repeat(" ", column)
	}
	return fmt.Sprintf("%-*s%s\n", column, name, wrapAt(description, column))
}

// boolValues is what pflag appends to the name of every switch.
const boolValues = "[=true|false]"

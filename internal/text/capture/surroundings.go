package capture

import (
	"bytes"
	"regexp"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// maxSurroundings bounds the text that is examined before and after the output.
const maxSurroundings = 16 << 10

const (
	prompts = "a shell prompt"
	headers = "HTTP headers"
	// commands are those whose output edsctl reads.
	commands = `(curl|wget|kubectl|k|oc|istioctl|egctl|kumactl|docker|grpcurl|helm|kustomize|cat|ssh)(\.exe)? `
)

type lineKind struct {
	name    string
	pattern *regexp.Regexp
}

// lineKinds are the lines that can surround a command's output. None of them is a usual way to begin YAML, JSON or /clusters.
var lineKinds = sync.OnceValue(func() []lineKind {
	return []lineKind{
		{progress, regexp.MustCompile(`^\s*(% Total +% Received|Dload +Upload)`)},
		{headers, regexp.MustCompile(`^HTTP/[\d.]+ \d{3}`)},
		{verbose, regexp.MustCompile(`^[*<>]( |$)`)},
		{"wget's messages", regexp.MustCompile(`^(--\d{4}-.*--  http|Resolving \S+ \(|Connecting to \S+[ .]|HTTP request sent|Length: (\d+ |unspecified)|` +
			`Saving to: |writ(ing|ten) to stdout|- +\d+% \||\s+\d+K [. ]{10}|\d{4}-.* written to stdout)`)},
		{"kubectl's messages", regexp.MustCompile(`^(Default(ed|ing) container |Use 'kubectl describe |Unable to use a TTY|Warning: |` +
			`[IWE]\d{4} \d\d:\d\d|Forwarding from |Handling connection for |If you don't see a command prompt|pod "[^"]+" deleted|` +
			`kubectl exec \[POD\])`)},
		{prompts, regexp.MustCompile(`^(\([\w.-]+\) )?(` +
			`[$%❯➜»λ]( |$)|PS [^>]+>|[A-Z]:\\[^>]*>|` + // bare, PowerShell and cmd
			`\[?[\w.-]+@[\w.-]+([: ][^\s$#%]*)?\]? ?[$#%>]( |$)|` + // user@host
			`(\w+-[\d.]+|[/~]\S* ?)[$#]( |$)|` + // bash-5.2$ and BusyBox
			`(\++ |[^\s"'#{\[-][^"':]{0,60}[$%>❯] )?(sudo )?` + commands + `)`)},
	}
})

var (
	headerLine = lazy.Regexp(`^[\w-]+: `)
	// rootPrompt is also a YAML comment, so it counts only above JSON.
	rootPrompt = lazy.Regexp(`^# ` + commands + `.*\n\s*[{\[]\s*["{]`)
	// afterJSON matches what follows a response that has no final line break.
	afterJSON = lazy.Regexp(`^([}\]])(.+)`)
)

func kindOf(line []byte) string {
	line = bytes.TrimRight(line[:min(len(line), 256)], "\r\n")
	for _, kind := range lineKinds() {
		if kind.pattern.Match(line) {
			return kind.name
		}
	}
	return ""
}

// blankSurroundings empties the lines before and after the output.
func (r *Result) blankSurroundings() {
	start := r.outputStart()
	body := r.Text[start:]
	end := r.outputEnd(body)
	if len(bytes.TrimSpace(r.Text[:start])) > 0 || len(bytes.TrimSpace(body[end:])) > 0 {
		r.Text = append(bytes.Repeat([]byte("\n"), bytes.Count(r.Text[:start], []byte("\n"))), body[:end]...)
	}
}

func (r *Result) outputStart() (start int) {
	inHeaders, continued := false, false
	for line := range bytes.Lines(r.Text) {
		trimmed := bytes.TrimSpace(line)
		switch kind := kindOf(line); {
		case start > maxSurroundings:
			return start
		case len(trimmed) == 0:
			inHeaders = false
		case continued, inHeaders && headerLine().Match(line):
		case kind != "":
			inHeaders = kind == headers
			r.note(kind)
		case line[0] == '#' && rootPrompt().Match(r.Text[start:min(len(r.Text), start+len(line)+64)]):
			r.note(prompts)
		default:
			return start
		}
		start, continued = start+len(line), bytes.HasSuffix(trimmed, []byte(` \`))
	}
	return start
}

func (r *Result) outputEnd(body []byte) int {
	end := len(body)
	for end > 0 && len(body)-end < maxSurroundings {
		start := bytes.LastIndexByte(body[:end-1], '\n') + 1
		line := bytes.TrimRight(body[start:end], " \t\r\n")
		if m := afterJSON().FindSubmatch(line[:min(len(line), 256)]); m != nil && kindOf(line) == "" && kindOf(m[2]) != "" {
			r.note(kindOf(m[2]))
			return start + 1
		}
		if len(line) > 0 {
			kind := kindOf(line)
			if kind == "" || line[0] == '>' { // curl prints its request before the output; here it closes text protobuf
				break
			}
			r.note(kind)
		}
		end = start
	}
	return end
}

func (r *Result) note(removed string) {
	if !slices.Contains(r.Removed, removed) {
		r.Removed = append(r.Removed, removed)
	}
}

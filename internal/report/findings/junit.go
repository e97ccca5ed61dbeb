package findings

import (
	"bufio"
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

type junitSuites struct {
	XMLName  xml.Name     `xml:"testsuites"`
	Name     string       `xml:"name,attr"`
	Tests    int          `xml:"tests,attr"`
	Failures int          `xml:"failures,attr"`
	Errors   int          `xml:"errors,attr,omitempty"`
	Suites   []junitSuite `xml:"testsuite"`
}

type junitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Cases    []junitCase `xml:"testcase"`

	uses map[string]int // of each name of a case
}

type junitCase struct {
	Name      string        `xml:"name,attr"`
	ClassName string        `xml:"classname,attr"`
	File      string        `xml:"file,attr,omitempty"`
	Line      int           `xml:"line,attr,omitempty"`
	Failure   *junitFailure `xml:"failure"`
	Error     *junitFailure `xml:"error"`
	SystemOut string        `xml:"system-out,omitempty"`
}

type junitFailure struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr"`
	Text    string `xml:",chardata"`
}

// validationJUnit writes a test suite a file and a test case an assignment. Errors, and what else fails the run, are its
// failure; weaker findings stand in its output.
func validationJUnit(w io.Writer, v *Validation, o layout.Options) error {
	fails := func(f *diag.Finding) bool { return v.fails(f, o) }
	doc := junitSuites{Name: "edsctl validate"}
	at := map[string]int{} // suite of a file
	suite := func(file string) *junitSuite {
		i, ok := at[file]
		if !ok {
			i = len(doc.Suites)
			at[file] = i
			doc.Suites = append(doc.Suites, junitSuite{Name: escape.Line(file), uses: map[string]int{}})
		}
		return &doc.Suites[i]
	}
	byResource := make([][]*diag.Finding, len(v.Resources))
	var files []string // with findings about no resource
	ofFile := map[string][]*diag.Finding{}
	findings, _ := v.forClients(o)
	for _, f := range findings {
		if f.ResourceIndex >= 0 {
			byResource[f.ResourceIndex] = append(byResource[f.ResourceIndex], f)
			continue
		}
		if ofFile[f.File] == nil {
			files = append(files, f.File)
		}
		ofFile[f.File] = append(ofFile[f.File], f)
	}
	for i := range v.Resources {
		r := &v.Resources[i]
		name := escape.Line(r.Name)
		if name == "" {
			name = "(" + label(r) + ")"
		}
		suite(v.repositoryPath(r.File)).add(junitCase{Name: name, Line: r.Start.Line}, byResource[i], fails)
	}
	for _, file := range files {
		suite(v.repositoryPath(file)).add(junitCase{Name: "(file)"}, ofFile[file], fails)
	}
	for _, g := range o.Gaps() {
		suite("(run)").addGap(g)
	}
	for i := range doc.Suites {
		doc.Errors += doc.Suites[i].Errors
		doc.Tests += doc.Suites[i].Tests
		doc.Failures += doc.Suites[i].Failures
	}
	return writeXML(w, doc)
}

// add puts all failing findings of a case in one failure, because Jenkins reads no more.
func (s *junitSuite) add(c junitCase, findings []*diag.Finding, fails func(*diag.Finding) bool) {
	failed, rest := layout.Partition(findings, fails)
	if len(failed) > 0 {
		message := failed[0].Message
		if len(failed) > 1 {
			message += " (and " + escape.Count(len(failed)-1, "more finding") + ")"
		}
		c.Failure = &junitFailure{Message: xmlText(message), Type: failed[0].Rule, Text: junitText(failed)}
		s.Failures++
	}

	c.File = s.Name
	c.SystemOut = junitText(rest)
	s.addCase(c)
}

func (s *junitSuite) addGap(g outcome.Gap) {
	text := xmlText(g.Message)
	s.addCase(junitCase{Name: report.IncompleteID, Error: &junitFailure{Message: text, Type: string(g.Kind), Text: text}})
	s.Errors++
}

// addCase numbers a name that is in use, because GitLab keeps one test of each name.
func (s *junitSuite) addCase(c junitCase) {
	name := c.Name
	for s.uses[c.Name] > 0 {
		s.uses[name]++
		c.Name = fmt.Sprintf("%s (%d)", name, s.uses[name])
	}
	s.uses[c.Name]++

	c.ClassName = s.Name
	s.Cases = append(s.Cases, c)
	s.Tests++
}

func junitText(findings []*diag.Finding) string {
	var lines []string
	for _, f := range findings {
		lines = append(lines, fmt.Sprintf("%s: %v: %s [%s]", place(f.File, f.Span.Start), f.Severity, details(f), f.Rule))
	}
	return xmlText(strings.Join(lines, "\n"))
}

// xmlText replaces what XML 1.0 cannot hold.
func xmlText(s string) string { return escape.Text(s) }

func writeXML(w io.Writer, doc any) error {
	out := bufio.NewWriter(w)
	fmt.Fprint(out, xml.Header)
	enc := xml.NewEncoder(out)
	enc.Indent("", "  ")
	if err := enc.Encode(doc); err != nil {
		return err
	}
	fmt.Fprint(out, "\n")
	return out.Flush()
}

package manual

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"reflect"
	"regexp"
	"strings"
	"testing"
)

const jsonIntro = `# JSON fields

Every report has the format version "1". Shares are fractions from 0 to 1, and times are RFC 3339 in UTC. An optional field is
left out when it is empty, zero or false. [Codes](codes.md) explains the codes and the kinds of reasons.

These commands list the errors in a directory, and the share of each endpoint:

` + "```sh" + `
edsctl validate deploy -o json | jq -r '.findings[] | select(.severity == "error") | [.file, .line, .rule] | @tsv'
edsctl simulate deploy -o json | jq -r '.results[].endpoints[] | [.address, .share] | @tsv'
` + "```"

// jsonDocuments are the sections of the page, with the type that each command writes.
var jsonDocuments = []struct{ title, dir, typeName string }{
	{"validate", "internal/report/findings", "jsonValidation"},
	{"simulate", "internal/task/simulate/simulateview", "jsonSimulation"},
	{"simulate --sweep", "internal/task/simulate/simulateview", "jsonSweeps"},
	{"diff", "internal/task/diff/diffview", "jsonDiff"},
	{"why", "internal/task/why/diagnose", "Report"},
	{"status", "internal/task/status/drift", "Report"},
	{"watch and replay", "internal/task/fetch/eventview", "watchJSON"},
	{"serve: loaded files", "internal/task/serve/serveview", "serveStateJSON"},
	{"serve: clients", "internal/task/serve/serveview", "serveEventJSON"},
	{"rules", "internal/command/rules", "jsonRules"},
	{"Recordings", "internal/live/xds", "RecordHeader"},
	{"Events in recordings", "internal/live/xds", "recordLine"},
}

func TestDocsJSON(t *testing.T) {
	page := jsonPage{source: newSource(t), titles: map[*ast.TypeSpec]string{}, lines: []string{jsonIntro}}
	for _, document := range jsonDocuments {
		top := page.lookup(document.dir, document.typeName)
		if top == nil {
			t.Fatalf("%s has no type %s", document.dir, document.typeName)
		}
		page.command = document.title
		page.table("## "+document.title, object{declaration: top})
	}
	checkGenerated(t, "docs/reference/json.md", strings.Join(page.lines, "\n")+"\n")
}

// jsonPage has one table for each struct, below the first field that holds it.
type jsonPage struct {
	*source
	lines   []string
	command string
	titles  map[*ast.TypeSpec]string
	pending []object // the structs that the current table is the first to use
}

type object struct {
	*declaration
	path string
}

type jsonField struct {
	*ast.Field
	file          file
	name, options string
}

func (p *jsonPage) table(title string, o object) {
	p.lines = append(p.lines, "", title, "", "| Field | Type | Notes |", "|---|---|---|")
	p.pending = nil
	fields := p.fields(o.declaration)
	for _, f := range fields {
		kind := p.describe(f.file, f.Type, strings.TrimPrefix(o.path+"."+f.name, "."))
		switch f.options {
		case "string":
			kind = "string"
		case "omitempty", "omitzero":
			kind += ", optional"
		}
		p.lines = append(p.lines, fmt.Sprintf("| `%s` | %s | %s |", f.name, kind, inJSONTerms(f, fields)))
	}
	for _, nested := range p.pending {
		p.table("### "+p.titles[nested.TypeSpec], nested)
	}
}

// fields lists what encoding/json writes for a struct, including the fields of embedded structs.
func (p *jsonPage) fields(d *declaration) []jsonField {
	var fields []jsonField
	for _, f := range d.Type.(*ast.StructType).Fields.List {
		tag := ""
		if f.Tag != nil {
			tag = reflect.StructTag(p.unquote(f.Tag)).Get("json")
		}
		name, options, _ := strings.Cut(tag, ",")
		switch {
		case len(f.Names) == 0 && name == "":
			_, canBeNil := f.Type.(*ast.StarExpr)
			for _, embedded := range p.fields(p.resolve(d.file, f.Type)) {
				// The pointer to a diff's result is always set.
				if canBeNil && d.file.dir != "internal/task/diff/diffview" {
					embedded.options = "omitempty"
				}
				fields = append(fields, embedded)
			}
		case name != "-" && f.Names[0].IsExported():
			fields = append(fields, jsonField{f, d.file, cmp.Or(name, f.Names[0].Name), options})
		}
	}
	return fields
}

// describe names the JSON type of a Go type. path is the place of the value in the document.
func (p *jsonPage) describe(f file, expr ast.Expr, path string) string {
	switch e := expr.(type) {
	case *ast.StarExpr:
		return p.describe(f, e.X, path)
	case *ast.ArrayType:
		return "list of " + p.describe(f, e.Elt, path)
	case *ast.MapType:
		return "map of " + p.describe(f, e.Value, path)
	case *ast.IndexExpr: // report.ByClient is the only generic type
		return "`envoy` and `grpc`, each " + p.describe(f, e.Index, path)
	}
	if d := p.resolve(f, expr); d != nil {
		return p.describeNamed(d, path)
	}
	name := types.ExprString(expr)
	switch strings.TrimRight(name, "0123456789") {
	case "int", "uint":
		return "integer"
	case "float":
		return "number"
	case "bool":
		return "boolean"
	case "time.Time":
		return "time"
	case "string", "any":
		return name
	}
	p.t.Errorf("%s: the JSON type of %s is not known", path, name)
	return name
}

func (p *jsonPage) describeNamed(d *declaration, path string) string {
	if d.file.dir == "pkg/diag" && d.Name.Name == "Note" { // it marshals as text
		return "string"
	}
	if _, ok := d.Type.(*ast.StructType); ok {
		if p.titles[d.TypeSpec] == "" {
			p.titles[d.TypeSpec] = p.command + ": " + path
			p.pending = append(p.pending, object{d, path})
		}
		return fmt.Sprintf("[object](#%s)", anchors("# " + p.titles[d.TypeSpec])[0])
	}
	var values []string
	for _, c := range p.constants(d.file.dir) {
		if c.typeName == d.Name.Name && c.value != "" {
			values = append(values, "`"+c.value+"`")
		}
	}
	if len(values) == 0 || d.Name.Name == "Code" { // codes have their own page
		return p.describe(d.file, d.Type, path)
	}
	return "string (" + strings.Join(values, ", ") + ")"
}

var identifier = regexp.MustCompile(`\b([A-Z]\w+|nil)\b`)

// inJSONTerms returns the comment of a field, with JSON names in place of the Go names of its struct's fields.
func inJSONTerms(f jsonField, fields []jsonField) string {
	return identifier.ReplaceAllStringFunc(cell(f.Doc, f.Comment), func(word string) string {
		if word == "nil" {
			return "null"
		}
		for _, other := range fields {
			if other.Names[0].Name == word {
				return "`" + other.name + "`"
			}
		}
		return word
	})
}

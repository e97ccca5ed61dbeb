package protodiff

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Summary describes a difference for people. Unlike Old and New it names filters and headers, keeps all that changed and hides
// only secrets. The changed lines of a script follow the first line, each after "+ " or "- ".
func (d *Difference) Summary() string {
	if len(d.Fields) == 0 || len(d.holders) != len(d.Fields) { // unknown fields
		return ""
	}
	path, scope := d.namedPath()
	f := d.Fields[len(d.Fields)-1]
	holders := d.holders[len(d.Fields)-1]
	old, current := holders[0].Get(f), holders[1].Get(f)
	switch {
	case d.OldValue.IsValid() || d.NewValue.IsValid():
		return path + d.describeValues(scope, d.OldValue, d.NewValue)
	case redact.IsSensitive(f):
		return path + d.describeValues(scope, old, current)
	case f.IsList() && d.NewPath[len(d.NewPath)-1].Name != "":
		return fmt.Sprintf("%s reordered: %s -> %s", path, elementNames(scope, old.List()), elementNames(scope, current.List()))
	case f.IsList() || f.IsMap() || f.Message() == nil:
		return fmt.Sprintf("%s: %s -> %s", path, d.Old, d.New)
	}
	settings := describeWhole(scope, f, current) // of an Any that has another type now
	first := fmt.Sprintf("%s: %s -> %s %s", path, d.Old, d.New, settings)
	return textedit.WithChangedLines(first, nil, settings.lines)
}

// describeValues returns the part of a summary that follows the path.
func (d *Difference) describeValues(scope redact.Scope, old, current protoreflect.Value) string {
	f := d.Fields[len(d.Fields)-1]
	was, now := describeWhole(scope, f, old), describeWhole(scope, f, current)
	before, after := was.String(), now.String()
	_, isList := current.Interface().(protoreflect.List)
	_, isText := current.Interface().(string)
	switch {
	case d.Added:
		return textedit.WithChangedLines(" added"+details(after), nil, now.lines)
	case d.Removed:
		return textedit.WithChangedLines(" removed"+details(before), was.lines, nil)
	case before == after && slices.Equal(was.lines, now.lines), isText && len(was.lines) > 0 && len(now.lines) > 0:
		return textedit.WithChangedLines(" changed", was.lines, now.lines)
	case isList && max(len(before), len(after)) > maxWidth:
		item := func(v protoreflect.Value) string { return describeWhole(scope, f, v).String() }
		removed, added := ownItems(old.List(), current.List(), item), ownItems(current.List(), old.List(), item)
		if removed != added {
			before, after = removed, added
		}
	}
	before, after = AroundChange(cmp.Or(before, d.unset(0)), cmp.Or(after, d.unset(1)))
	return textedit.WithChangedLines(": "+before+" -> "+after, was.lines, now.lines)
}

// describeWhole writes a value, which may be invalid, with only its secrets hidden.
func describeWhole(scope redact.Scope, f protoreflect.FieldDescriptor, v protoreflect.Value) *describer {
	w := &describer{scope: &scope}
	if v.IsValid() {
		w.value(f, v)
	}
	return w
}

// DisabledFilter returns the name of the HTTP filter that a difference turns off for a route or virtual host, or "".
func (d *Difference) DisabledFilter() string {
	if len(d.Fields) == 0 || d.Fields[0].Name() != "typed_per_filter_config" || !d.NewValue.IsValid() {
		return ""
	}

	disabled := false
	switch v := d.NewValue.Interface().(type) {
	case bool:
		disabled = v && len(d.Fields) == 2 && d.Fields[1].Name() == "disabled"
	case protoreflect.Message:
		config, ok := unpack(v).Interface().(interface{ GetDisabled() bool })
		isNewEntry := d.Added && len(d.Fields) == 1
		disabled = ok && isNewEntry && config.GetDisabled()
	}
	if !disabled {
		return ""
	}
	return withoutCategory(d.NewPath[1].Name)
}

// unset stands for the missing old (0) or new (1) value, with the default of a timeout or limit if that is known.
func (d *Difference) unset(side int) string {
	before, after, ok := fieldclass.CompareLimits(d.Fields, d.OldValue, d.NewValue)
	switch limit := [2]float64{before, after}[side]; {
	case !ok:
		return "(unset)"
	case math.IsInf(limit, 1):
		return "(unset: no limit)"
	case d.Fields[len(d.Fields)-1].Message().Name() == "Duration":
		return fmt.Sprintf("(unset: %s)", time.Duration(limit*float64(time.Second)))
	default:
		return fmt.Sprintf("(unset: %.0f)", limit)
	}
}

var onlyName = lazy.Regexp(`^\{(name: "[^"]*"(, typed_config: \{\})?)?\}$`)

// details returns the value of an added or removed element, unless its path says all of it.
func details(value string) string {
	if onlyName().MatchString(value) {
		return ""
	}
	return ": " + value
}

// namedPath returns the path with the names of elements in place of their indexes, and what is secret at its end.
func (d *Difference) namedPath() (text string, scope redact.Scope) {
	steps, side := d.NewPath, 1
	if d.Removed {
		steps, side = d.OldPath, 0
	}

	var path diag.Path
	for i, f := range d.Fields {
		isLast := i == len(d.Fields)-1
		scope = scope.Field(d.holders[i][0], f).Field(d.holders[i][1], f)
		if f.Parent().Name() == "HttpConnectionManager" && i == 2 && d.Fields[0].Name() == "filters" {
			path = nil // nearly every listener has this one filter
		}
		if f.ParentFile().Package() != "google.protobuf" {
			steps = steps[1:]
			if f.Name() != "typed_config" || isLast {
				path = path.Field(string(f.Name()))
			}
		}

		isCollection := f.IsList() || f.IsMap()
		if !isCollection || len(steps) == 0 {
			continue
		}
		step := steps[0]
		if isField := step.Name != "" && !step.IsKey; isField {
			continue
		}
		steps = steps[1:]

		onBothSides := !d.Added && !d.Removed
		switch name := d.elementName(i, side); {
		case scope.IsSecret():
		case f.IsMap():
			scope = scope.Entry(f, d.holders[i][0].Get(f).Map(), step.Name).Entry(f, d.holders[i][1].Get(f).Map(), step.Name)
			path = path.Key(withoutCategory(step.Name))
		case name != "":
			path = path.Key(name)
		case !isLast || onBothSides:
			path = path.Index(step.Index)
		}
	}
	return path.String(), scope
}

// elementName names the element of the i-th field that contains the difference, or is "".
func (d *Difference) elementName(i, side int) string {
	if !d.Fields[i].IsList() {
		return ""
	}
	if i+1 < len(d.holders) {
		return nameOf(d.holders[i+1][side])
	}
	if m, ok := [2]protoreflect.Value{d.OldValue, d.NewValue}[side].Interface().(protoreflect.Message); ok {
		return nameOf(m)
	}
	return ""
}

func nameOf(element protoreflect.Message) string {
	if m := element.Interface(); proto.MessageName(m).Parent() == "envoy.config.endpoint.v3" { // their identities are not names
		return ""
	}
	return withoutCategory(identity(element))
}

func elementNames(scope redact.Scope, list protoreflect.List) string {
	if scope.IsSecret() {
		return redact.Placeholder
	}
	names := make([]string, list.Len())
	for i := range names {
		names[i] = cmp.Or(nameOf(list.Get(i).Message()), (&describer{scope: &scope}).text(list.Get(i).Message()))
	}
	return strings.Join(names, ", ")
}

var category = lazy.Regexp(`^envoy\.(filters\.(http|network|listener)|access_loggers)\.`)

// withoutCategory turns envoy.filters.http.cors into cors.
func withoutCategory(name string) string { return category().ReplaceAllString(name, "") }

// AroundChange shortens two long texts to all that differs between them, with a little of what surrounds it.
func AroundChange(was, now string) (string, string) {
	const context = 24 // characters
	a, b := []rune(was), []rune(now)
	if max(len(a), len(b)) <= maxWidth {
		return was, now
	}
	shorter := min(len(a), len(b))
	start, end := 0, 0
	for start < shorter && a[start] == b[start] {
		start++
	}
	for start+end < shorter && a[len(a)-1-end] == b[len(b)-1-end] {
		end++
	}
	cut := func(text []rune) string {
		if end > context {
			text = slices.Concat(text[:len(text)-end+context], []rune("..."))
		}
		if start > context {
			return "..." + string(text[start-context:])
		}
		return string(text)
	}
	return cut(a), cut(b)
}

// Describe returns a message on one line, with only its secrets hidden.
func Describe(m proto.Message) string {
	return (&describer{scope: &redact.Scope{}}).text(m.ProtoReflect())
}

func (w *describer) text(m protoreflect.Message) string {
	w.message(m)
	return w.String()
}

// wholeString writes a string without its secrets. The lines of a script are counted, and collected in w.lines.
func (w *describer) wholeString(f protoreflect.FieldDescriptor, value string) {
	text := w.scope.Text(f, value)
	if !strings.Contains(strings.TrimSpace(text), "\n") {
		w.WriteString(strconv.Quote(text))
		return
	}
	lines := textedit.Lines(value, text)
	w.lines = append(w.lines, lines...)
	fmt.Fprintf(w, "(%d lines)", len(lines))
}

// within writes a value in another scope.
func (w *describer) within(scope redact.Scope, f protoreflect.FieldDescriptor, v protoreflect.Value) {
	outer := w.scope
	w.scope = &scope
	w.value(f, v)
	w.scope = outer
}

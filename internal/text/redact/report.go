package redact

import (
	"reflect"
	"strconv"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"
)

// Report applies Prose to every string that can be reached through the exported fields of a report, so that a new field
// or output format cannot miss it. The parts that change are copied, and the argument stays as it is. Protobuf messages
// are data rather than messages for people and are left alone; see Message.
func Report[T any](report T) T { return replaceStrings(report, Prose) }

func replaceStrings[T any](report T, replace func(string) string) T {
	w := reportWalker{replace: replace, visited: map[any]reflect.Value{}}
	if redacted := w.walk(reflect.ValueOf(&report).Elem()); redacted.IsValid() {
		return redacted.Interface().(T)
	}
	return report
}

type reportWalker struct {
	replace func(string) string
	visited map[any]reflect.Value // the result for each pointer
}

// walk returns a redacted copy of v, or the zero Value if v has no secrets.
func (w reportWalker) walk(v reflect.Value) reflect.Value {
	switch v.Kind() {
	case reflect.String:
		if text := w.replace(v.String()); text != v.String() {
			return reflect.ValueOf(text).Convert(v.Type())
		}
	case reflect.Interface:
		return w.walk(v.Elem())
	case reflect.Pointer:
		return w.pointer(v)
	case reflect.Struct:
		return w.structFields(v)
	case reflect.Slice, reflect.Array:
		return w.items(v)
	case reflect.Map:
		return w.mapValues(v)
	}
	return reflect.Value{}
}

func (w reportWalker) structFields(v reflect.Value) (redacted reflect.Value) {
	for _, index := range textFields(v.Type()) {
		if field := w.walk(v.FieldByIndex(index)); field.IsValid() {
			redacted = copyOnce(redacted, v)
			redacted.FieldByIndex(index).Set(field)
		}
	}
	return redacted
}

func (w reportWalker) items(v reflect.Value) (redacted reflect.Value) {
	if !mayHoldText(v.Type().Elem()) {
		return reflect.Value{}
	}

	for i := range v.Len() {
		if item := w.walk(v.Index(i)); item.IsValid() {
			redacted = copyOnce(redacted, v)
			redacted.Index(i).Set(item)
		}
	}
	return redacted
}

func (w reportWalker) mapValues(v reflect.Value) (redacted reflect.Value) {
	for key, value := range v.Seq2() {
		if value := w.mapValue(key, value); value.IsValid() {
			redacted = copyOnce(redacted, v)
			redacted.SetMapIndex(key, value)
		}
	}
	return redacted
}

// mapValue reads a text together with its key, which may be all that shows it to be a secret.
func (w reportWalker) mapValue(key, value reflect.Value) reflect.Value {
	if key.Kind() == reflect.String && isCompoundSecret(key.String(), value.Interface()) {
		return w.under(key.String()).walk(value)
	}

	if value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	if redacted := w.walk(value); redacted.IsValid() || key.Kind() != reflect.String || value.Kind() != reflect.String {
		return redacted
	}

	prefix := key.String() + "="
	text, keepsKey := strings.CutPrefix(w.replace(prefix+value.String()), prefix)
	if !keepsKey || text == value.String() {
		return reflect.Value{}
	}
	return reflect.ValueOf(text).Convert(value.Type())
}

// under returns a walker that reads each text as the quoted value of a key, and hides all of it or nothing.
func (w reportWalker) under(key string) reportWalker {
	replace := w.replace
	w.replace = func(text string) string {
		if pair := key + "=" + strconv.Quote(text); replace(pair) != pair {
			return Placeholder
		}
		return text
	}
	return w
}

func (w reportWalker) pointer(v reflect.Value) (redacted reflect.Value) {
	if v.IsNil() || !mayHoldText(v.Type().Elem()) {
		return redacted
	}
	pointer := v.Interface()
	if _, isData := pointer.(proto.Message); isData {
		return redacted
	}
	if known, ok := w.visited[pointer]; ok {
		return known
	}
	w.visited[pointer] = redacted // ends cycles
	if target := w.walk(v.Elem()); target.IsValid() {
		redacted = reflect.New(v.Type().Elem())
		redacted.Elem().Set(target)
		w.visited[pointer] = redacted
	}
	return redacted
}

// copyOnce returns a shallow copy of v, unless made is one already.
func copyOnce(made, v reflect.Value) reflect.Value {
	if made.IsValid() {
		return made
	}
	switch v.Kind() {
	case reflect.Slice:
		made = reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(made, v)
	case reflect.Map:
		made = reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, value := range v.Seq2() {
			made.SetMapIndex(key, value)
		}
	default:
		made = reflect.New(v.Type()).Elem()
		made.Set(v)
	}
	return made
}

func mayHoldText(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.String, reflect.Interface, reflect.Pointer, reflect.Struct, reflect.Slice, reflect.Array, reflect.Map:
		return true
	}
	return false
}

var textFieldsByType sync.Map

// textFields returns the indexes of the exported fields of a struct that may hold text, including those that it gets from
// unexported embedded structs.
func textFields(t reflect.Type) (indexes [][]int) {
	if known, ok := textFieldsByType.Load(t); ok {
		return known.([][]int)
	}
	for i := range t.NumField() {
		switch field := t.Field(i); {
		case field.IsExported() && mayHoldText(field.Type):
			indexes = append(indexes, []int{i})
		case field.Anonymous && field.Type.Kind() == reflect.Struct:
			for _, inner := range textFields(field.Type) {
				indexes = append(indexes, append([]int{i}, inner...))
			}
		}
	}
	textFieldsByType.Store(t, indexes)
	return indexes
}

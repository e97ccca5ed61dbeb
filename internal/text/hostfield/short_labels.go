package hostfield

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
)

// ShortLabels has, for each assignment of an edit, the envoy.lb keys that it uses. Those need no namespace.
type ShortLabels []map[string]bool

// has reports whether a name stands for a label in some assignment. A field of the API wins over a label of the same name.
func (all ShortLabels) has(name string) bool {
	short := canonicalName(name, Group)
	isField := findPath(short, Host) != nil || findPath(short, Group) != nil || checkOtherVerbs(short) != nil
	if isField || name == "" || isUsualLabel(name) { // Parse knows the last
		return false
	}
	return all.uses(name)
}

func (all ShortLabels) uses(key string) bool {
	return slices.ContainsFunc(all, func(keys map[string]bool) bool { return keys[key] })
}

// expand spells out the name in a FIELD=VALUE if it is a short label.
func (all ShortLabels) expand(text string) (string, error) {
	name := NameOf(text)
	if !all.has(name) {
		return text, nil
	}

	full := Label{SubsetNamespace, name}.Field().Name
	if slices.ContainsFunc(all, func(keys map[string]bool) bool { return !keys[name] }) {
		return "", hint.With(fmt.Errorf("only some of the assignments use the label %q", name), "to set it in all of them, write "+full)
	}
	return full + text[len(name):], nil
}

// ExpandHost spells out the short labels in ADDRESS,KEY=VALUE,...
func (all ShortLabels) ExpandHost(text string) (_ string, err error) {
	parts := SplitAll(text)
	for i := 1; i < len(parts); i++ {
		if parts[i], err = all.expand(parts[i]); err != nil {
			return "", err
		}
	}
	return strings.Join(parts, ","), nil
}

// ParseSettings is ParseSetting for several settings with commas between them. A comma belongs to a value unless a field follows it.
func (all ShortLabels) ParseSettings(text string, owner Owner) (settings []Setting, _ error) {
	startsField := func(part, rest string) bool {
		name := NameOf(strings.TrimSpace(rest))
		if isUsualLabel(name) && all.isFreeText(part, owner) {
			return all.uses(name)
		}

		_, err := Parse(name, owner)
		isPlace := placeName().MatchString(canonicalName(name, owner)) // to be refused, instead of ending up in a label
		return err == nil || isPlace || all.has(name)
	}

	for _, part := range Split(text, startsField) {
		expanded, err := all.expand(part)
		if err != nil {
			return nil, err
		}
		setting, err := ParseSetting(expanded, owner)
		if err := cmp.Or(err, setting.CheckSingle()); err != nil {
			return nil, err
		}
		settings = append(settings, setting)
	}
	return settings, nil
}

// isFreeText reports whether the value of a setting may go on after a comma. A usual label without a prefix rarely holds a list.
func (all ShortLabels) isFreeText(setting string, owner Owner) bool {
	name := NameOf(setting)
	if isUsualLabel(name) || endOfJSON(setting) > 0 {
		return false
	}
	_, err := ParseSetting(setting+",", owner)
	return err == nil || all.has(name)
}

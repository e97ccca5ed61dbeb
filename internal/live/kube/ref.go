package kube

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/edsctl/edsctl/internal/live/source"
)

// Ref is a parsed k8s:// argument.
type Ref struct {
	Namespace string   // empty for all
	Resource  string   // such as "deployments"; empty if the argument states no kind
	Name      string   // empty for everything in the namespace
	Port      string   // a number or a name; empty to find it
	Selector  string   // a label selector
	Names     []string // the assignments or clusters to read; empty for all
	Objects   bool     // the objects themselves are wanted
}

// resourceOf returns the resource for a kind as kubectl spells it, or "".
func resourceOf(kind string) string {
	for _, names := range [][]string{
		{"pods", "pod", "po"}, {"services", "service", "svc"},
		{"deployments", "deployment", "deploy"}, {"statefulsets", "statefulset", "sts"}, {"daemonsets", "daemonset", "ds"},
	} {
		if slices.Contains(names, kind) {
			return names[0]
		}
	}
	return ""
}

// Parse parses k8s://[NAMESPACE[/[KIND/]NAME[:PORT][/CLUSTER,...]]][?PARAMETER&...].
func Parse(arg string) (Ref, error) {
	var r Ref
	path, query, _ := strings.Cut(arg, "?")
	err := r.parsePath(strings.TrimPrefix(path, string(source.Kubernetes)))
	if err == nil {
		err = r.parseQuery(query)
	}
	if err != nil {
		return Ref{}, fmt.Errorf("%s: %w", source.RedactURL(path), err)
	}
	return r, nil
}

func (r *Ref) parsePath(path string) error {
	r.Namespace, path, _ = strings.Cut(path, "/")
	name, names, hasMore := strings.Cut(path, "/")
	if resource := resourceOf(name); resource != "" && hasMore {
		r.Resource = resource
		name, names, _ = strings.Cut(names, "/")
	}
	r.Name, r.Port, _ = strings.Cut(name, ":")
	r.Names = source.SplitNames(names)
	switch {
	case r.Namespace != "" && validation.IsDNS1123Label(r.Namespace) != nil:
		return errors.New("the namespace is not a valid Kubernetes name")
	case path == "":
	case r.Namespace == "":
		return errors.New("a namespace must precede the name")
	case validation.IsDNS1123Subdomain(r.Name) != nil:
		return fmt.Errorf("%q is not a valid Kubernetes name", r.Name)
	}
	return nil
}

func (r *Ref) parseQuery(query string) error {
	// Unlike in a form, "+" and ";" have no special meaning.
	for parameter := range strings.FieldsFuncSeq(query, func(c rune) bool { return c == '&' }) {
		key, escaped, hasValue := strings.Cut(parameter, "=")
		field := map[string]*string{"selector": &r.Selector, "port": &r.Port}[key]
		value, err := url.PathUnescape(escaped)
		switch {
		case key == "objects" && hasValue:
			return errors.New("objects takes no value")
		case key == "objects":
			r.Objects = true
		case field == nil:
			return fmt.Errorf("unknown parameter %q: must be selector, port or objects", key)
		case err != nil:
			return fmt.Errorf("%s: %w", key, err)
		case strings.TrimSpace(value) == "": // an unset shell variable must not select everything
			return fmt.Errorf("%s needs a value", key)
		case *field != "":
			return fmt.Errorf("%s is given twice", key)
		default:
			*field = value
		}
	}

	if _, err := labels.Parse(r.Selector); err != nil {
		return fmt.Errorf("selector: %w", err)
	}
	switch {
	case r.Port != "" && portNumber(r.Port) == 0 && !isPortName(r.Port):
		return fmt.Errorf("port %q must be a number from 1 to 65535 or the name of a port", r.Port)
	case r.Name != "" && r.Selector != "":
		return errors.New("a name cannot be combined with a selector")
	case r.Objects && r.Name+r.Selector+r.Port != "":
		return errors.New("objects cannot be combined with a name, a selector or a port")
	}
	return nil
}

func isPortName(s string) bool {
	onlyDigits := strings.Trim(s, "0123456789") == ""
	return !onlyDigits && validation.IsDNS1123Label(s) == nil
}

// portNumber returns 0 if s is not a port number.
func portNumber(s string) int {
	n, err := strconv.ParseUint(s, 10, 16)
	if err != nil {
		return 0
	}
	return int(n)
}

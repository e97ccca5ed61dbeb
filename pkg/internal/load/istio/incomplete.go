package istio

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// This file keeps incomplete objects away from istiod, which relies on the API server to refuse them.

// incompletePart returns the type of the first filter or path modifier of a route that lacks the field with its settings.
func (o *Object) incompletePart() (at document.Node, reason string) {
	walk(o.spec(), func(f k8s.Field) {
		var parts []document.Node
		switch f.Key.Text() {
		case "filters":
			parts = k8s.Items(f.Value)
		case "urlRewrite", "requestRedirect":
			parts = append(parts, k8s.Child(f.Value, "path"))
		}
		for _, part := range parts {
			kind := k8s.Child(part, "type")
			hasSettings := func(f k8s.Field) bool {
				return strings.EqualFold(f.Key.Text(), kind.Text()) && k8s.Child(part, f.Key.Text()).IsValid()
			}
			if reason == "" && kind.Text() != "" && !slices.ContainsFunc(k8s.Fields(part), hasSettings) {
				at = kind
				reason = fmt.Sprintf("type %s needs the field %s", kind.Text(), fieldFor(kind.Text()))
			}
		}
	})
	return at, reason
}

// fieldFor returns the name of the field that belongs to a type, such as urlRewrite for URLRewrite.
func fieldFor(kind string) string {
	capitals := len(kind) - len(strings.TrimLeft(kind, "ABCDEFGHIJKLMNOPQRSTUVWXYZ"))
	if capitals > 1 && capitals < len(kind) { // the last one starts the next word
		capitals--
	}
	return strings.ToLower(kind[:capitals]) + kind[capitals:]
}

// errCrash marks a run of the companion that ended in a panic.
var errCrash = errors.New("istiod crashed")

// translateSafely leaves out each rule on which istiod crashes, and refuses it. It finds the rule by bisection.
func (c *cluster) translateSafely(ctx context.Context, req *request, o *Options) (*reply, error) {
	const maxCrashes = 5
	for crashes := 0; ; crashes++ {
		rep, err := o.Companion.translate(ctx, req, o.Env)
		if !errors.Is(err, errCrash) || crashes == maxCrashes {
			return rep, err
		}
		var others, rules, routes []requestObject
		for _, object := range req.Objects {
			switch source := object.Body.head().source; {
			case source == nil || !source.isRule():
				others = append(others, object)
			case source.hasRoutes(): // they come last, because istiod converts them only for their Gateways
				routes = append(routes, object)
			default:
				rules = append(rules, object)
			}
		}
		rules = append(rules, routes...)
		count := sort.Search(len(rules), func(n int) bool {
			trial := *req
			trial.Objects = slices.Concat(others, rules[:n])
			_, err := o.Companion.translate(ctx, &trial, o.Env)
			return errors.Is(err, errCrash)
		})
		if count == 0 || ctx.Err() != nil {
			return nil, err
		}
		culprit := rules[count-1].Body
		c.refuse(culprit.head().source, "istiod cannot translate it; a required field may be missing")
		c.remove(culprit)
		req.Objects = slices.DeleteFunc(req.Objects, func(object requestObject) bool { return object.Body == culprit })
	}
}

package istio

import (
	"context"
	"errors"
	"slices"
	"sort"
)

// errCrash marks a run of the companion that ended in a panic.
var errCrash = errors.New("istiod crashed")

// translateSafely refuses each rule on which istiod crashes, as it can for a rule that an API server would not have admitted.
// It finds the rule by bisection.
func (c *cluster) translateSafely(ctx context.Context, req *request, o *Options) (*reply, error) {
	const maxCrashes = 5
	for crashes := 0; ; crashes++ {
		rep, err := o.Companion.translate(ctx, req, o.Env)
		if !errors.Is(err, errCrash) || crashes == maxCrashes {
			return rep, err
		}

		rules, others := separateRules(req.Objects)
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

// separateRules returns the rules and the other objects. Routes come last, because istiod converts them only for their Gateways.
func separateRules(objects []requestObject) (rules, others []requestObject) {
	var routes []requestObject
	for _, object := range objects {
		switch source := object.Body.head().source; {
		case source == nil || !source.isRule():
			others = append(others, object)
		case source.hasRoutes():
			routes = append(routes, object)
		default:
			rules = append(rules, object)
		}
	}
	return append(rules, routes...), others
}

package kube

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
)

// SelectsSlices reports whether r has a meaning for EndpointSlices. There, a name without a kind is that of a Service.
func (r Ref) SelectsSlices() bool {
	namesService := r.Resource == "" || r.Resource == "services"
	asksProxy := r.Port != "" || len(r.Names) > 0
	return namesService && !asksProxy && !r.Objects
}

// EndpointSlices returns the EndpointSlices of ref as a JSON List. It adds their Services if it may read them, because the
// internalTrafficPolicy decides which endpoints a proxy gets.
func (c *Cluster) EndpointSlices(ctx context.Context, ref Ref) ([]byte, error) {
	selector := ref.Selector
	if ref.Name != "" {
		selector = "kubernetes.io/service-name=" + ref.Name
	}
	r := resource{"discovery.k8s.io/v1", "endpointslices"}
	items, err := list[object](ctx, c, r, ref.Namespace, selector)
	if err != nil {
		return nil, err
	}
	items = asListItems(items, r.groupVersion, "EndpointSlice")
	if len(items) == 0 {
		return nil, errors.New("no EndpointSlice found " + c.where(ref.Namespace))
	}
	services, err := c.query(ctx, query{"Service", "services", core, ref.Namespace, ref.Name})
	if err != nil && statusOf(err) != http.StatusForbidden && statusOf(err) != http.StatusNotFound {
		return nil, err
	}
	return json.Marshal(object{"apiVersion": "v1", "kind": "List", "items": append(items, services...)})
}

package kube

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/edsctl/edsctl/internal/live/source"
)

// where says where objects were looked for, because the usual cause of a missing one is a wrong namespace or context.
func (c *Cluster) where(namespace string) string {
	place := "in any namespace"
	if namespace != "" {
		place = fmt.Sprintf("in namespace %q", namespace)
	}
	if c.context != "" {
		place += fmt.Sprintf(" of context %q", c.context)
	}
	return place
}

// getNamed decodes the object that ref names into out.
func (c *Cluster) getNamed(ctx context.Context, r resource, ref Ref, out any) error {
	err := c.get(ctx, r, ref.Namespace, ref.Name, out)
	// A 404 without a message does not come from the API server.
	if failed, ok := errors.AsType[*statusError](err); !ok || failed.code != http.StatusNotFound || failed.message == "" {
		return err
	}
	text := fmt.Sprintf("no %s %q %s", strings.TrimSuffix(r.name, "s"), ref.Name, c.where(ref.Namespace))
	if r.name == "pods" {
		if meant := c.ownerCalled(ctx, ref); meant != "" {
			text += "; did you mean " + meant + "?"
		}
	}
	return errors.New(text)
}

// ownerCalled returns the argument for a workload or Service that has the name of a missing pod, or for the Deployment
// that would have given a pod this name. It returns "" if none can be read.
func (c *Cluster) ownerCalled(ctx context.Context, ref Ref) string {
	type owner struct {
		resource
		name string
	}
	deployments := resource{"apps/v1", "deployments"}
	owners := []owner{
		{deployments, ref.Name},
		{resource{"apps/v1", "statefulsets"}, ref.Name},
		{resource{"apps/v1", "daemonsets"}, ref.Name},
		{resource{"v1", "services"}, ref.Name},
	}
	if parts := strings.Split(ref.Name, "-"); len(parts) > 2 { // DEPLOYMENT-HASH-SUFFIX
		owners = append(owners, owner{deployments, strings.Join(parts[:len(parts)-2], "-")})
	}
	for _, o := range owners {
		if c.get(ctx, o.resource, ref.Namespace, o.name, &struct{}{}) == nil {
			kind := strings.TrimSuffix(o.resource.name, "s")
			return fmt.Sprintf("%s%s/%s/%s", source.Kubernetes, ref.Namespace, kind, o.name)
		}
	}
	return ""
}

package xds

import (
	"context"

	"github.com/edsctl/edsctl/pkg/internal/engine/applied"
)

// Admin is what a running Envoy has applied: its config dump with EDS, merged with the state of its hosts.
type Admin = applied.Admin

// AdminAssignment is one assignment as Envoy uses it.
type AdminAssignment = applied.AdminAssignment

// ReadAdmin asks a running Envoy for what it has applied. With names, only the assignments of that name (the cluster's
// service_name or name) are returned.
func ReadAdmin(ctx context.Context, d Dial, names []string) (*Admin, error) {
	get, done := d.OpenAdmin()
	defer done()
	admin, _, err := applied.Read(d.Target, func(page string) ([]byte, error) { return get(ctx, page) }, names)
	return admin, err
}

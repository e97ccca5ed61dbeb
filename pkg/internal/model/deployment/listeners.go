package deployment

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// LacksListeners reports whether the proxy gets listeners from LDS that are not in the input.
func (d *Deployment) LacksListeners() bool {
	usesLDS := d.Bootstrap != nil && d.Bootstrap.Message.GetDynamicResources().GetLdsConfig() != nil
	return usesLDS && !slices.ContainsFunc(d.listeners, func(l eds.Listener) bool { return l.File != d.Bootstrap.File })
}

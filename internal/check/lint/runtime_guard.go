package lint

import (
	"github.com/edsctl/edsctl/pkg/eds"
)

// guardOff reports whether the bootstrap's runtime turns off a feature that is on by default.
func (c *Context) guardOff(key string) bool {
	on, set := eds.RuntimeFlag(c.Bootstrap.Runtime()[key])
	return set && !on
}

// guardOn reports whether the bootstrap's runtime turns on a feature that is off by default.
func (c *Context) guardOn(key string) bool {
	on, set := eds.RuntimeFlag(c.Bootstrap.Runtime()[key])
	return set && on
}

package workspace

import (
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testcache"
)

func TestMain(m *testing.M) { testcache.RunOutsideCheckout(m) }

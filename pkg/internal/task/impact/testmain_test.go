package impact

import (
	"github.com/edsctl/edsctl/internal/testcache"
	"testing"
)

func TestMain(m *testing.M) { testcache.RunOutsideCheckout(m) }

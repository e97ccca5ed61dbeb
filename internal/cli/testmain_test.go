package cli

import (
	"flag"
	"log"
	"runtime"
	"strconv"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testcache"
)

func TestMain(m *testing.M) {
	// Many tests wait for a server, so more of them run at once than there are cores. A -parallel on the command line wins.
	if err := flag.Set("test.parallel", strconv.Itoa(3*runtime.GOMAXPROCS(0))); err != nil {
		log.Fatal(err)
	}
	testcache.RunOutsideCheckout(m)
}

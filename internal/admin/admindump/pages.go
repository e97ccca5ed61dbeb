package admindump

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
)

// Pages holds the admin pages of one Envoy. Each may be missing if the pages were saved to files.
type Pages struct {
	Dump  *Dump
	Hosts *hoststatus.Report
	Stats []byte
	// Narrowed is set if the hosts of only some clusters were requested; see Narrow.
	Narrowed bool
	// Filtered is set if the dump also lacks the other clusters, the listeners and the routes.
	Filtered bool
	// UsedOnly is set if Stats is UsedStatsPage.
	UsedOnly bool
}

// Read requests and parses the pages of a running Envoy, with statsPage unless that is empty. It returns the errors of get
// unchanged.
func Read(get func(page string) ([]byte, error), statsPage string) (*Pages, error) {
	var p Pages
	data, err := get(DumpPage)
	if err != nil {
		return nil, err
	}
	p.Dump, err = Split(data)
	if err != nil {
		return nil, fmt.Errorf("/config_dump: %w", err)
	}
	if statsPage != "" {
		p.Stats, err = get(statsPage)
		if err != nil {
			return nil, err
		}
	}
	data, err = get(ClustersPage)
	if err != nil {
		return nil, err
	}
	p.Hosts, err = Clusters(data)
	if err != nil {
		return nil, fmt.Errorf("/clusters: %w", err)
	}
	return &p, nil
}

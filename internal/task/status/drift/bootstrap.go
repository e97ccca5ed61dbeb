package drift

import (
	"encoding/json"
	"strings"

	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// bootstrap holds the settings of a proxy that affect how it subscribes and how it balances.
type bootstrap struct {
	bootstrapText   []byte
	started         string
	adsTransport    xds.Transport // empty without ADS
	cds, lds        admindump.ConfigSource
	staticListeners []string // LDS cannot replace them
	localCluster    string
	runtime         []*structpb.Struct // the static layers
	dynamicRuntime  bool               // there are also disk or RTDS layers
}

// dumpedBootstrap is the part of the bootstrap in a config dump that a comparison needs.
type dumpedBootstrap struct {
	admindump.Subscriptions
	Static  struct{ Listeners []struct{ Name string } } `json:"static_resources"`
	Manager struct {
		Local string `json:"local_cluster_name"`
	} `json:"cluster_manager"`
	Runtime struct {
		Layers []struct {
			Static *structpb.Struct `json:"static_layer"`
			Disk   *struct{}        `json:"disk_layer"`
			RTDS   *struct{}        `json:"rtds_layer"`
		}
	} `json:"layered_runtime"`
}

func (s *snapshot) readBootstrap(data []byte) error {
	var b dumpedBootstrap
	if err := json.Unmarshal(data, &b); err != nil {
		return admindump.JSONError(err)
	}

	node, err := source.ParseNode(data)
	if err != nil {
		return err
	}
	s.node = node

	if ads := b.Dynamic.ADS; ads != nil {
		s.adsTransport = xds.SotW
		if strings.Contains(ads.Type, "DELTA") {
			s.adsTransport = xds.Delta
		}
	}

	s.bootstrapText = data
	s.cds = b.Dynamic.CDS
	s.lds = b.Dynamic.LDS
	for _, l := range b.Static.Listeners {
		s.staticListeners = append(s.staticListeners, l.Name)
	}
	s.localCluster = b.Manager.Local

	for _, layer := range b.Runtime.Layers {
		s.dynamicRuntime = s.dynamicRuntime || layer.Disk != nil || layer.RTDS != nil
		if layer.Static != nil {
			s.runtime = append(s.runtime, layer.Static)
		}
	}
	return nil
}

package drift

const dropsUnconfirmed = "Envoy applies a new drop rate only once an endpoint changes too, so the rate that it shows may not be in effect; " +
	"'edsctl why' measures it"

// noteDrops names the clusters that have a drop rate, since no page shows the rate in effect.
func (s *snapshot) noteDrops() {
	for name, c := range s.clusters {
		if len(c.policy.GetDropOverloads()) > 0 && s.selects(name, c.service) {
			s.remark(dropsUnconfirmed, name)
		}
	}
}

package impact

// edit identifies one edit of the configuration, so that the reasons which it causes are shown and approved together.
// The zero value stands for no known edit.
type edit struct {
	kind editKind
	in   any    // a pointer to what was edited
	name string // tells edits of the same kind and place apart
}

type editKind int

const (
	editDestination  editKind = iota + 1 // a route sends its requests elsewhere
	editRefusalEnded                     // a route no longer refuses requests
	editAborts                           // fault filters abort another share of a listener's requests
	editAffinity                         // a cluster loses session affinity
	editHosts                            // hosts are added or removed
	editShares                           // the hosts of a cluster get other shares
	editRemoval                          // a cluster is removed or renamed
	editChart                            // the templates of a chart change
)

// hostsEdit is the edit that adds and removes the hosts of a result.
func (r *Result) hostsEdit() edit { return edit{kind: editHosts, in: r} }

// removalOf is the edit that removes a cluster from a proxy.
func (p *proxy) removalOf(cluster string) edit { return edit{kind: editRemoval, in: p, name: cluster} }

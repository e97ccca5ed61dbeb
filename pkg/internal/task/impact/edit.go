package impact

// edit identifies one edit of the configuration, so that the reasons which it causes are shown and approved together.
// The zero value stands for no known edit. The fields are private because redact would follow them into the configuration.
type edit struct {
	kind editKind
	in   any
	name string
}

type editKind int

// The kinds of edits.
const (
	editOther        editKind = iota // only its name is known
	editDestination                  // a route sends its requests elsewhere
	editRefusalEnded                 // a route no longer refuses requests
	editAborts                       // fault filters abort another share of a listener's requests
	editAffinity                     // a cluster loses session affinity
	editHosts                        // hosts are added or removed
	editShares                       // the hosts of a cluster get other shares
	editRemoval                      // a cluster is removed or renamed
	editChart                        // the templates of a chart change
)

// newEdit returns an edit. in points to what was edited, and name tells apart the edits of one kind there. Either may be empty.
func newEdit(kind editKind, in any, name string) edit { return edit{kind: kind, in: in, name: name} }

// Kind says what the edit does.
func (e edit) Kind() editKind { return e.kind }

// Name returns the name that the edit was given, such as that of a removed cluster.
func (e edit) Name() string { return e.name }

// hostsEdit is the edit that adds and removes the hosts of a result.
func (r *Result) hostsEdit() edit { return newEdit(editHosts, r, "") }

// removalOf is the edit that removes a cluster from a proxy.
func (p *proxy) removalOf(cluster string) edit { return newEdit(editRemoval, p, cluster) }

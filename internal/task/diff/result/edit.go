package result

// Edit identifies one edit of the configuration, so that the reasons which it causes are shown and approved together.
// The zero value stands for no known edit. The fields are private because redact would follow them into the configuration.
type Edit struct {
	kind EditKind
	in   any
	name string
}

// EditKind says what an edit does.
type EditKind int

// The kinds of edits.
const (
	EditOther        EditKind = iota // only its name is known
	EditDestination                  // a route sends its requests elsewhere
	EditRefusalEnded                 // a route no longer refuses requests
	EditAborts                       // fault filters abort another share of a listener's requests
	EditAffinity                     // a cluster loses session affinity
	EditHosts                        // hosts are added or removed
	EditShares                       // the hosts of a cluster get other shares
	EditRemoval                      // a cluster is removed or renamed
	EditChart                        // the templates of a chart change
)

// NewEdit returns an edit. in points to what was edited, and name tells apart the edits of one kind there. Either may be empty.
func NewEdit(kind EditKind, in any, name string) Edit { return Edit{kind: kind, in: in, name: name} }

// Kind says what the edit does.
func (e Edit) Kind() EditKind { return e.kind }

// Name returns the name that the edit was given, such as that of a removed cluster.
func (e Edit) Name() string { return e.name }

// HostsEdit is the edit that adds and removes the hosts of a result.
func (r *Result) HostsEdit() Edit { return NewEdit(EditHosts, r, "") }

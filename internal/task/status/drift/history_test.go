package drift

import "testing"

// The source is a valid assignment, and the proxy has counted a rejection of an assignment.
func TestWhichDifferencesFollowARejectedAssignment(t *testing.T) {
	t.Parallel()
	for change, wantRecovered := range map[Change]bool{
		{Kind: Changed, Field: settingPrefix + "lb_policy"}: true, // CDS delivers it
		{Kind: Missing, Address: "192.0.2.1:80"}:            false,
	} {
		s := newSnapshot("a", nil)
		s.current["web"] = true
		s.expected["web"] = &endpointSet{}
		s.found.add(CodeRejected, clusterNamed("web"))
		s.found.add(CodeDiffers, clusterNamed("web")).Changes = []Change{change}
		s.dropPastRejections()
		if got := s.notes[recovered] != nil; got != wantRecovered {
			t.Errorf("%+v: got the notes %s", change, notesOf(s))
		}
	}
}

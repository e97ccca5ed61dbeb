package drift

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/pkg/diag"
)

// offer is what a comparison has learned about the source of a proxy's resources.
type offer struct {
	isServer, isIstiod bool
	askedAs            string // the node id that the server got
	lacksCDS           bool
	served             *source.Snapshot // see ControlPlane.KeepServed
	assignmentVersions map[string]string
	// versions has an entry for each subject that a server has sent. That of a cluster is the version of its assignment.
	versions  map[subject]string
	files     map[subject]string                // the file that defines each subject
	absent    map[subject]*delivery.Explanation // why a server has not sent a subject
	refused   map[subject]*delivery.Explanation // why a server ends the stream of a subject
	withdrawn map[subject]*delivery.Explanation // for the clusters whose assignment a server no longer has
	bootstrap map[subject]string                // the bootstrap file that each static subject was compared with
	invalid   map[string]string                 // by cluster, why the proxy would reject the assignment
	harm      map[string][]string               // see harmByFile
	// unanswered says why the comparison failed, if the server was reached.
	unanswered         *delivery.Explanation
	unansweredClusters []string              // those that the proxy has endpoints for, and the server sent none
	noListeners        *delivery.Explanation // set if a server has answered with none
	// fault keeps every update from the proxy, such as a response that is too large.
	fault *delivery.Explanation
}

func newOffer() offer {
	return offer{
		versions: map[subject]string{}, files: map[subject]string{}, absent: map[subject]*delivery.Explanation{},
		invalid: map[string]string{}, refused: map[subject]*delivery.Explanation{}, assignmentVersions: map[string]string{},
		withdrawn: map[subject]*delivery.Explanation{}, bootstrap: map[subject]string{},
	}
}

// explain adds to a reason what the source shows about it.
func (s *snapshot) explain(r *Reason) {
	of := subject{r.Kind, r.Subject}
	switch r.Code {
	case CodeDiffers:
		s.explainChanges(of, r)
	case CodeNoListeners:
		r.Explanation = s.offer.noListeners
	case CodeNotReceived, CodeWarming:
		if s.client == diag.GRPC { // CSDS says only that the resource is missing
			r.Explanation = cmp.Or(s.explainAbsence(of, r.Code), r.Explanation)
		}
		r.Explanation = cmp.Or(s.offer.fault, r.Explanation, s.explainAbsence(of, r.Code))
	case CodeRejected:
		r.File = s.offer.files[of]
		r.Explanation = s.explainRejection(of, r)
	case CodeDisconnected, CodeConnectionPending:
		r.Explanation = cmp.Or(r.Explanation, s.offer.fault, s.offer.refused[of])
	case CodeAlternates:
		r.Explanation = delivery.ReplicasDisagree()
	case CodeComparisonFailed:
		r.Explanation = s.offer.unanswered
	}
}

// explainChanges adds the file, the versions and the explanation of a difference to its reason.
func (s *snapshot) explainChanges(of subject, r *Reason) {
	file, needsRestart := s.fileOf(r)
	r.File = file
	if needsRestart {
		r.Explanation = s.withCaution(delivery.NeedsRestart(), file)
		return
	}

	through := s.subscriptionOf(of, r.Changes)
	if s.offer.isServer {
		r.HeldVersion = s.versions[through]
		r.SourceVersion = s.offer.versions[through]
	}
	r.Explanation = s.explainDifference(of, through, r)
}

// fileOf returns the file, if any, that has the changes of a difference.
func (s *snapshot) fileOf(r *Reason) (file string, needsRestart bool) {
	of := subject{r.Kind, r.Subject}
	through := s.subscriptionOf(of, r.Changes)
	if file := s.offer.bootstrap[of]; file != "" && through != of { // endpoints from EDS need no restart
		return file, true
	}
	return cmp.Or(s.offer.files[through], s.offer.files[of]), false
}

// subscriptionOf returns the subject whose version covers some changes. For a cluster, that is CDS for all but the endpoints from EDS.
func (s *holdings) subscriptionOf(of subject, changes []Change) subject {
	if of.kind == admindump.OfListener && s.client == diag.Envoy {
		return allLDS
	}
	if of.kind != admindump.OfCluster {
		return of
	}

	c := s.clusters[of.name]
	if c == nil || c.kind == kindOther || slices.ContainsFunc(changes, Change.isOfCluster) {
		return allCDS
	}
	return of
}

// explainDifference returns nil if there is no source, or another reason about the subject says why it differs.
func (s *snapshot) explainDifference(of, through subject, r *Reason) *delivery.Explanation {
	rejectsByName := through == allLDS || s.client == diag.GRPC
	switch {
	case !s.offer.isServer && r.File == "":
		return nil
	case s.offer.withdrawn[through] != nil:
		return s.offer.withdrawn[through]
	case s.found.has(through, CodeRejected, CodeFileUnparsable, CodeNotReceived):
		r.Follows = through.exported()
		return nil
	case s.found.has(of, CodeNotReceived, CodeWarming), rejectsByName && s.found.has(of, CodeRejected):
		r.Follows = of.exported()
		return nil
	case s.offer.fault != nil:
		return s.offer.fault
	case of.kind != admindump.OfCluster && s.offer.absent[of] != nil:
		return s.offer.absent[of]
	case s.isCutOff(through) && s.watchedFile(through) == "":
		return delivery.Disconnected()
	}
	why := s.explainMissedUpdate(through, r)
	if s.rejectedOther[through] {
		why.Message += "; it has also rejected an update since it started, and its log says which"
	}
	return why
}

// explainMissedUpdate is for a difference of a proxy that shows no fault of its own.
func (s *snapshot) explainMissedUpdate(through subject, r *Reason) *delivery.Explanation {
	isExtra := func(c Change) bool { return c.Kind == ExtraCluster || c.Kind == ExtraListener }
	polls := s.link.Polls
	warming := slices.DeleteFunc(slices.Sorted(maps.Keys(s.warming)), func(name string) bool { return !s.found.has(clusterNamed(name), CodeWarming) })
	sameVersion := r.HeldVersion != "" && r.HeldVersion == r.SourceVersion

	switch {
	case !s.offer.isServer:
		return s.withCaution(delivery.NotDeployed(s.watchedFile(through)), r.File)
	case s.watchedFile(through) != "":
		return delivery.ReadsFile(s.watchedFile(through))
	case polls != nil && polls.TimedOut > 0:
		return delivery.PollsTimeOut(polls.TimedOut, polls.Timeout)
	case polls != nil && !s.sawPoll && !sameVersion:
		return delivery.NotPolled(polls.Delay)
	case through == allCDS && len(warming) > 0:
		return delivery.ClustersPaused(warming[0])
	case s.isDelta && slices.ContainsFunc(r.Changes, isExtra):
		return delivery.RemovalNotSent()
	case sameVersion && !s.offer.isIstiod:
		return delivery.VersionReused(r.HeldVersion)
	case polls != nil:
		return delivery.PollsMissIt()
	}

	if missing := s.unservedAssignments(); len(missing) > 0 && through.kind == admindump.OfCluster && !s.isDelta {
		return delivery.WithheldForMissing(missing)
	}
	return delivery.NoPush(r.HeldVersion, r.SourceVersion, s.link.HasKeepalive)
}

// unservedAssignments returns the assignments that the proxy asks the server for, and that the server lacks, sorted.
func (s *snapshot) unservedAssignments() (names []string) {
	for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(s.clusters)), maps.Keys(s.warming)) {
		c := s.config(name)
		_, isSent := s.offer.versions[clusterNamed(name)]
		if c.kind != kindEDS || isSent {
			continue
		}

		wouldBeServed := s.hasAllClusters && !s.isStatic(name) && s.selects(name, c.service)
		isRemoved := wouldBeServed && s.served[name] == nil
		if isRemoved || s.offer.absent[clusterNamed(name)] != nil {
			names = append(names, c.service)
		}
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// explainAbsence is for a resource that the proxy waits for, or has stopped waiting for.
func (s *snapshot) explainAbsence(of subject, code Code) *delivery.Explanation {
	version, isSent := s.offer.versions[of]
	switch {
	case s.isCutOff(of), s.watchedFile(of) != "":
		return nil
	case s.offer.absent[of] != nil:
		return s.offer.absent[of]
	case code == CodeWarming && (of.kind != admindump.OfCluster || !s.neverAssigned[of.name]): // it waits for something else
		return nil
	case isSent && s.link.Polls != nil && s.link.Polls.TimedOut > 0:
		return delivery.PollsTimeOut(s.link.Polls.TimedOut, s.link.Polls.Timeout)
	case isSent && s.link.Polls != nil:
		return delivery.PollsMissIt()
	case isSent && s.lostStreams[of] > 0:
		return delivery.StreamsBroken(version, s.lostStreams[of])
	case isSent:
		return delivery.RequestIgnored(version)
	}
	return cmp.Or(s.offer.absent[wholeProxy], s.offer.refused[wholeProxy])
}

func (s *snapshot) explainRejection(of subject, r *Reason) *delivery.Explanation {
	if invalid := s.invalidSibling(of); invalid != "" && r.Detail == "" {
		return delivery.ResponseRejected(invalid, s.offer.invalid[invalid])
	}
	return r.Explanation
}

// invalidSibling returns a cluster whose invalid assignment comes in the same responses as that of a subject, or "".
func (s *snapshot) invalidSibling(of subject) string {
	isRemote := func(name string) bool { return s.config(name) != nil && s.config(name).kind != kindFileEDS }
	if of.kind != admindump.OfCluster || !isRemote(of.name) {
		return ""
	}
	for _, name := range slices.Sorted(maps.Keys(s.offer.invalid)) {
		if name != of.name && isRemote(name) && s.found.has(clusterNamed(name), CodeRejected) {
			return name
		}
	}
	return ""
}

// isCutOff reports whether the subscription of a subject has no stream.
func (s *findings) isCutOff(of subject) bool {
	return s.found.has(wholeProxy, CodeDisconnected, CodeConnectionPending) || s.found.has(of, CodeDisconnected, CodeConnectionPending)
}

// watchedFile returns the file from which the proxy reads a subject, or "".
func (s *holdings) watchedFile(of subject) string {
	switch c := s.config(of.name); {
	case of == allCDS:
		return s.cds.FilePath()
	case of == allLDS:
		return s.lds.FilePath()
	case of.kind == admindump.OfRoutes:
		return s.routeFiles[of.name]
	case of.kind == admindump.OfCluster && c != nil && c.definition != nil:
		return edsFile(c.definition.Message)
	}
	return ""
}

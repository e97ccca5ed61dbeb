package eds

import (
	"errors"
	"slices"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Shapes that list the hosts of a running Envoy. Their assignments are reconstructed, so they have no Node and cannot be edited.
const (
	// ShapeHostStatus is Envoy's /clusters, or istioctl's endpoints as JSON or YAML.
	ShapeHostStatus Shape = "host-status"
	// ShapeHostHealth is a list without weights, localities or priorities, such as istioctl's table.
	ShapeHostHealth Shape = "host-health"
)

// ListsHosts reports whether s is ShapeHostStatus or ShapeHostHealth.
func (s Shape) ListsHosts() bool { return s == ShapeHostStatus || s == ShapeHostHealth }

// plainText is the format of /clusters and of istioctl's table.
const plainText Format = "text"

// readHostText reads the text form of /clusters or istioctl's table. It returns false if the input is neither.
func (r *reader) readHostText() bool {
	if r.opts.Format != AutoFormat || r.opts.Shape != "" || !hoststatus.IsText(r.src[:min(len(r.src), sniffLen)]) {
		return false
	}
	r.file.Format = plainText
	report, err := hoststatus.Parse(r.src)
	if err != nil {
		p := diag.Problem{Rule: "syntax", Message: err.Error()}
		if syntax, ok := errors.AsType[*hoststatus.SyntaxError](err); ok {
			p.Message, p.Span.Start = syntax.Err.Error(), diag.Position{Line: syntax.Line, Column: 1}
		}
		r.unreadableHosts(p)
		return true
	}
	shape := ShapeHostStatus
	if report.HealthOnly {
		shape = ShapeHostHealth
	}
	for _, status := range report.GetClusterStatuses() {
		r.addHosts(status, shape)
	}
	return true
}

func isHostStatus(n document.Node) bool {
	return slices.ContainsFunc(envoyjson.Items(envoyjson.Child(n, "cluster_statuses")), isClusterStatus) || isClusterStatus(n)
}

func isClusterStatus(n document.Node) bool {
	switch {
	case !envoyjson.Has(n, "name"):
		return false
	case envoyjson.Has(n, "added_via_api"):
		return true
	case envoyjson.Has(n, "observability_name") && envoyjson.Has(n, "circuit_breakers"):
		return true
	}

	firstHost := envoyjson.Child(n, "host_statuses").Target().First()
	return envoyjson.Has(firstHost, "health_status")
}

// hostStatus reads an admin Clusters message, or one ClusterStatus of it.
func (r *reader) hostStatus(n document.Node) {
	statuses := []document.Node{n}
	if envoyjson.Has(n, "cluster_statuses") || !envoyjson.Has(n, "name") { // without clusters, the page is {}
		statuses = envoyjson.Items(envoyjson.Child(n, "cluster_statuses"))
	}
	for _, node := range statuses {
		status := &adminv3.ClusterStatus{}
		d := r.newDecoder(decode.Location{})
		d.Decode(node, status)
		// Unknown fields come from a newer Envoy, but an unknown health status would be read as healthy.
		if i := slices.IndexFunc(d.Problems, func(p diag.Problem) bool { return decode.IsFatal(p.Rule) || p.Rule == "enum-name-unknown" }); i >= 0 {
			r.unreadableHosts(diag.Problem{Rule: "value-type", Span: d.Problems[i].Span, Message: d.Problems[i].Message})
			continue
		}
		r.addHosts(status, ShapeHostStatus)
	}
}

func (r *reader) addHosts(status *adminv3.ClusterStatus, shape Shape) {
	res := r.newResource(shape)
	res.Assignment = hoststatus.Assignment(status, hoststatus.EffectiveHealth)
	res.Name, res.Original, res.Hosts = res.Assignment.GetClusterName(), res.Assignment, status.GetHostStatuses()
	res.status = status
	r.add(res)
}

func (r *reader) unreadableHosts(p diag.Problem) {
	res := r.newResource(ShapeHostStatus)
	res.Absent, res.Unreadable, res.Problems = true, true, []diag.Problem{p}
	r.add(res)
}

package istio

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// The ids of this package's rules in internal/check/lint/rules.tsv.
const (
	ruleDistributeTargetEmpty  = "istio-distribute-target-empty"
	ruleGatewayCondition       = "istio-gateway-condition"
	ruleHostUnknown            = "istio-host-unknown"
	ruleLocalityWithoutOutlier = "istio-locality-without-outlier-detection"
	ruleObjectInvalid          = "istio-object-invalid"
	rulePortDropsOutlier       = "istio-port-drops-outlier-detection"
	rulePortNotExposed         = "istio-port-not-exposed"
	ruleRouteShadowed          = "route-shadowed"
	ruleNotVisible             = "istio-rule-not-visible"
	ruleSelectorUnmatched      = "istio-selector-unmatched"
	ruleShadowed               = "istio-rule-shadowed"
	ruleSubsetEmpty            = "istio-subset-empty"
	ruleSubsetUndefined        = "istio-subset-undefined"
)

// Problem is a place in an object that does not do what it says.
type Problem struct {
	Rule     string
	Severity diag.Severity
	File     string
	Span     diag.Span // unknown for a live object
	Object   string    // such as "DestinationRule shop/cart"; empty for a syntax error
	Path     diag.Path // of the field in the object
	Message  string
	Hint     string

	source   *Object
	manifest *Manifest // of a syntax error
	cluster  string    // whose requests it affects, if there is only one
	detaches bool      // it says that a parent does not accept a route
}

// problem returns a problem at a node of the object.
func (o *Object) problem(rule string, severity diag.Severity, at document.Node, format string, args ...any) Problem {
	p := Problem{Rule: rule, Severity: severity, File: o.manifest.File, Object: o.String(), Path: k8s.PathTo(o.Node, at), Message: fmt.Sprintf(format, args...)}
	p.source = o
	switch {
	case !o.manifest.Live:
		p.Span = at.Span()
		if !at.IsValid() {
			p.Span = o.Node.First().Span()
		}
	case rule != ruleObjectInvalid: // that message already names the object
		p.Message = o.String() + ": " + p.Message
	}
	return p
}

func (p Problem) about(d destination) Problem {
	p.cluster = d.name()
	return p
}

func (p Problem) withHint(format string, args ...any) Problem {
	p.Hint = fmt.Sprintf(format, args...)
	return p
}

// Finding returns the problem as validate reports it.
func (p Problem) Finding() diag.Finding {
	id := sha256.Sum256([]byte(strings.Join([]string{p.File, p.Object, p.Rule, p.Path.String()}, "\x00")))
	return diag.Finding{
		Rule: p.Rule, Severity: p.Severity, File: p.File, Span: p.Span, ResourceIndex: -1, Resource: p.Object, Path: p.Path,
		Message: p.Message, Hint: p.Hint, Fingerprint: hex.EncodeToString(id[:16]),
	}
}

// InvalidError returns the problems as errors, for the commands that do not report findings.
func InvalidError(problems []Problem) error {
	var errs []error
	for _, p := range problems {
		place := p.File
		if p.Span.IsKnown() {
			place += ":" + p.Span.Start.String()
		}
		errs = append(errs, fmt.Errorf("%s: %s", place, p.Message))
	}
	return errors.Join(errs...)
}

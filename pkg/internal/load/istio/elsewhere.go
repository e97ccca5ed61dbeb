package istio

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
)

// This file decides whether a Service that the input lacks is a mistake. That takes evidence: either the input has a Service
// that was probably meant, or it has others of the namespace and no sign that anything else creates Services there.

// operatorGroups are the API groups of common operators that name Services after a custom resource. Other custom resources, such
// as a Certificate or a ServiceMonitor, often have the name of a Service too, but are no sign that it exists.
var operatorGroups = []string{
	"acid.zalan.do", "clickhouse.altinity.com", "database.arangodb.com", "dragonflydb.io", "flagger.app",
	"grafana.integreatly.org", "jaegertracing.io", "k8s.elastic.co", "k8s.keycloak.org", "k8s.mariadb.com", "kafka.strimzi.io",
	"mongodbcommunity.mongodb.com", "opentelemetry.io", "percona.com", "postgres-operator.crunchydata.com",
	"postgresql.cnpg.io", "rabbitmq.com", "redis.opstreelabs.in", "serving.knative.dev", "serving.kserve.io",
}

// hasOperator reports whether an operator may create Services for an object.
func (o *Object) hasOperator() bool {
	return slices.ContainsFunc(operatorGroups, func(group string) bool { return strings.HasSuffix("."+o.Group, "."+group) })
}

// definedElsewhere returns why a Service that the input lacks may well exist, or "" if its name looks like a mistake.
func (c *cluster) definedElsewhere(host string) string {
	short, isLocal := strings.CutSuffix(host, serviceSuffix)
	if !isLocal {
		return ""
	}
	name, namespace, _ := strings.Cut(short, ".")
	var neighbours []string
	var isLive, isInOtherNamespace bool
	for _, s := range all[*service](c) {
		isInOtherNamespace = isInOtherNamespace || s.Metadata.Name == name
		if s.source != nil && s.Metadata.Namespace == namespace {
			neighbours = append(neighbours, s.Metadata.Name)
			isLive = isLive || s.source.manifest.Live
		}
	}
	_, isMisspelled := diag.Nearest(name, neighbours)
	hasOwnRelease := slices.ContainsFunc(c.releases, func(r Release) bool { return r.Name == name && r.Namespace == namespace })
	if (isMisspelled || isInOtherNamespace) && !hasOwnRelease {
		return ""
	}
	if creator := c.creatorOf(name, namespace); creator != "" {
		return creator + " may create it"
	}
	hasWorkload := slices.ContainsFunc(all[*workload](c), func(w *workload) bool {
		return w.Metadata.Name == name && w.Metadata.Namespace == namespace
	})
	switch {
	case isLive, hasWorkload:
	case len(neighbours) == 0:
		return "the input has no Services of namespace " + namespace
	case namespace == c.rootNamespace() || namespace == "kube-system":
		return fmt.Sprintf("the cluster's add-ons have further Services in namespace %s", namespace)
	}
	return ""
}

// creatorOf names something in the input that may create a Service, or returns "".
func (c *cluster) creatorOf(name, namespace string) string {
	for _, o := range c.operated {
		if cmp.Or(o.Namespace, namespace) == namespace && strings.HasPrefix(name+"-", o.Name+"-") {
			return fmt.Sprintf("the operator of %s", o)
		}
	}
	if slices.ContainsFunc(c.releases, func(r Release) bool { return r.Namespace == namespace }) {
		return "a Helm chart in namespace " + namespace
	}
	for _, r := range c.releases {
		if r.Namespace == "" && r.isNamedIn(name) {
			return "the Helm chart that goes with " + r.File
		}
	}
	if c.serviceTemplate != "" {
		return "a template such as " + c.serviceTemplate
	}
	return ""
}

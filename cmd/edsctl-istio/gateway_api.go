package main

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"istio.io/istio/pilot/pkg/model"
	"istio.io/istio/pilot/pkg/status"
	"istio.io/istio/pkg/config"
	"istio.io/istio/pkg/config/schema/collections"
	"istio.io/istio/pkg/test"

	"github.com/edsctl/edsctl/cmd/edsctl-istio/internal/istiod"
)

const gatewayAPIGroup = "gateway.networking.k8s.io"

// claim gives an object to this istiod's revision, which has no name. istiod writes no status for an object whose own label, or
// else that of its Namespace, names another revision.
func claim(o metav1.Object) {
	labels := map[string]string{}
	maps.Copy(labels, o.GetLabels())
	labels["istio.io/rev"] = ""
	o.SetLabels(labels)
}

// addCertificate fills a Secret or ConfigMap, because istiod drops a listener whose certificate it cannot parse.
func addCertificate(o runtime.Object) error {
	switch o := o.(type) {
	case *corev1.Secret:
		certificate, key, err := newCertificate()
		o.Data = map[string][]byte{"tls.crt": certificate, "tls.key": key, "ca.crt": certificate}
		return err
	case *corev1.ConfigMap:
		certificate, _, err := newCertificate()
		o.Data = map[string]string{"ca.crt": string(certificate)}
		return err
	}
	return nil
}

// newCertificate returns a self-signed certificate and its key in PEM.
func newCertificate() (certificate, key []byte, err error) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true}
	certificate, err = x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		return nil, nil, err
	}
	key, err = x509.MarshalPKCS8PrivateKey(private)
	certificate = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
	return certificate, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), err
}

// statusStore receives the statuses that istiod would write to the API server.
type statusStore struct {
	model.ConfigStore
	written sync.Map // by statusKey
}

type statusKey struct{ kind, namespace, name string }

func (*statusStore) Get(kind config.GroupVersionKind, name, namespace string) *config.Config {
	schema, ok := collections.All.FindByGroupVersionKind(kind)
	if !ok {
		return nil
	}
	empty, err := schema.Status()
	if err != nil {
		return nil
	}
	return &config.Config{Meta: config.Meta{GroupVersionKind: kind, Name: name, Namespace: namespace}, Status: empty}
}

func (s *statusStore) UpdateStatus(c config.Config) (string, error) {
	s.written.Store(statusKey{c.GroupVersionKind.Kind, c.Namespace, c.Name}, c.Status)
	return "", nil
}

// readConditions returns istiod's complaints about the Gateway API objects.
func readConditions(t test.Failer, server *istiod.Server, objects []object) ([]condition, error) {
	isGatewayAPI := func(o object) bool { return strings.HasPrefix(o.APIVersion, gatewayAPIGroup+"/") }
	if !slices.ContainsFunc(objects, isGatewayAPI) {
		return nil, nil
	}
	store := &statusStore{}
	manager := status.NewManager(store)
	manager.Start(test.NewStop(t))
	server.Gateways.SetStatusWrite(true, manager)
	server.Settle()
	var found []condition
	for i, o := range objects {
		var meta metav1.PartialObjectMetadata
		if !isGatewayAPI(o) || json.Unmarshal(o.Body, &meta) != nil {
			continue
		}
		written, _ := store.written.Load(statusKey{o.Kind, meta.Namespace, meta.Name})
		own, err := complaints(i, written)
		if err != nil {
			return nil, err
		}
		found = append(found, own...)
	}
	return found, nil
}

// complaints returns the conditions in the status of a Gateway, ListenerSet or route that report a problem.
func complaints(index int, written any) ([]condition, error) {
	type part struct {
		Name       string
		ParentRef  struct{ Name string }
		Conditions []metav1.Condition
	}
	var parsed struct {
		Conditions         []metav1.Condition
		Listeners, Parents []part
	}
	data, err := json.Marshal(written)
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(data, &parsed); err != nil {
		return nil, err
	}

	var found []condition
	for _, p := range slices.Concat([]part{{Conditions: parsed.Conditions}}, parsed.Listeners, parsed.Parents) {
		for _, c := range p.Conditions {
			if isComplaint(c) {
				found = append(found, condition{index, p.ParentRef.Name, p.Name, c.Type, c.Reason, c.Message})
			}
		}
	}
	return found, nil
}

func isComplaint(c metav1.Condition) bool {
	switch c.Type {
	case "Accepted", "ResolvedRefs":
		return c.Status == metav1.ConditionFalse
	case "Conflicted":
		return c.Status == metav1.ConditionTrue
	default: // Programmed, for example, waits for an address
		return false
	}
}

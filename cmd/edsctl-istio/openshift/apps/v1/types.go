// Package v1 declares the kind that Istio's injector registers when it is loaded.
package v1

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupVersion is the API version of DeploymentConfig.
var GroupVersion = schema.GroupVersion{Group: "apps.openshift.io", Version: "v1"}

// DeploymentConfig is registered, but never decoded.
type DeploymentConfig struct{ runtime.Unknown }

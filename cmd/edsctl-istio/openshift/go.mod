// A replacement for OpenShift's API. Istio's service registry imports its sidecar injector, which refers to the few names
// declared here. edsctl-istio injects nothing, so it does not need the real module.
module github.com/openshift/api

go 1.26.0

require k8s.io/apimachinery v0.36.3

package kube_test

import "testing"

func TestWhyNamesThePod(t *testing.T) {
	c := newShop(t)
	c.run("why --observe 0 k8s://shop/web-1", 0, "kubectl logs -n shop web-1 -c istio-proxy >access.log", "!POD")
	c.run("why --observe 0 k8s://shop/db:81", 0, "kubectl logs -n shop db --all-containers >access.log")
	c.run("why --observe 0 k8s://shop/web-1 --kubeconfig "+c.kubeconfig, 0, "-c istio-proxy --kubeconfig ")
}

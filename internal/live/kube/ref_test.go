package kube

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var validRefs = map[string]Ref{
	"k8s://":                               {},
	"k8s://shop/":                          {Namespace: "shop"},
	"k8s://?objects":                       {Objects: true},
	"k8s://shop/web-0":                     {Namespace: "shop", Name: "web-0"},
	"k8s://shop/service":                   {Namespace: "shop", Name: "service"},
	"k8s://shop/web-0:15000/a/b/http,c":    {Namespace: "shop", Name: "web-0", Port: "15000", Names: []string{"a/b/http", "c"}},
	"k8s://shop/deploy/web?port=admin":     {Namespace: "shop", Resource: "deployments", Name: "web", Port: "admin"},
	"k8s://shop/svc/istiod:grpc-xds":       {Namespace: "shop", Resource: "services", Name: "istiod", Port: "grpc-xds"},
	"k8s://shop?selector=a/b=c,d!=e":       {Namespace: "shop", Selector: "a/b=c,d!=e"},
	"k8s://?selector=v%20in (1,2)&port=80": {Selector: "v in (1,2)", Port: "80"},
}

var invalidRefs = map[string]string{
	"k8s://Shop":                    "k8s://Shop: the namespace is not a valid Kubernetes name",
	"k8s://me:secret@shop":          "k8s://***@shop: the namespace",
	"k8s:///web":                    "a namespace must precede",
	"k8s://shop/..":                 `".." is not a valid Kubernetes name`,
	"k8s://shop/deployment/":        `"" is not a valid Kubernetes name`,
	"k8s://shop/web:65536":          `port "65536" must be`,
	"k8s://shop/web:0":              `port "0" must be`,
	"k8s://shop/web:1?port=2":       "port is given twice",
	"k8s://shop?selector=":          "selector needs a value",
	"k8s://shop?selector=%zz":       "invalid URL escape",
	"k8s://shop?selector=a in b":    "selector: ",
	"k8s://shop?token=secret":       `k8s://shop: unknown parameter "token"`,
	"k8s://shop/web?selector=a=b":   "cannot be combined with a selector",
	"k8s://shop?objects=false":      "objects takes no value",
	"k8s://shop?objects&selector=a": "objects cannot be combined",
}

func TestParse(t *testing.T) {
	t.Parallel()
	for arg, want := range validRefs {
		got, err := Parse(arg)
		if diff := cmp.Diff(want, got); diff != "" || err != nil {
			t.Errorf("%s: %v (-want +got):\n%s", arg, err, diff)
		}
	}
	for arg, want := range invalidRefs {
		if _, err := Parse(arg); !strings.Contains(fmt.Sprint(err), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: got the error %v, want one with %q and no secret", arg, err, want)
		}
	}
}

// FuzzParse checks that no argument can name another path on the API server.
func FuzzParse(f *testing.F) {
	for arg := range validRefs {
		f.Add(arg)
	}
	for arg := range invalidRefs {
		f.Add(arg)
	}
	f.Fuzz(func(t *testing.T, arg string) {
		r, _ := Parse(arg)
		if strings.ContainsAny(r.Namespace+r.Name, "/?%") || strings.HasPrefix(r.Name, ".") || strings.Contains(r.Namespace, ".") {
			t.Errorf("%q yields %+v", arg, r)
		}
	})
}

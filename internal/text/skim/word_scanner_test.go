package skim

import "testing"

func TestWordScanner(t *testing.T) {
	t.Parallel()
	s := NewWordScanner("cluster_name", "hosts: url:", "@type", "resources:[", "weighted_priority_health")
	for text, want := range map[string]bool{
		"":                          false,
		`{"clusterName" : "a"}`:     true,
		"cluster: name":             false,
		"hosts:\n- url: a":          true,
		"url: a\nhosts: []":         true,
		"hosts: a":                  false,
		"the hosts have a url: a":   false,
		"cluster name":              false,
		"two hosts, one url: a":     false,
		"ghosts: a\nurl: b":         false,
		`"a\ncluster_name: b"`:      true,
		"{hosts, url}":              true,
		"type: a":                   false,
		`'@type': a`:                true,
		"resources: &none []":       true,
		"resources: {limits: none}": false,
		"weightedPriorityHealth":    true,
		"health":                    false,
	} {
		if got := s.Match([]byte(text)); got != want {
			t.Errorf("%q: got %t, want %t", text, got, want)
		}
	}
}

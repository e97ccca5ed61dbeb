package skim

import "github.com/edsctl/edsctl/internal/base/lazy"

var envoyKey = lazy.Regexp(`\b((static|dynamic)_?[rR]esources|load_?[aA]ssignment|lb_?[eE]ndpoints|eds_cluster_config|filter_?[cC]hains|virtual_hosts)\\?["']?:|type\.googleapis\.com/envoy\.`)

// MentionsEnvoy reports whether a text has a key or a type of Envoy's configuration.
func MentionsEnvoy(text []byte) bool { return envoyKey().Match(text) }

package rewrite

import (
	"path"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
)

// reloadWarnings says if Envoy misses a change to an assignment in a ConfigMap. By default it waits for a move onto the file's
// own name, whereas Kubernetes replaces a link beside the file.
func (j *judgement) reloadWarnings() diag.Notes {
	r := j.now
	if j.changes.Same() || !r.Embedded || r.Cluster == nil || r.Source.InLoadAssignment() {
		return nil
	}

	config := r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()
	file, source := envoyapi.SourceFile(config), config.GetPathConfigSource()
	if file == "" || source.GetWatchedDirectory() != nil || source.GetPollInterval() != nil {
		return nil
	}

	const text = "a running Envoy does not reload a mounted ConfigMap or Secret; restart the pods, and to avoid that next time, give cluster %q " +
		"a path_config_source with watched_directory: {path: %s}"
	return diag.Notes{diag.Notef("mount-not-reloaded", text, r.Cluster.Message.GetName(), path.Dir(file))}
}

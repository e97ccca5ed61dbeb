package connect

import (
	"cmp"
	"sync"

	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/kube"
)

// KubeFlags select the cluster that k8s:// refers to.
type KubeFlags struct {
	config kube.Config
	flags  *pflag.FlagSet

	once    sync.Once
	current *kube.Session
}

func BindKubeFlags(fs *pflag.FlagSet) *KubeFlags {
	k := &KubeFlags{flags: fs}
	fs.StringVar(&k.config.Kubeconfig, "kubeconfig", "", "kubeconfig file for k8s:// (default: $KUBECONFIG, then ~/.kube/config)")
	fs.StringVar(&k.config.Context, "context", "", "kubeconfig context for k8s:// (default: the current one)")
	flagset.NoProject(fs, "kubeconfig", "context") // a kubeconfig can run programs
	return k
}

// Session returns the session of the run, so that the user logs in only once.
func (k *KubeFlags) Session(env *console.Process) *kube.Session {
	k.once.Do(func() {
		timeout, _ := k.flags.GetDuration("timeout") // that of watch is 0 by default
		config := k.config
		config.Timeout = cmp.Or(timeout, DefaultTimeout)
		config.Getenv = env.Getenv
		config.UserAgent = "edsctl/" + env.Version.Number
		k.current = kube.NewSession(config)
	})
	return k.current
}

// KubectlArgs returns the flags with which kubectl selects the same cluster.
func (k *KubeFlags) KubectlArgs() []string {
	var args []string
	if k.config.Kubeconfig != "" {
		args = append(args, "--kubeconfig", cmdline.Quote(k.config.Kubeconfig))
	}
	if k.config.Context != "" {
		args = append(args, "--context", cmdline.Quote(k.config.Context))
	}
	return args
}

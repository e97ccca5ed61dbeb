package connect

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// Flags say which management server to ask, as whom and how: the flags that fetch and watch share.
type Flags struct {
	server, bootstrap, as              string
	transport, service                 string
	transportVersion, resourceVersion  string
	nodeMetadata                       []nodeField
	plaintext, insecure                bool
	caCert, cert, key                  string
	serverName, authority              string
	headers                            []xds.Header
	tokenFile                          string
	connectTimeout, keepalive, Refresh time.Duration
	clusterWait                        time.Duration
	maxMsgSize                         int
	ack                                string
	allowLockout                       bool

	FlagSet *pflag.FlagSet
	Kube    *KubeFlags

	bootstrapCheck *sync.Once // a run may connect several times
}

// nodeField is one --node-metadata.
type nodeField struct {
	key   string
	value *structpb.Value
}

func (f *Flags) Bind(cmd *cobra.Command) {
	fs := cmd.Flags()
	f.FlagSet, f.Kube = fs, BindKubeFlags(fs)
	f.bootstrapCheck = new(sync.Once)
	fs.StringVar(&f.server, "server", "", "management server: HOST:PORT, a URL, unix:PATH or k8s://NAMESPACE/service/NAME:PORT")
	fs.StringVar(&f.bootstrap, "bootstrap", "", "Envoy or gRPC bootstrap that supplies the server, node, credentials, keepalive and size limit (default: $GRPC_XDS_BOOTSTRAP)")
	var presets []string
	for _, p := range xds.Presets() {
		presets = append(presets, p.Name)
	}
	flagset.EnumVar(cmd, &f.as, "as", "", presets, "preset for a kind of client or control plane")
	flagset.EnumVar(cmd, &f.transport, "transport", string(xds.SotW), texts(xds.Transports), "xDS protocol variant, found by trying if not given")
	fs.Lookup("transport").Value = guessingEnum{fs.Lookup("transport").Value, transportGuesses}
	flagset.EnumVar(cmd, &f.service, "service", string(xds.ServiceAuto), texts(xds.Services), "discovery service; auto tries the other if one is unimplemented")
	flagset.EnumVar(cmd, &f.transportVersion, "transport-version", string(xds.V3), texts(xds.TransportVersions), "API version of services and requests, found by trying if not given")
	flagset.EnumVar(cmd, &f.resourceVersion, "resource-version", string(xds.V3), texts(xds.ResourceVersions), "API version of the requested resources, found by trying if not given")
	for _, name := range []string{"transport", "transport-version", "resource-version"} {
		fs.Lookup(name).DefValue = "" // the search only starts with that value
	}
	fs.String("node-id", "", `node id to send (default "edsctl")`)
	fs.String("node-cluster", "", `node cluster to send (default "edsctl")`)
	fs.String("node-locality", "", "node locality to send, as REGION/ZONE/SUB_ZONE")
	flagset.ListVar(fs, &f.nodeMetadata, "node-metadata", "KEY=VALUE", "node metadata to send; a value in {} or [] is JSON (repeatable)", parseNodeField)
	fs.BoolVar(&f.plaintext, "plaintext", false, "do not use TLS")
	fs.BoolVar(&f.insecure, "insecure", false, "use TLS without verifying the server's certificate")
	fs.StringVar(&f.caCert, "cacert", "", "file with the CA certificates that verify the server")
	fs.StringVar(&f.cert, "cert", "", "file with the client certificate")
	fs.StringVar(&f.key, "key", "", "file with the key of the client certificate")
	fs.StringVar(&f.serverName, "servername", "", "name that the server's certificate must have")
	fs.StringVar(&f.authority, "authority", "", "value of the :authority header; for a forwarded port, the server's address in the proxy's bootstrap")
	fs.VarP(&flagset.List[xds.Header]{Items: &f.headers, Parse: parseHeader, Kind: "'NAME: VALUE'"}, "header", "H", "header to send with every request (repeatable); its value is never printed")
	flagset.HasCommas(fs, "node-metadata")
	fs.StringVar(&f.tokenFile, "bearer-token-file", "", "file with a token, read for every stream and sent as authorization: Bearer")
	fs.DurationVar(&f.connectTimeout, "connect-timeout", 10*time.Second, "maximum time to wait for a connection")
	fs.DurationVar(&f.keepalive, "keepalive", xds.DefaultKeepalive, "idle time before a keepalive ping; negative: never")
	fs.DurationVar(&f.Refresh, "refresh-delay", xds.DefaultRefreshDelay, "polling interval for rest, unary, --admin and --csds; at least 100ms; by default a slow proxy is polled less often")
	fs.IntVar(&f.maxMsgSize, "max-msg-size", 256<<20, "maximum response size in bytes")
	flagset.LimitFlag(fs, "connect-timeout", "a duration like 10s, or 0 for the default of 10s", func() bool { return f.connectTimeout >= 0 })
	flagset.LimitFlag(fs, "refresh-delay", "a duration from 100ms to 24h, or 0 for the default of 1s", func() bool {
		return f.Refresh == 0 || f.Refresh >= 100*time.Millisecond && f.Refresh <= 24*time.Hour
	})
	flagset.LimitFlag(fs, "max-msg-size", "a number of bytes, at least 1", func() bool { return f.maxMsgSize > 0 })
	flagset.EnumVar(cmd, &f.ack, "ack", string(xds.AckAlways), texts(xds.AckModes), "")
	cmd.Flags().Lookup("ack").Usage = `acknowledge responses "always", "never", or only if they are "valid" for the client`
	fs.BoolVar(&f.allowLockout, "allow-lockout", false, "connect to istio-agent or Kuma, although that can disconnect a proxy or lock it out")
	flagset.NoEnv(fs, "allow-lockout")
	flagset.NoProject(fs, "server", "bootstrap", "as", "transport", "service", "transport-version", "resource-version", "node-id", "node-cluster", "node-locality",
		"node-metadata", "plaintext", "insecure", "cacert", "cert", "key", "servername", "authority", "header", "bearer-token-file", "connect-timeout",
		"keepalive", "refresh-delay", "max-msg-size", "ack", "allow-lockout")
}

// UseFlagSet names the set that is parsed, for a command that takes over only some of the flags that Bind has declared.
func (f *Flags) UseFlagSet(flags *pflag.FlagSet) {
	f.FlagSet = flags
	f.Kube.flags = flags
}

// BindClusterWait declares --cluster-wait for a command that needs the clusters of named assignments.
func (f *Flags) BindClusterWait(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.DurationVar(&f.clusterWait, "cluster-wait", source.DefaultWait, "how long to wait for clusters and listeners that a server may never send; 0: do not request the clusters of named assignments")
	flagset.LimitFlag(fs, "cluster-wait", "a duration like 5s, or 0", func() bool { return f.clusterWait >= 0 })
	flagset.NoProject(fs, "cluster-wait")
}

func (f *Flags) hasDefaultWait() bool { return !f.FlagSet.Changed("cluster-wait") }

// HasTypedClusterWait reports whether the command line has --cluster-wait. A variable is for many runs, and vouches for no server.
func (f *Flags) HasTypedClusterWait() bool {
	return flagset.IsOnCommandLine(f.FlagSet.Lookup("cluster-wait"))
}

// RequestClusters undoes a wait of 0, with which the clusters of named assignments would not be requested.
func (f *Flags) RequestClusters() {
	if f.clusterWait == 0 {
		f.clusterWait = source.DefaultWait
	}
}

// leastClusterWait returns how long named assignments wait for their clusters in any case.
func (f *Flags) leastClusterWait() time.Duration {
	if f.hasDefaultWait() {
		return source.BriefClusterWait
	}
	return f.clusterWait
}

const DefaultTimeout = 15 * time.Second

// TimeoutVar declares --timeout.
func TimeoutVar(cmd *cobra.Command, timeout *time.Duration, help string) {
	cmd.Flags().DurationVar(timeout, "timeout", DefaultTimeout, help)
	flagset.LimitFlag(cmd.Flags(), "timeout", "a positive duration, such as 15s", func() bool { return *timeout > 0 })
}

func texts[T ~string](values []T) []string {
	out := make([]string, len(values))
	for i, v := range values {
		out[i] = string(v)
	}
	return out
}

func parseHeader(s string) (xds.Header, error) {
	name, value, ok := strings.Cut(s, ":")
	name = strings.ToLower(strings.TrimSpace(name))
	if !ok || name == "" || strings.ContainsAny(name, " \t") {
		return xds.Header{}, flagset.ErrHeaderForm
	}
	return xds.Header{Name: name, Value: strings.TrimSpace(value)}, nil
}

func parseNodeField(s string) (nodeField, error) {
	key, value, err := flagset.SplitPair(s, "KEY=VALUE")
	if err != nil {
		return nodeField{}, err
	}
	field := nodeField{key: key, value: structpb.NewStringValue(value)}
	if strings.HasPrefix(value, "{") || strings.HasPrefix(value, "[") {
		var v any
		if err := json.Unmarshal([]byte(value), &v); err != nil {
			return nodeField{}, fmt.Errorf("invalid JSON: %w", err)
		}
		if field.value, err = structpb.NewValue(v); err != nil {
			return nodeField{}, err
		}
	}
	return field, nil
}

// transportGuesses are what people mean by other values of --transport.
var transportGuesses = map[string]string{
	"ads": "--service ads", "eds": "--service eds", "grpc": "--transport sotw", "stream": "--transport sotw",
	"delta-grpc": "--transport delta", "incremental": "--transport delta", "http": "--transport rest", "json": "--transport rest",
}

// guessingEnum is an enum that knows what some wrong values mean.
type guessingEnum struct {
	pflag.Value
	guesses map[string]string
}

func (e guessingEnum) Set(s string) error {
	err := e.Value.Set(s)
	if meant, ok := e.guesses[flagset.NormalizeWord(s)]; ok && err != nil {
		return hint.With(err, flagset.SuggestAny("", []string{meant})...)
	}
	return err
}

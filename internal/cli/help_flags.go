package cli

import "strings"

// briefFlag is a line of -h. usage is the flag's name and a word for its value. In the description, VALUES stands for the
// values that the flag accepts.
type briefFlag struct{ usage, description string }

func (f briefFlag) name() string {
	name, _, _ := strings.Cut(f.usage, " ")
	return name
}

// everydayFlags returns the flags that -h lists for a command: those that its ordinary runs and its hints need.
func everydayFlags(command string) []briefFlag {
	var (
		output     = briefFlag{"output FORMAT", "VALUES"}
		outputFile = briefFlag{"output-file FILE", "write to this file instead of standard output"}
		client     = briefFlag{"client CLIENT", "VALUES"}
		cluster    = briefFlag{"cluster FILE", "read the assignment's cluster from this file"}
		route      = briefFlag{"route HOST/PATH", "follow a request from the listener to the hosts"}
		bootstrap  = briefFlag{"bootstrap FILE", "take the server and the node from this bootstrap"}
		nodeID     = briefFlag{"node-id ID", "ask as the proxy with this node id"}
		preset     = briefFlag{"as PRESET", "act as a kind of client, such as grpc or istio-sidecar"}
		plaintext  = briefFlag{"plaintext", "connect without TLS"}
	)
	return map[string][]briefFlag{
		"validate": {
			client,
			cluster,
			{"envoy-version X.Y", "check for Envoy VALUES"},
			{"fail-on SEVERITY", "exit 1 at this level: VALUES"},
			{"rule ID=LEVEL", "give a rule this level: off, info, warning, error"},
			{"fix", "apply the safe fixes"},
			{"baseline FILE", "ignore the findings recorded in this file"},
			output,
			{"quiet", "print only the findings that fail the run"},
			{"verbose", "also print skipped files and findings that may not apply"},
		},
		"simulate": {
			{"name NAME", "simulate only this assignment or cluster"},
			cluster,
			{"locality-weighted", "assume that the cluster uses locality weights"},
			route,
			{"fail SELECTOR[=P%]", "mark these endpoints, or P% of them, as unhealthy"},
			{"set-weight SELECTOR=N", "give these endpoints the weight N"},
			{"set-drop CATEGORY=P%", "drop P% of the requests"},
			{"edit 'VERB ARG...'", "preview an edit, such as 'remove 192.0.2.1'"},
			{"sweep SELECTOR", "fail 0 to 100% of these endpoints, step by step"},
			{"failures KIND", "fail each in turn: VALUES"},
			{"max-failed PERCENT", "exit 1 if more requests than this fail"},
			output,
		},
		"why": {
			{"name NAME", "ask only about this cluster or assignment"},
			route,
			{"endpoint SELECTOR", "explain the share of these hosts"},
			{"observe DURATION", "count a running Envoy's requests for this long"},
			plaintext,
			output,
		},
		"diff": {
			{"base REV", "compare REV with the working tree merged into it"},
			{"max-load FACTOR", "fail if a host gets over FACTOR times its usual load"},
			{"max-shift PERCENT", "fail if more traffic moves, even to new hosts"},
			{"gate harm|strict", "harm lets a REVIEW pass; a limit alone means strict"},
			{"accept REASON", "approve a reason for a FAIL or REVIEW"},
			{"name NAME", "compare only this assignment or cluster"},
			cluster,
			client,
			output,
			{"verbose", "print every reason, change, host and note"},
		},
		"fetch": {
			bootstrap,
			nodeID,
			preset,
			plaintext,
			{"with-clusters", "print a config dump that has the clusters too"},
			{"timeout DURATION", "wait this long for the responses"},
			output,
		},
		"watch": {
			bootstrap,
			nodeID,
			plaintext,
			{"for DURATION", "stop after this long"},
			{"max-updates N", "stop after this many updates"},
			{"until EXPR", "stop when this CEL expression holds"},
			output,
		},
		"status": {
			{"against SOURCE", "compare with xds://HOST:PORT, k8s://NAMESPACE or files"},
			{"name NAME", "check only this cluster or assignment"},
			{"observe DURATION", "count requests and compare them with the prediction"},
			nodeID,
			plaintext,
			output,
		},
		"replay": {
			{"at TIME", "ignore the events after this time (RFC 3339)"},
			{"name NAME", "show only this assignment"},
			{"validate on|off", "whether to validate the assignments"},
			output,
		},
		"serve": {
			{"listen ADDRESS", "listen on HOST:PORT or unix:PATH"},
			{"cluster FILE", "serve the clusters of this file too"},
			client,
			{"cert FILE", "use TLS with this certificate"},
			{"key FILE", "read the certificate's private key from this file"},
			output,
		},
		"create": {
			{"endpoint SPEC", "add an endpoint, as HOST:PORT[,weight=W,zone=Z,...]"},
			{"csv FILE", "add the endpoints in CSV or lines of IP[:PORT]"},
			{"port PORT", "use this port for addresses without one"},
			{"endpoint-slice FILE", "add the endpoints of Kubernetes EndpointSlices"},
			{"dns HOST:PORT", "add a host's A and AAAA records"},
			{"to-shape SHAPE", "write an assignment, response, cluster, bootstrap, ..."},
			outputFile,
		},
		"convert": {
			{"to-format FORMAT", "VALUES"},
			{"to-shape SHAPE", "write an assignment, response, cluster, ..."},
			{"to-api-version VERSION", "VALUES"},
			{"split DIR", "write one file per assignment into this directory"},
			outputFile,
		},
		"edit": {
			{"name NAME", "edit only this assignment, cluster or route"},
			{"all", "edit every assignment or route that the selector matches"},
			cluster,
			{"locality", "set or scale the weights of localities, not of hosts"},
			{"port PORT", "sync: use this port for addresses without one"},
			{"max-load FACTOR", "sync: allow a host this many times its load (default 2)"},
			{"dry-run", "show a diff instead of writing the file"},
		},
		"format": {
			{"write", "rewrite the files in place"},
			{"check", "list the files that would change; exit 1 if there are any"},
			{"diff", "show what would change"},
		},
		"schema": {
			{"strict", "reject unknown fields even where Envoy ignores them"},
			{"api-version VERSION", "VALUES"},
			outputFile,
		},
		"rules":   {output},
		"version": {output},
	}[command]
}

package render

import "github.com/edsctl/edsctl/pkg/diag"

// documentedTitle replaces the title of the clients above shares that follow the API's documentation.
func documentedTitle(clients string) string {
	if clients == clientTitle(diag.Envoy.String()) {
		return "as documented"
	}
	return clients + " as documented"
}

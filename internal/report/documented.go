package report

import "github.com/edsctl/edsctl/pkg/diag"

// DocumentedTitle replaces the title of the clients above shares that follow the API's documentation.
func DocumentedTitle(clients string) string {
	if clients == ClientTitle(diag.Envoy.String()) {
		return "as documented"
	}
	return clients + " as documented"
}

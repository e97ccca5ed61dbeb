// Package apiv3alpha is version v3alpha of the endpoint discovery API, as published in November 2019. See NOTICE.
package apiv3alpha

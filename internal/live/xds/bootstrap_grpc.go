package xds

import (
	"encoding/json"
	"errors"
	"fmt"
)

// grpcServer is an entry of xds_servers in a gRPC bootstrap.
type grpcServer struct {
	URI          string            `json:"server_uri"`
	ChannelCreds []grpcCredentials `json:"channel_creds"`
	CallCreds    []grpcCredentials `json:"call_creds"`
}

type grpcCredentials struct {
	Type   string `json:"type"`
	Config struct {
		CACert    string `json:"ca_certificate_file"`
		Cert      string `json:"certificate_file"`
		Key       string `json:"private_key_file"`
		TokenFile string `json:"jwt_token_file"`
		Bundles   string `json:"spiffe_trust_bundle_map_file"`
	} `json:"config"`
}

// readGRPC uses the first server, as gRPC does while that one is reachable. Errors about missing fields are grpc-go's.
func (b *Bootstrap) readGRPC(xdsServers any) error {
	var servers []grpcServer
	if data, err := json.Marshal(xdsServers); err != nil || json.Unmarshal(data, &servers) != nil {
		return errors.New("xds_servers must be a list of objects with server_uri and a list of channel_creds")
	}
	if len(servers) == 0 {
		return errors.New("required field `xds_servers` not found in bootstrap configuration")
	}
	server := servers[0]
	if b.Target = server.URI; b.Target == "" {
		return errors.New("`server_uri` field in server config cannot be empty")
	}
	if len(servers) > 1 {
		b.notef("using the first of %d xds_servers", len(servers))
	}
	for _, c := range server.CallCreds {
		if c.Type == "jwt_token_file" {
			b.TokenFile = c.Config.TokenFile
		}
	}
	b.GRPC, b.Service, b.Transport, b.NodeOnce, b.HasCDS = true, ServiceADS, SotW, true, true
	return b.readChannelCreds(server.ChannelCreds)
}

func (b *Bootstrap) readListenerTemplate(root map[string]any) {
	const field = "client_default_listener_resource_name_template"
	template, _ := root[field].(string)
	b.HasListenerTemplate = template != "" && template != "%s"
	if b.HasListenerTemplate {
		b.notef("edsctl does not apply the bootstrap's %s, and requests names as you give them", field)
	}
}

// readChannelCreds uses the first supported entry.
func (b *Bootstrap) readChannelCreds(creds []grpcCredentials) error {
	for _, c := range creds {
		switch c.Type {
		case "insecure":
			b.Plaintext = true
		case "google_default":
			b.notef("channel_creds google_default: give an access token with --bearer-token-file")
		case "tls":
			b.CACert, b.Cert, b.Key = c.Config.CACert, c.Config.Cert, c.Config.Key
			if c.Config.Bundles != "" { // it takes the place of the CA
				b.CACert, b.Unchecked = "", "spiffe_trust_bundle_map_file"
			}
		default:
			continue
		}
		return nil
	}
	if len(creds) > 0 {
		return fmt.Errorf("unsupported channel_creds type %q: must be insecure, tls or google_default", creds[0].Type)
	}
	return errors.New("`channel_creds` field in server config cannot be empty")
}

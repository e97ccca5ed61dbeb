package kube

import (
	"net"

	gorilla "github.com/gorilla/websocket"
)

// WebSocketConn lets the fake API server speak SPDY over a WebSocket.
func WebSocketConn(conn *gorilla.Conn) net.Conn { return streamConn{&webSocket{Conn: conn}} }

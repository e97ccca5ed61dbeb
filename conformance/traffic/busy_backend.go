package main

import (
	"errors"
	"math/rand/v2"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"
)

// slowBackends are equally fast hosts that answer HTTP/1.1, HTTP/2 and gRPC after a delay.
type slowBackends struct {
	server http.Server
	rpc    *grpc.Server
	ports  []int
	delay  atomic.Int64 // the mean, in nanoseconds
}

func listenSlowBackends(hosts int) (*slowBackends, error) {
	b := &slowBackends{rpc: grpc.NewServer(grpc.UnknownServiceHandler(answerRPC))}
	b.server.Handler = b
	b.server.Protocols = new(http.Protocols)
	b.server.Protocols.SetHTTP1(true)
	b.server.Protocols.SetUnencryptedHTTP2(true)
	for range hosts {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, errors.Join(err, b.server.Close())
		}
		b.ports = append(b.ports, listener.Addr().(*net.TCPAddr).Port)
		go func() { _ = b.server.Serve(listener) }() // ends with Close
	}
	return b, nil
}

func (b *slowBackends) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	mean := time.Duration(b.delay.Load())
	time.Sleep(mean/2 + rand.N(mean)) // a constant delay would make requests arrive in waves
	if r.Method == http.MethodPost {
		b.rpc.ServeHTTP(w, r)
		return
	}
	w.Header().Set("x-endpoint", r.Context().Value(http.LocalAddrContextKey).(net.Addr).String())
}

func answerRPC(_ any, stream grpc.ServerStream) error {
	return errors.Join(stream.RecvMsg(&emptypb.Empty{}), stream.SendMsg(&emptypb.Empty{}))
}

package main

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

const (
	requestTimeout = 10 * time.Second
	// How long the last events may take after the last write.
	eventTimeout = 30 * time.Second
	// gRPC's own second would be measured as the time of a restart.
	redialEvery = 5 * time.Millisecond
)

// connect makes clients with one connection each, to the endpoints in turn. They retry no request, so each failure counts.
func (shape Shape) connect(count int, options ...grpc.DialOption) []*clientv3.Client {
	redial := grpc.WithConnectParams(grpc.ConnectParams{
		Backoff:           backoff.Config{BaseDelay: redialEvery, Multiplier: 1, MaxDelay: redialEvery},
		MinConnectTimeout: time.Second,
	})
	clients := make([]*clientv3.Client, count)
	for i := range clients {
		client, err := clientv3.New(clientv3.Config{
			Endpoints:       []string{shape.Endpoints[i%len(shape.Endpoints)]},
			TLS:             trusting(shape.CaFile),
			Token:           shape.Token,
			DialOptions:     append([]grpc.DialOption{redial}, options...),
			MaxUnaryRetries: 1,
			Logger:          zap.NewNop(),
		})
		check(err)
		clients[i] = client
	}
	return clients
}

func trusting(caFile string) *tls.Config {
	if caFile == "" {
		return nil
	}
	certificate, err := os.ReadFile(caFile)
	check(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(certificate)
	return &tls.Config{RootCAs: roots}
}

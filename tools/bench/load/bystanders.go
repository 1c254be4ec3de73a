package main

import (
	"context"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	leaseSeconds  = 10
	leaseGranters = 100
	warmUpSeconds = 5
)

// bystanders holds leases, and sends puts and linearizable gets at a fixed rate. After a warm-up it gives the cue for
// the fault, and every request from then on counts.
func bystanders(shape Shape) Result {
	lost := holdLeases(shape)
	connections := shape.connect(shape.Connections)
	send := putOrGet(shape)
	warmUp := shape
	warmUp.Seconds = warmUpSeconds
	openLoop(warmUp, connections, send, &tally{})

	cue()
	var outcomes tally
	began := time.Now()
	openLoop(shape, connections, send, &outcomes)
	// A server must not improve its percentiles by refusing requests.
	for range outcomes.failures {
		outcomes.add(requestTimeout, nil)
	}
	result := outcomes.result(time.Since(began))
	result.Answered -= result.Failures
	result.LostLeases = int(lost.Load())
	return result
}

// putOrGet alternates between the two on each connection.
func putOrGet(shape Shape) request {
	kinds := []request{put(shape), get(shape)}
	return func(ctx context.Context, kv clientv3.KV, number int) error {
		return kinds[number/shape.Connections%len(kinds)](ctx, kv, number)
	}
}

// holdLeases grants leases and keeps them alive. It counts those that the client gives up: they have expired, or no
// renewal was confirmed for a whole TTL.
func holdLeases(shape Shape) *atomic.Int64 {
	var lost atomic.Int64
	grants := Shape{Endpoints: []string{shape.LeaseEndpoint}, Clients: leaseGranters, Requests: shape.Leases}
	holder := grants.connect(1)[0]
	closedLoop(grants, []*clientv3.Client{holder}, func(ctx context.Context, _ clientv3.KV, _ int) error {
		lease, err := holder.Grant(ctx, leaseSeconds)
		check(err)
		renewals, err := holder.KeepAlive(context.Background(), lease.ID)
		check(err)
		go func() {
			for range renewals {
			}
			lost.Add(1)
		}()
		return nil
	}, &tally{})
	return &lost
}

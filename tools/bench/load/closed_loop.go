package main

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// closedLoop lets each client send its next request when it has the answer to the last. With watchers, the load lasts
// until they have the event of each write, and a missing event is a failure.
func closedLoop(shape Shape, send request) Result {
	connections := connect(shape.Endpoints, shape.Connections)
	events := watchAll(shape)
	var outcomes tally
	var issued atomic.Int64
	var clients sync.WaitGroup
	began := time.Now()
	ended := func(number int) bool {
		if shape.Requests > 0 {
			return number >= shape.Requests
		}
		return time.Since(began).Seconds() >= shape.Seconds
	}
	for i := range shape.Clients {
		clients.Go(func() {
			for {
				number := int(issued.Add(1)) - 1
				if ended(number) {
					return
				}
				sent := time.Now()
				ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
				err := send(ctx, connections[i%len(connections)], number)
				cancel()
				outcomes.add(time.Since(sent), err)
			}
		})
	}
	clients.Wait()
	missing := func() int { return max(0, outcomes.answered()*shape.Watchers-int(events.Load())) }
	await(eventTimeout, func() bool { return missing() == 0 })
	result := outcomes.result(time.Since(began))
	result.Failures += missing()
	return result
}

// watchAll watches as the caches of Kubernetes' API servers do: all keys, with previous values. It counts the events.
func watchAll(shape Shape) *atomic.Int64 {
	var events atomic.Int64
	for _, client := range connect(shape.Endpoints, shape.Watchers) {
		watch(client, prefix, func(*clientv3.Event) { events.Add(1) }, clientv3.WithPrefix(), clientv3.WithPrevKV())
	}
	return &events
}

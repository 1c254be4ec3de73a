package main

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// loop sends the requests of a load, and returns when all have their outcome.
type loop func(shape Shape, connections []*clientv3.Client, send request, outcomes *tally)

// loop is open if the shape has a rate.
func (shape Shape) loop() loop {
	if shape.PerSecond > 0 {
		return openLoop
	}
	return closedLoop
}

// measure runs a loop beside the shape's watchers and compactions. The load lasts until the watchers have the event of
// each write, and a missing event is a failure.
func measure(shape Shape, run loop, send request) Result {
	connections := shape.connect(shape.Connections)
	events := watchAll(shape)
	if shape.CompactSeconds > 0 {
		go compactRegularly(shape)
	}
	var outcomes tally
	began := time.Now()
	run(shape, connections, send, &outcomes)
	missing := func() int { return max(0, outcomes.answered()*shape.Watchers-int(events.Load())) }
	await(eventTimeout, func() bool { return missing() == 0 })
	result := outcomes.result(time.Since(began))
	result.Failures += missing()
	return result
}

// closedLoop lets each client send its next request when it has the answer to the last.
func closedLoop(shape Shape, connections []*clientv3.Client, send request, outcomes *tally) {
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
				outcomes.add(shape.timed(send, connections[i%len(connections)], number))
			}
		})
	}
	clients.Wait()
}

// openLoop sends requests at a fixed rate, however long their answers take.
func openLoop(shape Shape, connections []*clientv3.Client, send request, outcomes *tally) {
	var requests sync.WaitGroup
	began := time.Now()
	for number := range int(shape.Seconds * shape.PerSecond) {
		time.Sleep(time.Until(began.Add(seconds(float64(number) / shape.PerSecond))))
		requests.Go(func() { outcomes.add(shape.timed(send, connections[number%len(connections)], number)) })
	}
	requests.Wait()
}

// ordinaryDay sends updates at a fixed rate, and as many gets on other connections. The latencies are those of the updates.
func ordinaryDay(shape Shape) Result {
	var gets tally
	var reader sync.WaitGroup
	connections := shape.connect(shape.Connections)
	result := measure(shape, func(shape Shape, writers []*clientv3.Client, send request, updates *tally) {
		reader.Go(func() {
			// Between two updates, so that a member cannot handle both with one wake-up.
			time.Sleep(seconds(0.5 / shape.PerSecond))
			openLoop(shape, connections, get(shape), &gets)
		})
		openLoop(shape, writers, send, updates)
	}, update(shape))
	reader.Wait()
	result.Failures += gets.failures
	return result
}

func (shape Shape) timed(send request, client *clientv3.Client, number int) (time.Duration, error) {
	sent := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), cmp.Or(seconds(shape.TimeoutSeconds), requestTimeout))
	defer cancel()
	err := send(ctx, client, number)
	return time.Since(sent), err
}

func seconds(count float64) time.Duration {
	return time.Duration(count * float64(time.Second))
}

// watchAll watches as the caches of Kubernetes' API servers do: all keys, with previous values. It counts the events.
func watchAll(shape Shape) *atomic.Int64 {
	var events atomic.Int64
	for _, client := range shape.connect(shape.Watchers) {
		watch(client, prefix, func(*clientv3.Event) { events.Add(1) }, clientv3.WithPrefix(), clientv3.WithPrevKV())
	}
	return &events
}

package main

import (
	"context"
	"encoding/binary"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// watch returns when the watcher exists. All watchers of a client share one stream.
func watch(client *clientv3.Client, key string, onEvent func(*clientv3.Event), options ...clientv3.OpOption) {
	answers := client.Watch(context.Background(), key, append(options, clientv3.WithCreatedNotify())...)
	created := <-answers
	check(created.Err())
	go func() {
		for answer := range answers {
			for _, event := range answer.Events {
				onEvent(event)
			}
		}
	}()
}

// stall puts one key at a fixed rate, while none of its watchers reads. Each watcher has a stream of its own.
func stall(shape Shape) Result {
	// A window that grows would move the backlog into this process.
	connections := shape.connect(shape.Connections, grpc.WithStaticStreamWindowSize(64*1024))
	create := &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte(shape.key(0))}}
	for i := range shape.Watchers {
		stream, err := pb.NewWatchClient(connections[i%len(connections)].ActiveConnection()).Watch(context.Background())
		check(err)
		check(stream.Send(&pb.WatchRequest{RequestUnion: create}))
		_, err = stream.Recv()
		check(err)
	}
	shape.Watchers = 0
	return measure(shape, openLoop, put(shape))
}

// fanOut puts one key at a fixed rate, and measures the time from each put to each of its events. A missing event is
// a failure.
func fanOut(shape Shape) Result {
	const key = "watched"
	var outcomes tally
	origin := time.Now()
	connections := shape.connect(shape.Connections)
	for i := range shape.Watchers {
		watch(connections[i%len(connections)], key, func(event *clientv3.Event) {
			sent := time.Duration(binary.BigEndian.Uint64(event.Kv.Value))
			outcomes.add(time.Since(origin)-sent, nil)
		})
	}
	shape.Endpoints = []string{shape.Leader}
	writer := shape.connect(1)[0]
	var puts sync.WaitGroup
	began := time.Now()
	ticks := time.Tick(seconds(1 / shape.PerSecond))
	for range shape.Requests {
		<-ticks
		puts.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
			defer cancel()
			sent := binary.BigEndian.AppendUint64(nil, uint64(time.Since(origin)))
			if _, err := writer.Put(ctx, key, string(sent)+randomValue(shape.ValueBytes)); err != nil {
				outcomes.add(0, err)
			}
		})
	}
	puts.Wait()
	expected := shape.Requests * shape.Watchers
	await(eventTimeout, func() bool { return outcomes.answered() >= expected })
	result := outcomes.result(time.Since(began))
	result.Failures += expected - result.Answered
	return result
}

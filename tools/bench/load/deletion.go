package main

import (
	"context"
	"log"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A server may also pause when it writes a deletion to disk, after it has answered.
const afterDeletion = 3 * time.Second

// deletion deletes all keys with one request, while another client puts one value after the other. It measures the
// longest time without an answered put. Failures are those of the puts and of the deletion.
func deletion(shape Shape) Result {
	ctx, cancel := context.WithTimeout(context.Background(), outageTimeout)
	defer cancel()
	connections := shape.connect(2)
	var outcomes tally
	var returned atomic.Bool
	time.AfterFunc(beforeFault, func() {
		if _, err := connections[0].Delete(ctx, prefix, clientv3.WithPrefix()); err != nil {
			log.Print("the deletion failed")
			outcomes.add(0, err)
		}
		returned.Store(true)
	})
	var longest time.Duration
	lastAnswer, lastTrouble := time.Now(), time.Now()
	for lastAnswer.Sub(lastTrouble) < afterDeletion {
		check(ctx.Err())
		time.Sleep(attemptEvery)
		sent, deleting := time.Now(), !returned.Load()
		_, err := connections[1].Put(ctx, "bystander", randomValue(shape.ValueBytes))
		outcomes.add(time.Since(sent), err)
		if err == nil {
			longest, lastAnswer = max(longest, time.Since(lastAnswer)), time.Now()
		}
		if deleting || err != nil {
			lastTrouble = time.Now()
		}
	}
	left, err := connections[0].Get(ctx, shape.key(0))
	check(err)
	if left.Count > 0 {
		log.Fatal("the deletion was not applied")
	}
	return outcomes.result(longest)
}

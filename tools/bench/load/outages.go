package main

import (
	"context"
	"log"
	"sync"
	"time"
)

const (
	outageTimeout = 2 * time.Minute
	attemptEvery  = 2 * time.Millisecond
	// Short, so that a request which a member has lost does not prolong the outage.
	putTimeout  = 250 * time.Millisecond
	readTimeout = 300 * time.Millisecond
	beforeFault = 500 * time.Millisecond
	// A put that is sent sooner after the cue may still reach the old leader.
	faultDelay    = 50 * time.Millisecond
	afterRecovery = 250 * time.Millisecond
)

// failover sends puts to all members in turn without waiting for answers, and gives the cue to end the leader. It
// measures the longest time without an answered put. Failures are those of puts to the other members.
func failover(shape Shape) Result {
	connections := shape.connect(len(shape.Endpoints))
	send := put(shape)
	var mutex sync.Mutex
	var result Result
	var fault, lastAnswer, recovery time.Time
	attempt := func(number int) {
		ctx, cancel := context.WithTimeout(context.Background(), putTimeout)
		defer cancel()
		member, sent := number%len(connections), time.Now()
		err := send(ctx, connections[member], number)
		mutex.Lock()
		defer mutex.Unlock()
		if err != nil {
			if member != 0 {
				result.Failures++
			}
			return
		}
		now := time.Now()
		if !fault.IsZero() {
			result.Seconds = max(result.Seconds, now.Sub(lastAnswer).Seconds())
			if recovery.IsZero() && sent.Sub(fault) > faultDelay {
				recovery = now
			}
		}
		result.Answered++
		lastAnswer = now
	}
	began := time.Now()
	ticks := time.Tick(attemptEvery)
	for number := 0; time.Since(began) < outageTimeout; number++ {
		<-ticks
		go attempt(number)
		mutex.Lock()
		if fault.IsZero() && result.Answered > 0 && time.Since(began) > beforeFault {
			fault = time.Now()
			cue()
		}
		sofar, ended := result, !recovery.IsZero() && time.Since(recovery) > afterRecovery
		mutex.Unlock()
		if ended {
			return sofar
		}
	}
	log.Fatalf("writes did not go on within %v", outageTimeout)
	return Result{}
}

// firstRead gives the cue to start the members, and measures the time until one of them answers a linearizable read.
func firstRead(shape Shape) Result {
	answered := make(chan struct{})
	for _, client := range shape.connect(len(shape.Endpoints)) {
		go func() {
			for ; ; time.Sleep(attemptEvery) {
				ctx, cancel := context.WithTimeout(context.Background(), readTimeout)
				err := read(ctx, client, shape.key(0))
				cancel()
				if err == nil {
					answered <- struct{}{}
				}
			}
		}()
	}
	began := time.Now()
	cue()
	select {
	case <-answered:
	case <-time.After(outageTimeout):
		log.Fatalf("no read was answered within %v", outageTimeout)
	}
	return Result{Answered: 1, Seconds: time.Since(began).Seconds()}
}

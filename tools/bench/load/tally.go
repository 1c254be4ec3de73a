package main

import (
	"log"
	"slices"
	"sync"
	"time"
)

// Result is what a load has measured.
type Result struct {
	Answered int `json:"answered"`
	Failures int `json:"failures"`
	// How long the load took; of a failover, a restart or a deletion, how long the cluster did not serve.
	Seconds float64 `json:"seconds"`
	P50Ms   float64 `json:"p50Ms"`
	P99Ms   float64 `json:"p99Ms"`
	// Counted only in a run with bystanders.
	LostLeases int `json:"lostLeases"`
}

// tally collects the outcomes of requests from any goroutine.
type tally struct {
	mutex     sync.Mutex
	latencies []time.Duration
	failures  int
}

// add counts one request. The first error is printed.
func (t *tally) add(latency time.Duration, err error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if err == nil {
		t.latencies = append(t.latencies, latency)
		return
	}
	if t.failures == 0 {
		log.Printf("a request failed: %v", err)
	}
	t.failures++
}

func (t *tally) answered() int {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return len(t.latencies)
}

func (t *tally) result(took time.Duration) Result {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	count := len(t.latencies)
	if count == 0 {
		log.Fatalf("no request was answered, and %d failed", t.failures)
	}
	slices.Sort(t.latencies)
	percentileMs := func(percent int) float64 { return t.latencies[count*percent/100].Seconds() * 1000 }
	return Result{
		Answered: count,
		Failures: t.failures,
		Seconds:  took.Seconds(),
		P50Ms:    percentileMs(50),
		P99Ms:    percentileMs(99),
	}
}

// await polls until done is true, or the timeout has passed.
func await(timeout time.Duration, done func() bool) bool {
	for deadline := time.Now().Add(timeout); !done(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}

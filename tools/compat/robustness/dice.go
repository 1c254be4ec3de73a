package main

import (
	"math/rand"
	"sync"
	"time"
)

// The choices of a round follow from its seed.

var dice *rand.Rand
var diceLock sync.Mutex

func roll(n int) int {
	diceLock.Lock()
	defer diceLock.Unlock()
	return dice.Intn(n)
}

func pick[T any](from ...T) T  { return from[roll(len(from))] }
func nap(atMost time.Duration) { time.Sleep(time.Duration(roll(int(atMost)))) }

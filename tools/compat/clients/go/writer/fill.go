package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	// fillPrefix sorts after the keys of "put".
	fillPrefix  = "~fill/"
	fillers     = 4
	maxTxnOps   = 128
	maxTxnBytes = 1 << 20
	maxFailures = 100
)

// fill writes random values under keys of 20 bytes until the store is full, and prints how many it wrote.
func fill(client *clientv3.Client, valueBytes int) {
	var next, written, failures atomic.Int64
	var running sync.WaitGroup
	for range fillers {
		running.Go(func() {
			puts := make([]clientv3.Op, max(1, min(maxTxnOps, maxTxnBytes/valueBytes)))
			value := make([]byte, valueBytes)
			for {
				for i := range puts {
					rand.Read(value)
					puts[i] = clientv3.OpPut(fmt.Sprintf("%s%014d", fillPrefix, next.Add(1)), string(value))
				}
				switch err := commit(client, puts); {
				case err == nil:
					written.Add(int64(len(puts)))
				case errors.Is(err, rpctypes.ErrNoSpace):
					return
				case failures.Add(1) > maxFailures:
					panic(err)
				default:
					fmt.Fprintln(os.Stderr, err)
					time.Sleep(interval)
				}
			}
		})
	}
	running.Wait()
	report(written.Load())
}

func commit(client *clientv3.Client, puts []clientv3.Op) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	_, err := client.Txn(ctx).Then(puts...).Commit()
	return err
}

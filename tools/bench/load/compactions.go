package main

import (
	"context"
	"errors"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// compactRegularly drops history as Kubernetes' API server does: each time, up to the revision of the time before. The
// first compaction comes after half an interval, so that a load of whole intervals pays for one in each.
func compactRegularly(shape Shape) {
	client := shape.connect(1)[0]
	interval := seconds(shape.CompactSeconds)
	for wait := interval / 2; ; wait = interval {
		answer, err := client.Get(context.Background(), prefix)
		check(err)
		time.Sleep(wait)
		_, err = client.Compact(context.Background(), answer.Header.Revision)
		// A short interval may pass without a write.
		if !errors.Is(err, rpctypes.ErrCompacted) {
			check(err)
		}
	}
}

package main

import (
	"context"
	"fmt"
	"math/rand/v2"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	prefix = "bench/"
	// The size of a page when Kubernetes lists objects.
	pageLimit = 500
)

// request sends the request of this number; numbers count from 0 over all clients.
type request func(ctx context.Context, kv clientv3.KV, number int) error

func (shape Shape) key(number int) string {
	return fmt.Sprintf("%s%012d", prefix, shape.FirstKey+number%shape.Keys)
}

func (shape Shape) anyKey() string {
	return shape.key(rand.IntN(shape.Keys))
}

// randomValue differs from every other value, and does not compress.
func randomValue(bytes int) string {
	var seed [32]byte
	for i := range seed {
		seed[i] = byte(rand.Uint32())
	}
	value := make([]byte, bytes)
	rand.NewChaCha8(seed).Read(value)
	return string(value)
}

func put(shape Shape) request {
	return func(ctx context.Context, kv clientv3.KV, number int) error {
		_, err := kv.Put(ctx, shape.key(number), randomValue(shape.ValueBytes))
		return err
	}
}

// putMany stores an equal share of the keys with each request, in one transaction.
func putMany(shape Shape) request {
	return func(ctx context.Context, kv clientv3.KV, number int) error {
		var puts []clientv3.Op
		for i := number * shape.Keys / shape.Requests; i < (number+1)*shape.Keys/shape.Requests; i++ {
			puts = append(puts, clientv3.OpPut(shape.key(i), randomValue(shape.ValueBytes)))
		}
		_, err := kv.Txn(ctx).Then(puts...).Commit()
		return err
	}
}

func get(shape Shape) request {
	return func(ctx context.Context, kv clientv3.KV, _ int) error {
		return read(ctx, kv, shape.anyKey())
	}
}

// list reads one page, from any key on.
func list(shape Shape) request {
	end := clientv3.WithRange(clientv3.GetPrefixRangeEnd(prefix))
	return func(ctx context.Context, kv clientv3.KV, _ int) error {
		return read(ctx, kv, shape.anyKey(), end, clientv3.WithLimit(pageLimit))
	}
}

// update writes any stored key. Its compare holds even if two clients choose the same key.
func update(shape Shape) request {
	return func(ctx context.Context, kv clientv3.KV, _ int) error {
		_, err := compareAndPut(ctx, kv, shape.anyKey(), ">", 0, shape.ValueBytes)
		return err
	}
}

// renew writes the key of the node that has waited longest, if it is still at the revision of that node's last write.
func renew(shape Shape) request {
	type node struct {
		key      string
		revision int64
	}
	stored, err := shape.connect(1)[0].Get(context.Background(), prefix, clientv3.WithPrefix(), clientv3.WithKeysOnly())
	check(err)
	waiting := make(chan node, len(stored.Kvs))
	for _, each := range stored.Kvs {
		waiting <- node{string(each.Key), each.ModRevision}
	}
	return func(ctx context.Context, kv clientv3.KV, _ int) error {
		next := <-waiting
		revision, err := compareAndPut(ctx, kv, next.key, "=", next.revision, shape.ValueBytes)
		waiting <- node{next.key, max(revision, next.revision)}
		return err
	}
}

func read(ctx context.Context, kv clientv3.KV, key string, options ...clientv3.OpOption) error {
	answer, err := kv.Get(ctx, key, options...)
	if err == nil && len(answer.Kvs) == 0 {
		return fmt.Errorf("%s is missing", key)
	}
	return err
}

// compareAndPut is the transaction with which Kubernetes writes an object. It returns the key's revision, if known.
func compareAndPut(ctx context.Context, kv clientv3.KV, key, relation string, revision int64, bytes int) (int64, error) {
	answer, err := kv.Txn(ctx).
		If(clientv3.Compare(clientv3.ModRevision(key), relation, revision)).
		Then(clientv3.OpPut(key, randomValue(bytes))).
		Else(clientv3.OpGet(key)).
		Commit()
	if err != nil {
		return 0, err
	}
	if answer.Succeeded {
		return answer.Header.Revision, nil
	}
	if found := answer.Responses[0].GetResponseRange().Kvs; len(found) > 0 {
		return found[0].ModRevision, fmt.Errorf("the compare of %s failed", key)
	}
	return 0, fmt.Errorf("%s is missing", key)
}

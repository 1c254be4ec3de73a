package main

import (
	"context"
	"fmt"
	"reflect"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.uber.org/zap"
)

// etcd's traffic makes no reads with the flag `serializable`. These are such reads, of all keys, at every machine.

type localRead struct {
	machine *machine
	answer  *clientv3.GetResponse
}

func dial(m *machine) *clientv3.Client {
	cli, err := clientv3.New(clientv3.Config{Endpoints: []string{m.endpoint()}, Logger: zap.NewNop()})
	must(err)
	return cli
}

func readAll(cli *clientv3.Client, timeout time.Duration) (*clientv3.GetResponse, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return cli.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithSerializable())
}

func readLocally(machines []*machine, loops *sync.WaitGroup, finish chan struct{}) *[]localRead {
	var reads []localRead
	var lock sync.Mutex
	for _, m := range machines {
		loops.Go(func() {
			var cli *clientv3.Client
			for {
				select {
				case <-finish:
					return
				case <-time.After(100 * time.Millisecond):
				}
				if !m.running() {
					continue
				}
				if cli == nil {
					cli = dial(m)
					defer cli.Close()
				}
				if answer, err := readAll(cli, time.Second); err == nil {
					lock.Lock()
					reads = append(reads, localRead{m, answer})
					lock.Unlock()
				}
			}
		})
	}
	return &reads
}

func finalStates(voters []*machine) (reads []localRead) {
	for _, m := range voters {
		cli := dial(m)
		answer, err := readAll(cli, patience)
		must(err)
		cli.Close()
		reads = append(reads, localRead{m, answer})
	}
	return reads
}

// matchModel compares each answer with the state of etcd's model at the revision that the answer names.
func matchModel(replay *model.EtcdReplay, reads []localRead, atLeast int64) error {
	for _, read := range reads {
		revision := read.answer.Header.Revision
		state, err := replay.StateForRevision(revision)
		if err != nil || revision < atLeast {
			return fmt.Errorf("%s answered at revision %d: %v", read.machine, revision, err)
		}
		keys, values, leases := state.KeysValueLeases()
		want, got := []string{}, []string{}
		for i, key := range keys {
			want = append(want, fmt.Sprint(key, values[i], leases[i]))
		}
		for _, kv := range read.answer.Kvs {
			value := model.ValueRevision{Value: model.ToValueOrHash(string(kv.Value)), ModRevision: kv.ModRevision, Version: kv.Version}
			got = append(got, fmt.Sprint(string(kv.Key), value, kv.Lease))
		}
		if !reflect.DeepEqual(want, got) {
			return fmt.Errorf("%s at revision %d has %v, the model %v", read.machine, revision, got, want)
		}
	}
	return nil
}

package main

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.uber.org/zap"
	"golang.org/x/time/rate"
)

// One round: etcd's traffic while the faults happen, and then etcd's validation.

var traffics = map[string]traffic.Traffic{
	"put":               traffic.EtcdPut,
	"put-delete-lease":  traffic.EtcdPutDeleteLease,
	"delete":            traffic.EtcdDelete,
	"kubernetes":        traffic.Kubernetes,
	"kubernetes-create": traffic.KubernetesCreateDelete,
}

// lastKey is the key of the round's last write.
const lastKey = "tombstone"

type load struct {
	name       string
	profile    traffic.KeyValue
	compaction time.Duration
	plant      string
}

// recording is etcd's traffic while it runs, with everything that its clients and watchers see.
type recording struct {
	endpoints         []string
	ids               identity.Provider
	clients, watchers *client.ClientSet
	local             *[]localRead
	loops             sync.WaitGroup
	finish            chan struct{}
	lastRevision      []chan int64 // for each endpoint: where its watcher ends
	watched           chan error
}

func (c *cluster) round(r *result, chosen []fault, l load) {
	lg := newLogger()
	var logs *tail
	if !c.etcd {
		logs = followLogs(c.machines)
	}
	c.boot()
	rec := c.record(lg, l)
	for _, f := range chosen {
		time.Sleep(500 * time.Millisecond)
		nap(time.Second)
		v := c.whole()
		c.note("FAULT %s", f.name)
		f.run(c, v)
		c.count(f.name)
	}
	c.whole()
	time.Sleep(1500 * time.Millisecond)
	revision, err := c.endRecording(rec)
	r.check("etcd: watchers reach the end", err)
	// The next entry makes the members write down that the last one is committed.
	c.order("/v3/lease/grant", `{"TTL":7200}`)
	v := c.whole()
	r.check("etcd: HashKV", compareHashes(v.voters))
	finals := finalStates(v.voters)
	r.Terms = v.term
	c.kill(c.machines...)

	persisted, err := report.PersistedRequests(lg, c.etcdDirectories(r, logs, v))
	must(err)
	reports := slices.Concat(rec.clients.Reports(), rec.watchers.Reports())
	if !*negative {
		for i := range reports {
			reports[i].Watch = slices.DeleteFunc(reports[i].Watch, func(w model.WatchOperation) bool { return w.Request.Revision < 0 })
		}
	}
	r.tally(reports, persisted)
	r.validate(lg, traffics[l.name], reports, persisted)
	replay := model.NewReplay(persisted)
	r.LocalReads = len(*rec.local)
	r.check("own: no write twice", writtenOnce(persisted))
	r.check("own: serializable reads", matchModel(replay, *rec.local, 0))
	r.check("own: final state", matchModel(replay, finals, revision))
	if len(r.Problems) > 0 || r.Verdict != "" {
		writeHistory(filepath.Join(c.dir, "history.json"), reports, persisted)
	}
}

func newLogger() *zap.Logger {
	config := zap.NewDevelopmentConfig()
	config.DisableStacktrace = true
	lg, err := config.Build()
	must(err)
	return lg
}

// record starts the traffic at every machine that runs.
func (c *cluster) record(lg *zap.Logger, l load) *recording {
	ctx, kind, base := context.Background(), traffics[l.name], time.Now()
	rec := &recording{ids: identity.NewIDProvider(), finish: make(chan struct{}), watched: make(chan error, len(c.machines))}
	rec.clients, rec.watchers = client.NewSet(rec.ids, base), client.NewSet(rec.ids, base)
	for _, m := range c.machines {
		if m.running() && l.plant != "" {
			rec.endpoints = append(rec.endpoints, lyingProxy(m, l.plant))
		} else if m.running() {
			rec.endpoints = append(rec.endpoints, m.endpoint())
		}
	}
	must(traffic.CheckEmptyDatabaseAtStart(ctx, lg, rec.endpoints, rec.clients))
	for _, endpoint := range rec.endpoints {
		last := make(chan int64, 1)
		rec.lastRevision = append(rec.lastRevision, last)
		go func() {
			rec.watched <- client.CollectClusterWatchEvents(ctx, client.CollectClusterWatchEventsParam{
				Lg: lg, Endpoints: []string{endpoint}, MaxRevisionChan: last, ClientSet: rec.watchers})
		}()
	}
	limiter := rate.NewLimiter(rate.Limit(l.profile.MaximalQPS), l.profile.BurstableQPS)
	keys, pods := traffic.NewKeyStore(10, "key"), traffic.NewKubernetesStorage()
	must(traffic.SimulateKeyValueTraffic(ctx, &rec.loops, &l.profile, rec.endpoints, rec.clients, kind, traffic.RunTrafficLoopParam{
		QPSLimiter: limiter, IDs: rec.ids, LeaseIDStorage: identity.NewLeaseIDStorage(), KeyStore: keys, Storage: pods, Finish: rec.finish,
		NonUniqueRequestConcurrencyLimiter: traffic.NewConcurrencyLimiter(l.profile.MaxNonUniqueRequestConcurrency)}))
	must(traffic.SimulateWatchTraffic(ctx, &rec.loops, &traffic.WatchDefault, rec.endpoints, rec.clients, kind, traffic.RunWatchLoopParam{
		Config: traffic.WatchDefault, QPSLimiter: limiter, KeyStore: keys, Storage: pods, Finish: rec.finish, Logger: lg}))
	if l.compaction > 0 {
		compactor, err := rec.clients.NewClient(rec.endpoints)
		must(err)
		rec.loops.Go(func() {
			for !c.compact(kind, compactor, traffic.RunCompactLoopParam{Period: l.compaction, Finish: rec.finish}) {
			}
		})
	}
	rec.local = readLocally(c.machines, &rec.loops, rec.finish)
	return rec
}

// endRecording stops the traffic, makes a last write, and waits until every watcher has it.
func (c *cluster) endRecording(rec *recording) (revision int64, err error) {
	close(rec.finish)
	within("the traffic ends", rec.loops.Wait)
	v := c.settled()
	last, err := rec.clients.NewClient([]string{v.leader.endpoint()})
	must(err)
	c.until("a last write", func() error {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		answer, err := last.Put(ctx, lastKey, strconv.Itoa(rec.ids.NewRequestID()))
		if err == nil {
			revision = answer.Header.Revision
		}
		return err
	})
	for i, m := range c.machines[:len(rec.endpoints)] {
		if slices.Contains(v.learners, m) {
			rec.lastRevision[i] <- 1 // learners may refuse watches
		} else {
			rec.lastRevision[i] <- revision
		}
	}
	within("every watcher gets the last write", func() {
		for range rec.endpoints {
			err = errors.Join(err, <-rec.watched)
		}
	})
	return revision, err
}

// etcdDirectories are data directories of etcd that have the committed entries.
func (c *cluster) etcdDirectories(r *result, logs *tail, v view) (dirs []string) {
	if c.etcd {
		for _, m := range v.voters {
			dirs = append(dirs, m.dir)
		}
		return dirs
	}
	logs.close()
	dir := filepath.Join(c.dir, "as-etcd")
	must(logs.writeAsEtcd(dir))
	r.Snapshots = logs.installs()
	r.check("own: committed entries agree", firstOf(logs.conflicts))
	return []string{dir}
}

// etcd's compactor panics if Status shows a lower revision than before, as at a machine that is a new learner.
func (c *cluster) compact(kind traffic.Traffic, compactor *client.RecordingClient, p traffic.RunCompactLoopParam) (finished bool) {
	defer func() {
		if problem := recover(); problem != nil {
			c.note("the compactor begins again: %v", problem)
		}
	}()
	kind.RunCompactLoop(context.Background(), compactor, p)
	return true
}

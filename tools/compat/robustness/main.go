// One round of etcd's robustness tests on a cluster of Understudy or of etcd: see ../README.md. Prints one line of JSON.
package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand"
	"os"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/traffic"
)

var (
	server      = flag.String("server", "apps/server/bin/understudy.js", "understudy.js, or the executable of etcd")
	seed        = flag.Int64("seed", 1, "chooses settings, traffic and faults; their timing is not repeatable")
	faultList   = flag.String("faults", "any,any,any", "names from faults.go, 'any', 'none' or 'with-standbys', separated by commas")
	trafficName = flag.String("traffic", "", "put, put-delete-lease, delete, kubernetes or kubernetes-create; default: by the seed")
	plant       = flag.String("plant", "", "a proxy that lies: stale-read, wrong-history, put-twice or lost-event")
	negative    = flag.Bool("negative", true, "also judge watches that start at a negative revision")
	recheck     = flag.String("recheck", "", "only validate this history.json again; needs -traffic")
	timeout     = flag.Duration("timeout", 0, "of the traffic's calls; default: by the seed. On a busy machine take 5s")
	holdFor     = flag.Duration("hold", 0, "how long a fault lasts; default: by the seed")
	searchTime  = flag.Duration("search", time.Minute, "limit for the search of a linearization")
	workDir     = flag.String("dir", os.TempDir(), "where the folder of a round is made; it stays unless the round passes")
	keep        = flag.Bool("keep", false, "keep the folder in any case")
)

// For clusters with spares or standbys: the ladder acts within seconds.
const quickPolicy = "failoverAfter=2s stabilizationTime=500ms standbySyncInterval=500ms maxAutoRemovals=9 removalWindow=1s"

func main() {
	flag.Parse()
	if *recheck != "" {
		r := &result{Traffic: *trafficName, Checks: map[string]string{}}
		reports, persisted := readHistory(*recheck)
		r.validate(newLogger(), traffics[*trafficName], reports, persisted)
		must(json.NewEncoder(os.Stdout).Encode(r.Checks))
		return
	}
	enterNamespaces()
	dice = rand.New(rand.NewSource(*seed))
	chosen, needs := chooseFaults(*faultList)
	dir, err := os.MkdirTemp(*workDir, fmt.Sprintf("robustness-%d-", *seed))
	must(err)
	results := os.Stdout
	os.Stderr, err = os.OpenFile(filepath.Join(dir, "round.log"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	must(err)

	c := &cluster{etcd: !strings.HasSuffix(*server, ".js"), dir: dir, began: time.Now(), shape: needs, done: map[string]int{}}
	r := &result{Seed: *seed, Plant: *plant, Faults: c.done, Checks: map[string]string{}}
	l := c.configure()
	r.Traffic = l.name
	r.Settings = fmt.Sprint(*faultList, " ", c.flags, " qps ", l.profile.MaximalQPS, " compaction ", l.compaction, " timeout ", traffic.RequestTimeout)
	os.Stdout = os.Stderr // etcd's validation prints differences
	c.play(r, chosen, l)
	c.kill(c.machines...)
	r.check("own: no process ends by itself", firstOf(c.crashes))
	if len(r.Problems) > 0 {
		r.Verdict = "failed"
	}
	r.Verdict = cmp.Or(r.Verdict, "passed")
	if r.Verdict == "passed" && !*keep {
		os.RemoveAll(dir)
	} else {
		r.Settings += " kept in " + dir
	}
	must(json.NewEncoder(results).Encode(r))
	os.Exit(map[string]int{"passed": 0, "failed": 1, "undecided": 2}[r.Verdict])
}

// play makes a failed check of every panic in the round.
func (c *cluster) play(r *result, chosen []fault, l load) {
	defer func() {
		problem := recover()
		if problem == nil {
			return
		}
		c.explain()
		if text, is := problem.(stuck); is {
			r.check("own: recovers", fmt.Errorf("%s", text))
		} else {
			c.note("%s", debug.Stack())
			r.check("harness", fmt.Errorf("%v", problem))
		}
	}()
	c.buildNetwork(c.machineCount())
	c.round(r, chosen, l)
}

func (c *cluster) configure() load {
	l := load{
		name:       cmp.Or(*trafficName, pick("put", "put-delete-lease", "put-delete-lease", "delete", "kubernetes", "kubernetes", "kubernetes-create")),
		profile:    pick(traffic.KeyValueMedium, traffic.KeyValueMedium, traffic.KeyValueHigh),
		compaction: pick(0, traffic.CompactionDefault.Period, traffic.CompactionFrequent.Period, 2*time.Second),
		plant:      *plant,
	}
	// With etcd's 200 ms every call across an election fails. With more, the answers to those calls are judged too.
	traffic.RequestTimeout = cmp.Or(*timeout, pick(traffic.RequestTimeout, time.Second, 5*time.Second))
	c.election = pick(300*time.Millisecond, 500*time.Millisecond, time.Second)
	snapshots := pick([2]int{50, 10}, [2]int{50, 10}, [2]int{100, 100}, [2]int{10000, 5000})
	c.hold = func() time.Duration { return cmp.Or(*holdFor, time.Duration(roll(int(4*c.election)))+c.election/2) }
	ms := func(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
	c.flags = []string{"--election-timeout=" + ms(c.election), "--heartbeat-interval=" + ms(c.election/10),
		"--snapshot-count=" + strconv.Itoa(snapshots[0]), "--snapshot-catchup-entries=" + strconv.Itoa(snapshots[1]),
		"--watch-progress-notify-interval=100ms"}
	path, err := filepath.Abs(*server)
	must(err)
	if c.etcd {
		c.command = []string{path}
		return l
	}
	c.command = []string{cmp.Or(os.Getenv("NODE"), "node"), path, "--ballast-bytes=0"}
	policy := quickPolicy
	if c.shape == standbys {
		policy += " removeDelay=5s activeSize=3 warmReserve=" + pick("false", "true")
	}
	if c.shape != plain {
		c.command = append(c.command, "--policy="+policy)
	}
	return l
}

package main

import (
	"os"
	"slices"
	"strings"
	"syscall"
	"time"
)

// The faults of a round, by name.

// shape is what a cluster begins with, beside three voters.
type shape int

const (
	plain    shape = iota // a standby that never votes
	spares                // the same, and two machines that do not run yet
	standbys              // two standbys, and a policy that acts within seconds
)

type fault struct {
	name  string
	needs shape
	run   func(c *cluster, v view)
}

var faults = []fault{
	{name: "kill-leader", run: hit(killed, leader)},
	{name: "kill-follower", run: hit(killed, follower)},
	{name: "kill-two", run: func(c *cluster, v view) { killed(c, leaderAndFollower(v))() }},
	{name: "kill-all", run: func(c *cluster, v view) { killed(c, everyVoter(v))() }},
	{name: "term-leader", run: hit(ended(syscall.SIGTERM), leader)},
	{name: "stop-leader", run: hit(paused, leader)},
	{name: "stop-follower", run: hit(paused, follower)},
	{name: "isolate-leader", run: hit(isolated, leader)},
	{name: "isolate-follower", run: hit(isolated, follower)},
	{name: "mute-leader", run: hit(mute, leader)},
	{name: "deaf-leader", run: hit(deaf, leader)},
	{name: "mute-follower", run: hit(mute, follower)},
	{name: "deaf-follower", run: hit(deaf, follower)},
	{name: "walled-leader", run: hit(walled, leader)},
	{name: "lossy-leader", run: hit(lossy, leader)},
	{name: "cut-one-link", run: func(c *cluster, v view) {
		hit(network(func(c *cluster, ms, _ []*machine) { c.cut(ms, leader(v)) }), follower)(c, v)
	}},
	{name: "move-leader", run: func(c *cluster, v view) {
		c.note("move: %v", call(v.leader, "/v3/maintenance/transfer-leadership", `{"targetID":"`+v.id[follower(v)[0]]+`"}`, patience, nil))
	}},
	{name: "defragment", run: func(c *cluster, v view) {
		for _, m := range v.voters {
			c.note("defragment %s: %v", m, call(m, "/v3/maintenance/defragment", "{}", patience, nil))
		}
	}},
	{name: "kill-in-defragment", run: func(c *cluster, v view) {
		m := pick(v.voters...)
		go call(m, "/v3/maintenance/defragment", "{}", patience, nil)
		nap(40 * time.Millisecond)
		killed(c, one(m))()
	}},
	// With a small --snapshot-count it comes back to a snapshot, and dies again about then.
	{name: "kill-in-catch-up", run: func(c *cluster, v view) {
		m := follower(v)[0]
		hit(killed, func(view) []*machine { return one(m) })(c, v)
		for range 2 {
			c.until(m.name()+" listens", func() error {
				if _, err := statusOf(m); err != nil && !strings.Contains(err.Error(), " 307 ") {
					return err
				}
				return nil
			})
			nap(200 * time.Millisecond)
			killed(c, one(m))()
		}
	}},
	{name: "storm", run: func(c *cluster, _ view) { c.storm(func() { time.Sleep(8 * time.Second) }) }},

	{name: "add-and-promote", needs: spares, run: func(c *cluster, _ view) {
		m := c.admit("/v3/cluster/member/add", `,"isLearner":true`)
		v := c.await("a leader", func(view) bool { return true })
		c.order("/v3/cluster/member/promote", `{"ID":"`+v.id[m]+`"}`, "only promote a learner member\"")
	}},
	{name: "auto-promote", needs: spares, run: func(c *cluster, _ view) {
		m := c.admit("/v3/cluster/member/add", "")
		c.await(m.name()+" votes", func(v view) bool { return slices.Contains(v.voters, m) })
	}},
	{name: "learner-takes-over", needs: spares, run: func(c *cluster, _ view) {
		m := c.admit("/understudy/v1/member/add", `,"role":"LEARNER","promote":"failover"`)
		c.until(m.name()+" serves", func() error { _, err := statusOf(m); return err })
		replaced(pick(killed, isolated, paused), pick(leader, follower))(c, c.whole())
	}},

	{name: "standby-for-killed-leader", needs: standbys, run: replaced(killed, leader)},
	{name: "standby-for-killed-follower", needs: standbys, run: replaced(killed, follower)},
	{name: "standby-for-isolated-leader", needs: standbys, run: replaced(isolated, leader)},
	{name: "standby-for-stopped-leader", needs: standbys, run: replaced(paused, leader)},
	{name: "drain-leader", needs: standbys, run: drained(leader)},
	{name: "drain-follower", needs: standbys, run: drained(follower)},
	{name: "lose-disk", needs: standbys, run: func(c *cluster, v view) {
		m := pick(v.voters...)
		c.kill(m)
		time.Sleep(2 * tailEvery)
		must(os.RemoveAll(m.dir))
		m.first = joinFlags(c.others(m))
		c.start(m)
		c.await("the old member of "+m.name()+" is gone", func(now view) bool {
			return len(now.voters) == 3 && (now.id[m] != v.id[m] || !slices.Contains(now.voters, m))
		})
	}},
	{name: "scale", needs: standbys, run: func(c *cluster, _ view) {
		for _, size := range []int{5, 3, 1, 3} {
			c.scale(size)
			nap(time.Second)
		}
	}},
	{name: "scale-in-storm", needs: standbys, run: func(c *cluster, _ view) {
		c.storm(func() {
			for _, size := range []int{5, 3, 1, 3} {
				c.setSize(size)
				time.Sleep(2 * time.Second)
				nap(3 * time.Second)
			}
		})
		c.scale(3)
	}},
}

func findFault(name string) fault {
	at := slices.IndexFunc(faults, func(f fault) bool { return f.name == name })
	if at < 0 {
		panic("no such fault: " + name)
	}
	return faults[at]
}

// chooseFaults takes names, and "any" for one of the faults that every cluster can have.
func chooseFaults(list string) (chosen []fault, needs shape) {
	common := slices.DeleteFunc(slices.Clone(faults), func(f fault) bool { return f.needs != plain })
	for _, name := range strings.Split(list, ",") {
		switch name {
		case "none":
		case "with-standbys":
			needs = standbys
		case "any":
			chosen = append(chosen, pick(common...))
		default:
			chosen = append(chosen, findFault(name))
			needs = max(needs, findFault(name).needs)
		}
	}
	return chosen, needs
}

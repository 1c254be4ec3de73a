package main

import (
	"fmt"
	"slices"
	"syscall"
	"time"
)

// What can be done to machines, and to which ones.

func one(m *machine) []*machine           { return []*machine{m} }
func leader(v view) []*machine            { return one(v.leader) }
func follower(v view) []*machine          { return one(pick(v.followers()...)) }
func everyVoter(v view) []*machine        { return v.voters }
func leaderAndFollower(v view) []*machine { return append(follower(v), v.leader) }

// A harm begins, and returns what ends it.
type harm func(c *cluster, ms []*machine) (mend func())

func ended(sig syscall.Signal) harm {
	return func(c *cluster, ms []*machine) func() {
		c.signal(sig, ms...)
		return func() {
			for _, m := range ms {
				c.start(m)
			}
		}
	}
}

var killed = ended(syscall.SIGKILL)

func paused(c *cluster, ms []*machine) func() {
	c.signal(syscall.SIGSTOP, ms...)
	return func() { c.signal(syscall.SIGCONT, ms...) }
}

func network(rules func(c *cluster, ms, rest []*machine)) harm {
	return func(c *cluster, ms []*machine) func() {
		rules(c, ms, c.others(ms...))
		return c.reconnect
	}
}

// With this, data is lost in one direction only: TCP's bare acknowledgements pass, so the other direction goes on.
const dataOnly = "tcp flags & psh == psh"

var (
	isolated = network(func(c *cluster, ms, rest []*machine) { c.cut(ms, rest) })
	mute     = network(func(c *cluster, ms, rest []*machine) { c.drop(ms, rest, dataOnly) })
	deaf     = network(func(c *cluster, ms, rest []*machine) { c.drop(rest, ms, dataOnly) })
	// A firewall: the connections that it opens work, and those to it do not.
	walled = network(func(c *cluster, ms, rest []*machine) { c.drop(rest, ms, fmt.Sprintf("tcp dport %d", peerPort)) })
	lossy  = network(func(c *cluster, ms, rest []*machine) {
		c.drop(ms, rest, "numgen random mod 100 < 20")
		c.drop(rest, ms, "numgen random mod 100 < 20")
	})
)

func hit(h harm, whom func(view) []*machine) func(*cluster, view) {
	return func(c *cluster, v view) {
		mend := h(c, whom(v))
		time.Sleep(c.hold())
		mend()
	}
}

// replaced harms a voter until another machine votes in its place.
func replaced(h harm, whom func(view) []*machine) func(*cluster, view) {
	return func(c *cluster, v view) {
		victim := whom(v)[0]
		mend := h(c, one(victim))
		c.await("another votes in place of "+victim.name(), func(now view) bool {
			return len(now.voters) == len(v.voters) && !slices.Contains(now.voters, victim)
		})
		nap(4 * time.Second) // sometimes beyond its removal
		mend()
	}
}

func drained(whom func(view) []*machine) func(*cluster, view) {
	return func(c *cluster, v view) {
		m := whom(v)[0]
		c.order("/understudy/v1/drain", `{"ID":"`+v.id[m]+`"}`, "not found")
		c.await(m.name()+" is drained", func(now view) bool { return now.id[m] == "" && len(now.voters) == 3 })
	}
}

func (c *cluster) setSize(size int) {
	c.order("/understudy/v1/policy/set", fmt.Sprintf(`{"fields":[{"name":"activeSize","value":"%d"}]}`, size))
}

func (c *cluster) scale(size int) {
	c.setSize(size)
	c.await(fmt.Sprintf("%d voters", size), func(v view) bool { return len(v.voters) == size })
}

// admit adds a spare machine as a member, and starts it.
func (c *cluster) admit(path, more string) *machine {
	m := c.machines[slices.IndexFunc(c.machines, func(m *machine) bool { return m.first == nil })]
	c.order(path, `{"peerURLs":["`+m.peerURL()+`"]`+more+`}`, "exists")
	v := c.await(m.name()+" is a member", func(v view) bool { return v.id[m] != "" })
	m.first = initialCluster(slices.Concat(v.voters, v.learners), "existing")
	c.start(m)
	return m
}

// storm harms random machines, one fault after the other without waiting for a recovery, while `during` runs.
func (c *cluster) storm(during func()) {
	over, calm := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(calm)
		for {
			select {
			case <-over:
				return
			default:
			}
			victims := one(pick(c.machines...))
			if v, err := c.look(); err == nil && roll(2) == 0 {
				victims = leader(v)
			}
			if second := pick(c.machines...); roll(4) == 0 && second != victims[0] {
				victims = append(victims, second)
			}
			mend := pick(killed, killed, paused, isolated, isolated, mute, deaf, lossy)(c, victims)
			c.count("blow in a storm")
			nap(3 * c.election)
			mend()
			nap(time.Second + 2*c.election)
		}
	}()
	defer func() { close(over); <-calm }()
	during()
}

func (c *cluster) count(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.done[name]++
}

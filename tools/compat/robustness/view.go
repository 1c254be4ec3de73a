package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"
)

// What the cluster says about itself, asked through the JSON gateway, and how to wait for it.

var web = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}

// call uses the JSON gateway. A standby answers with a redirect, which is an error here.
func call(m *machine, path, body string, timeout time.Duration, answer any) error {
	client := *web
	client.Timeout = timeout
	response, err := client.Post("http://"+m.endpoint()+path, "application/json", strings.NewReader(body))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s at %s: %d %s", path, m, response.StatusCode, bytes.TrimSpace(text))
	}
	if answer == nil {
		return nil
	}
	return json.Unmarshal(text, answer)
}

type status struct {
	Header struct {
		MemberID string `json:"member_id"`
		Revision int64  `json:"revision,string"`
	}
	Leader    string
	RaftTerm  int64 `json:",string"`
	IsLearner bool
}

func statusOf(m *machine) (s status, err error) {
	if !m.running() {
		return s, fmt.Errorf("%s does not run", m)
	}
	return s, call(m, "/v3/maintenance/status", "{}", 2*time.Second, &s)
}

// view is the cluster as the leader of the highest term sees it.
type view struct {
	leader           *machine
	term             int64
	voters, learners []*machine
	id               map[*machine]string
}

func (v view) followers() []*machine {
	return slices.DeleteFunc(slices.Clone(v.voters), func(m *machine) bool { return m == v.leader })
}

func (c *cluster) look() (v view, err error) {
	for _, m := range c.machines {
		if s, err := statusOf(m); err == nil && s.Leader == s.Header.MemberID && s.RaftTerm > v.term {
			v.leader, v.term = m, s.RaftTerm
		}
	}
	if v.leader == nil {
		return v, fmt.Errorf("no leader")
	}
	var list struct {
		Members []struct {
			ID        string
			PeerURLs  []string
			IsLearner bool
		}
	}
	if err := call(v.leader, "/v3/cluster/member/list", "{}", 2*time.Second, &list); err != nil {
		return v, err
	}
	v.id = map[*machine]string{}
	for _, member := range list.Members {
		m := c.machines[slices.IndexFunc(c.machines, func(m *machine) bool { return m.peerURL() == member.PeerURLs[0] })]
		v.id[m] = member.ID
		if member.IsLearner {
			v.learners = append(v.learners, m)
		} else {
			v.voters = append(v.voters, m)
		}
	}
	return v, nil
}

// stuck is the panic for something that must happen in the end, and did not.
type stuck string

func (c *cluster) until(what string, try func() error) {
	began := time.Now()
	for {
		err := try()
		if err == nil {
			c.note("reached: %s", what)
			return
		}
		if time.Since(began) > patience {
			panic(stuck(fmt.Sprintf("not within %v: %s: %v", patience, what, err)))
		}
		time.Sleep(150 * time.Millisecond)
	}
}

func (c *cluster) await(what string, reached func(view) bool) (v view) {
	c.until(what, func() (err error) {
		if v, err = c.look(); err == nil && !reached(v) {
			err = fmt.Errorf("leader %v, voters %v, learners %v", v.leader, v.voters, v.learners)
		}
		return err
	})
	return v
}

// whole waits until every voter answers a linearizable read.
func (c *cluster) whole() view {
	return c.await("all voters serve", func(v view) bool {
		return !slices.ContainsFunc(v.voters, func(m *machine) bool {
			return call(m, "/v3/kv/range", `{"key":"AA=="}`, 2*time.Second, nil) != nil
		})
	})
}

// order sends a command to whoever leads, until it is accepted, or refused with one of the `fine` texts.
func (c *cluster) order(path, body string, fine ...string) {
	c.until(path+" "+body, func() error {
		v, err := c.look()
		if err == nil {
			err = call(v.leader, path, body, 10*time.Second, nil)
		}
		if err != nil && slices.ContainsFunc(fine, func(text string) bool { return strings.Contains(err.Error(), text) }) {
			return nil
		}
		return err
	})
}

func within(what string, wait func()) {
	over := make(chan struct{})
	go func() { wait(); close(over) }()
	select {
	case <-over:
	case <-time.After(patience):
		panic(stuck(fmt.Sprintf("not within %v: %s", patience, what)))
	}
}

// settled waits until the members have stayed the same for two seconds.
func (c *cluster) settled() view {
	var before view
	var since time.Time
	c.await("the members stay the same", func(v view) bool {
		if !slices.Equal(v.voters, before.voters) || !slices.Equal(v.learners, before.learners) {
			before, since = v, time.Now()
		}
		return c.shape == plain || time.Since(since) > 2*time.Second
	})
	return c.whole()
}

// explain writes down what each machine says about itself and the cluster.
func (c *cluster) explain() {
	for _, m := range c.machines {
		for _, path := range []string{"/v3/maintenance/status", "/understudy/v1/cluster/status", "/understudy/v1/standby/list"} {
			var answer json.RawMessage
			err := call(m, path, "{}", 2*time.Second, &answer)
			c.note("%s %s: %v %s", m, path, err, answer)
		}
	}
}

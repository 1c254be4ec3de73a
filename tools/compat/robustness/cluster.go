package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// The machines of a round, and their processes.

const (
	clientPort = 20379
	peerPort   = 20380
	// How long anything may take that must happen in the end. Generous, for busy machines.
	patience = 60 * time.Second
)

type machine struct {
	n     int
	dir   string
	first []string // the flags that tell it how to find its cluster

	mu      sync.Mutex
	process *os.Process
	ended   chan struct{}
	mayEnd  bool
	paused  bool
}

func (m *machine) name() string     { return "n" + strconv.Itoa(m.n) }
func (m *machine) String() string   { return m.name() }
func (m *machine) ip() string       { return fmt.Sprintf("10.77.%d.2", m.n) }
func (m *machine) endpoint() string { return fmt.Sprintf("%s:%d", m.ip(), clientPort) }
func (m *machine) peerURL() string  { return fmt.Sprintf("http://%s:%d", m.ip(), peerPort) }

func (m *machine) running() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.process != nil && !m.paused
}

type cluster struct {
	etcd     bool
	command  []string
	flags    []string
	dir      string
	machines []*machine
	began    time.Time
	election time.Duration
	hold     func() time.Duration // how long a fault lasts
	shape    shape

	mu      sync.Mutex
	crashes []string
	done    map[string]int
}

func (c *cluster) note(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "%s %6.2f %s\n", time.Now().Format("15:04:05.000"), time.Since(c.began).Seconds(), fmt.Sprintf(format, args...))
}

func (c *cluster) others(not ...*machine) []*machine {
	return slices.DeleteFunc(slices.Clone(c.machines), func(m *machine) bool { return slices.Contains(not, m) })
}

func initialCluster(ms []*machine, state string) []string {
	var parts []string
	for _, m := range ms {
		parts = append(parts, m.name()+"="+m.peerURL())
	}
	return []string{"--initial-cluster", strings.Join(parts, ","), "--initial-cluster-state", state}
}

func joinFlags(ms []*machine) []string {
	var urls []string
	for _, m := range ms {
		urls = append(urls, "http://"+m.endpoint())
	}
	return []string{"--join", strings.Join(urls, ",")}
}

func (c *cluster) start(m *machine) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.process != nil {
		return
	}
	client := "http://" + m.endpoint()
	cmd := exec.Command("ip", slices.Concat([]string{"netns", "exec", m.name()}, c.command, []string{
		"--name", m.name(), "--data-dir", m.dir, "--listen-client-urls", client, "--advertise-client-urls", client,
		"--listen-peer-urls", m.peerURL(), "--initial-advertise-peer-urls", m.peerURL(),
	}, m.first, c.flags)...)
	log, err := os.OpenFile(filepath.Join(c.dir, m.name()+".log"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	must(err)
	defer log.Close()
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(cmd.Start())
	c.note("start %s", m)
	ended := make(chan struct{})
	m.process, m.ended, m.mayEnd, m.paused = cmd.Process, ended, false, false
	go func() {
		err := cmd.Wait()
		m.mu.Lock()
		expected := m.mayEnd
		m.process = nil
		m.mu.Unlock()
		if !expected {
			c.note("%s ended by itself: %v", m, err)
			c.mu.Lock()
			c.crashes = append(c.crashes, fmt.Sprintf("%s ended by itself: %v", m, err))
			c.mu.Unlock()
		}
		close(ended)
	}()
}

func (c *cluster) signal(sig syscall.Signal, ms ...*machine) {
	c.note("%v %v", sig, ms)
	var waits []chan struct{}
	for _, m := range ms {
		m.mu.Lock()
		if m.process != nil {
			m.paused = sig == syscall.SIGSTOP
			if sig == syscall.SIGKILL || sig == syscall.SIGTERM {
				m.mayEnd = true
				waits = append(waits, m.ended)
			}
			m.process.Signal(sig)
		}
		m.mu.Unlock()
	}
	for _, ended := range waits {
		<-ended
	}
}

func (c *cluster) kill(ms ...*machine) { c.signal(syscall.SIGKILL, ms...) }

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// standbyCount is at least one, except for etcd, so that some clients of every round are forwarded.
func (c *cluster) standbyCount() int {
	switch {
	case c.etcd:
		return 0
	case c.shape == standbys:
		return 2
	}
	return 1
}

// machineCount counts the voters, the standbys and the spares, which is also their order.
func (c *cluster) machineCount() int {
	count := 3 + c.standbyCount()
	if c.shape == spares {
		count += 2
	}
	return count
}

func (c *cluster) boot() {
	for _, m := range c.machines[:3] {
		m.first = initialCluster(c.machines[:3], "new")
		c.start(m)
	}
	v := c.whole()
	count := c.standbyCount()
	if count == 0 {
		return
	}
	for _, m := range c.machines[3 : 3+count] {
		m.first = joinFlags(c.machines[:3])
		if c.shape != standbys {
			m.first = append(m.first, "--role=standby-only")
		}
		c.start(m)
	}
	c.until("the standbys are registered", func() (err error) {
		var list struct{ Standbys []any }
		if err = call(v.leader, "/understudy/v1/standby/list", "{}", 2*time.Second, &list); err == nil && len(list.Standbys) < count {
			err = fmt.Errorf("only %d", len(list.Standbys))
		}
		return err
	})
}

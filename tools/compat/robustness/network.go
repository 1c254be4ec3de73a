package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// Every machine has a network namespace of its own. They reach each other through the namespace of this process, which
// routes, and drops what a fault says. Clients are in this namespace, so they also reach a machine that is cut off.

func shell(script string) {
	if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
		panic(fmt.Sprintf("%s: %v: %s", script, err, out))
	}
}

// enterNamespaces runs this program again with a network and mounts of its own, so that nothing else is touched.
func enterNamespaces() {
	if os.Getenv("ROBUSTNESS_INSIDE") != "" {
		return
	}
	self, err := os.Executable()
	must(err)
	unshare, err := exec.LookPath("unshare")
	must(err)
	args := []string{"unshare", "--net", "--mount"}
	if os.Geteuid() != 0 {
		args = append(args, "--map-root-user")
	}
	must(syscall.Exec(unshare, slices.Concat(args, []string{self}, os.Args[1:]), append(os.Environ(), "ROBUSTNESS_INSIDE=1")))
}

func (c *cluster) buildNetwork(count int) {
	script := "mount -t tmpfs none /run; ip link set lo up; echo 1 >/proc/sys/net/ipv4/ip_forward\n"
	for n := 1; n <= count; n++ {
		script += strings.ReplaceAll(`ip netns add n@; ip link add h@ type veth peer name e0 netns n@
			ip addr add 10.77.@.1/24 dev h@; ip link set h@ up
			printf 'link set lo up\naddr add 10.77.@.2/24 dev e0\nlink set e0 up\nroute add default via 10.77.@.1\n' | ip -n n@ -b -
			`, "@", strconv.Itoa(n))
		c.machines = append(c.machines, &machine{n: n, dir: filepath.Join(c.dir, "n"+strconv.Itoa(n))})
	}
	shell(script + "nft 'add table ip faults; add chain ip faults cut { type filter hook forward priority 0; }'")
}

// drop loses the packets from some machines to others, if they also match `only`.
func (c *cluster) drop(from, to []*machine, only string) {
	set := func(ms []*machine) string {
		var ips []string
		for _, m := range ms {
			ips = append(ips, m.ip())
		}
		return "{ " + strings.Join(ips, ", ") + " }"
	}
	c.note("drop %v -> %v %s", from, to, only)
	shell(fmt.Sprintf("nft 'add rule ip faults cut ip saddr %s ip daddr %s %s drop'", set(from), set(to), only))
}

func (c *cluster) cut(a, b []*machine) {
	c.drop(a, b, "")
	c.drop(b, a, "")
}

func (c *cluster) reconnect() {
	c.note("network whole")
	shell("nft flush chain ip faults cut")
}

// Package testserver takes the place of the package of that name in k8s.io/apiserver, which runs an etcd inside of each
// test: this one runs the server of this repository, by the command in UNDERSTUDY_SERVER. If ENDPOINT_ROLE is
// "standby", the endpoint that the tests know is a standby of that server.
package testserver

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/url"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	storagetesting "k8s.io/apiserver/pkg/storage/testing"
)

// patience is how long a server may take to start, on a slow machine too.
const patience = time.Minute

// NewTestConfig describes a cluster of one. Tests change what they care about; RunEtcd makes flags of it.
func NewTestConfig(t testing.TB) *embed.Config {
	config := embed.NewConfig()
	config.Dir = t.TempDir()
	client, peer := freeURL(), freeURL()
	config.ListenClientUrls, config.AdvertiseClientUrls = client, client
	config.ListenPeerUrls, config.AdvertisePeerUrls = peer, peer
	return config
}

// RunEtcd starts a server, which ends with the test, and returns a client that records its calls, as the tests expect.
func RunEtcd(t testing.TB, config *embed.Config) *kubernetes.Client {
	t.Helper()
	if config == nil {
		config = NewTestConfig(t)
	}
	running := startCluster(t, config)
	tls, err := config.ClientTLSInfo.ClientConfig()
	if err != nil {
		t.Fatal(err)
	}
	endpoint := config.ListenClientUrls[0].String()
	client, err := kubernetes.New(clientv3.Config{Endpoints: []string{endpoint}, TLS: tls, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	if err := answers(running, client.Client); err != nil {
		t.Fatalf("the server does not answer: %v", err)
	}
	recorder := storagetesting.NewKubernetesRecorder(client.Kubernetes)
	client.Kubernetes, client.KV = recorder, storagetesting.NewKVRecorder(client.KV, recorder)
	return client
}

// startCluster returns a context that ends with the server at the client URL of config.
func startCluster(t testing.TB, config *embed.Config) context.Context {
	if os.Getenv("ENDPOINT_ROLE") != "standby" {
		return startMember(t, config)
	}
	member := *config
	member.Dir, member.ListenClientUrls, member.ListenPeerUrls = t.TempDir(), freeURL(), freeURL()
	member.ListenClientUrls[0].Scheme = config.ListenClientUrls[0].Scheme
	startMember(t, &member)
	join := "--join=" + member.ListenPeerUrls[0].String()
	return start(t, append(flags(config), "--name=standby", "--role=standby-only", join))
}

func startMember(t testing.TB, config *embed.Config) context.Context {
	return start(t, append(flags(config), "--initial-cluster=default="+config.ListenPeerUrls[0].String()))
}

func flags(config *embed.Config) []string {
	client, peer := config.ListenClientUrls[0].String(), config.ListenPeerUrls[0].String()
	given := []string{
		"--log-level=error",
		"--data-dir=" + config.Dir,
		"--listen-client-urls=" + client,
		"--advertise-client-urls=" + client,
		"--listen-peer-urls=" + peer,
		"--initial-advertise-peer-urls=" + peer,
		"--quota-backend-bytes=" + strconv.FormatInt(config.QuotaBackendBytes, 10),
	}
	if every := config.WatchProgressNotifyInterval; every != 0 {
		given = append(given, "--experimental-watch-progress-notify-interval="+every.String())
	}
	for flag, file := range map[string]string{
		"--cert-file=":       config.ClientTLSInfo.CertFile,
		"--key-file=":        config.ClientTLSInfo.KeyFile,
		"--trusted-ca-file=": config.ClientTLSInfo.TrustedCAFile,
	} {
		if file != "" {
			given = append(given, flag+file)
		}
	}
	return given
}

// start returns a context that ends with the server.
func start(t testing.TB, flags []string) context.Context {
	command := strings.Fields(os.Getenv("UNDERSTUDY_SERVER"))
	server := exec.Command(command[0], append(command[1:], flags...)...)
	server.Stdout, server.Stderr = t.Output(), t.Output()
	// A test that panics cleans nothing up.
	server.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	running, ended := context.WithCancel(context.Background())
	go func() {
		server.Wait()
		ended()
	}()
	t.Cleanup(func() {
		server.Process.Kill()
		<-running.Done()
	})
	return running
}

// answers repeats a read until it succeeds; the client pauses between its own attempts.
func answers(running context.Context, client *clientv3.Client) error {
	ctx, cancel := context.WithTimeout(running, patience)
	defer cancel()
	for {
		_, err := client.Get(ctx, "is anybody there")
		if err == nil || ctx.Err() != nil {
			return err
		}
	}
}

// freeURL has a port from below those that the system gives to outgoing connections: such a one could be taken again
// before the server listens.
func freeURL() []url.URL {
	for {
		address := fmt.Sprintf("127.0.0.1:%d", 10_240+rand.IntN(20_000))
		if listener, err := net.Listen("tcp", address); err == nil {
			listener.Close()
			return []url.URL{{Scheme: "http", Host: address}}
		}
	}
}

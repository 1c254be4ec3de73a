// Command writer uses a cluster as an application would, with etcd's own Go client and its default settings.
//
//	writer put ENDPOINT PREFIX   begins a put of a new key every 200 ms, until its standard input ends
//	writer get ENDPOINT          prints the revision of each of those keys
//	writer fill ENDPOINT BYTES   writes values of that size until the store is full
//
// All print lines of JSON. WRITER_CA is the CA as PEM, and WRITER_PASSWORD the password of root.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strconv"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	. "understudy.dev/compat/harness"
)

const (
	interval = 200 * time.Millisecond
	deadline = 5 * time.Second
)

type outcome struct {
	Key      string `json:"key"`
	EndedMs  int64  `json:"endedMs"`
	Revision int64  `json:"revision,omitempty"`
	Error    string `json:"error,omitempty"`
}

func main() {
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM([]byte(os.Getenv("WRITER_CA")))
	client := Must(clientv3.New(clientv3.Config{
		Endpoints:   []string{os.Args[2]},
		TLS:         &tls.Config{RootCAs: trusted},
		Username:    "root",
		Password:    os.Getenv("WRITER_PASSWORD"),
		DialTimeout: time.Minute,
		Logger:      zap.NewNop(),
	}))
	defer client.Close()
	switch os.Args[1] {
	case "get":
		get(client)
	case "fill":
		fill(client, Must(strconv.Atoi(os.Args[3])))
	default:
		put(client, os.Args[3])
	}
}

func put(client *clientv3.Client, prefix string) {
	ended := make(chan struct{})
	go func() {
		io.Copy(io.Discard, os.Stdin)
		close(ended)
	}()
	go logConnection(client)
	var calls sync.WaitGroup
	defer calls.Wait()
	ticks := time.Tick(interval)
	for n := 0; ; n++ {
		select {
		case <-ended:
			return
		case <-ticks:
			calls.Go(func() { report(putOne(client, fmt.Sprintf("%s%d", prefix, n))) })
		}
	}
}

// logConnection tells a wait for a connection from a wait for an answer.
func logConnection(client *clientv3.Client) {
	connection := client.ActiveConnection()
	for state := connection.GetState(); connection.WaitForStateChange(client.Ctx(), state); {
		state = connection.GetState()
		fmt.Fprintln(os.Stderr, time.Now().UTC().Format("2006-01-02T15:04:05.000Z"), "connection", state)
	}
}

func putOne(client *clientv3.Client, key string) outcome {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	answer, err := client.Put(ctx, key, "written")
	if err != nil {
		return outcome{Key: key, EndedMs: time.Now().UnixMilli(), Error: err.Error()}
	}
	return outcome{Key: key, EndedMs: time.Now().UnixMilli(), Revision: answer.Header.Revision}
}

func get(client *clientv3.Client) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	revisions := map[string]int64{}
	for _, one := range Must(client.Get(ctx, "\x00", clientv3.WithRange(fillPrefix), clientv3.WithKeysOnly())).Kvs {
		revisions[string(one.Key)] = one.ModRevision
	}
	report(revisions)
}

// report makes one write of each line, so that those of concurrent calls do not mix.
func report(value any) {
	os.Stdout.Write(append(Must(json.Marshal(value)), '\n'))
}

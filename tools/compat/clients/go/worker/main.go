// A worker that takes turns with its copies by a mutex, and watches the key that they write. It runs until it is killed.
//
//	worker ENDPOINTS CA_FILE USER PASSWORD LOCK_FILE [sync]
//
// It prints "wrote V" and "saw V" with the key's version, and "fault: WHAT" for anything that must not happen.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"os"
	"strings"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	. "understudy.dev/compat/harness"
)

const (
	key         = "app/counter"
	holdTime    = 100 * time.Millisecond
	callTimeout = 5 * time.Second
)

func main() {
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(Must(os.ReadFile(os.Args[2])))
	config := clientv3.Config{
		Endpoints:            strings.Split(os.Args[1], ","),
		TLS:                  &tls.Config{RootCAs: trusted},
		Username:             os.Args[3],
		Password:             os.Args[4],
		DialTimeout:          time.Minute,
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: 3 * time.Second,
		Logger:               zap.NewNop(),
	}
	if len(os.Args) > 6 {
		config.AutoSyncInterval = 10 * time.Second
	}
	client := Must(clientv3.New(config))
	go watch(client)
	work(client, Must(os.Create(os.Args[5])))
}

// The kernel's lock on a file shows whether two workers hold the mutex, without a question to the store.
func work(client *clientv3.Client, witness *os.File) {
	session := Must(concurrency.NewSession(client))
	go func() {
		<-session.Done()
		fault("the session has ended")
	}()
	mutex := concurrency.NewMutex(session, "app/mutex")
	for {
		retry("lock", mutex.Lock)
		if syscall.Flock(int(witness.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
			fault("another worker holds the mutex too")
		}
		retry("write", func(ctx context.Context) error {
			response, err := client.Txn(ctx).If(mutex.IsOwner()).Then(clientv3.OpPut(key, ""), clientv3.OpGet(key)).Commit()
			if err != nil {
				return err
			}
			if !response.Succeeded {
				fault("the mutex was taken away")
			}
			fmt.Println("wrote", response.Responses[1].GetResponseRange().Kvs[0].Version)
			return nil
		})
		time.Sleep(holdTime)
		syscall.Flock(int(witness.Fd()), syscall.LOCK_UN)
		retry("unlock", mutex.Unlock)
	}
}

// One watch for the whole run. The library resumes it, so it must never end.
func watch(client *clientv3.Client) {
	for response := range client.Watch(context.Background(), key, clientv3.WithRev(1)) {
		if response.Err() != nil {
			fault("the watch has failed: " + response.Err().Error())
		}
		for _, event := range response.Events {
			fmt.Println("saw", event.Kv.Version)
		}
	}
	fault("the watch has ended")
}

func retry(what string, call func(context.Context) error) {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		err := call(ctx)
		cancel()
		if err == nil {
			return
		}
		log.Println(what, err)
		time.Sleep(holdTime)
	}
}

func fault(what string) {
	fmt.Println("fault:", what)
	os.Exit(1)
}

// Command apiserver has an API server of Kubernetes keep its objects on three voters. It carries out the cases of
// ../../test/e2e/apiserver.long.test.ts, one after the other on the same objects.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/watch"
	. "understudy.dev/compat/harness"
)

// 20 MB in all, in objects that each fit into a request.
const (
	largeObjects = 40
	largeSize    = 500_000
)

const (
	creates  = 1000
	creators = 10
	restarts = 3
)

func main() {
	os.Setenv("KUBE_INTEGRATION_ETCD_URL", os.Getenv("COMPAT_ENDPOINTS"))
	server := startFirst()
	CarryOut([]Case{
		{"20 MB of one resource", func(ctx context.Context) {
			for i := range largeObjects {
				Must(create(ctx, server, fmt.Sprintf("large-%02d", i), strings.Repeat("x", largeSize)))
			}
			expectLarge(ctx, server)
		}},
		{"restarts", func(ctx context.Context) {
			for range restarts {
				server.stop()
				server, _ = start()
				expectLarge(ctx, server)
			}
		}},
		{"creates across a failover", func(ctx context.Context) {
			createAcrossFailover(ctx, server)
		}},
	})
	server.stop()
}

func create(ctx context.Context, server apiServer, name, text string) (*unstructured.Unstructured, error) {
	object := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": definition.Spec.Group + "/" + definition.Spec.Versions[0].Name,
		"kind":       definition.Spec.Names.Kind,
		"metadata":   map[string]any{"name": name},
		"text":       text,
	}}
	return server.objects.Create(ctx, object, meta.CreateOptions{})
}

// expectLarge lists from etcd and from the server's cache, which it may have to fill first.
func expectLarge(ctx context.Context, server apiServer) {
	for _, version := range []string{"", "0"} {
		size := 0
		for _, object := range list(ctx, server, version).Items {
			text, _, _ := unstructured.NestedString(object.Object, "text")
			size += len(text)
		}
		Expect("bytes listed", size, largeObjects*largeSize)
	}
}

// list repeats what fails: a server that has just started does not know the resource yet, and a lost leader costs a read.
func list(ctx context.Context, server apiServer, version string) *unstructured.UnstructuredList {
	for {
		found, err := server.objects.List(ctx, meta.ListOptions{ResourceVersion: version})
		if err == nil {
			return found
		}
		if ctx.Err() != nil {
			panic(err)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// createAcrossFailover expects that no create fails, that every list has what was created before it was asked for,
// and that a watch is told each create once.
func createAcrossFailover(ctx context.Context, server apiServer) {
	since := list(ctx, server, "").GetResourceVersion()
	events := Must(server.objects.Watch(ctx, meta.ListOptions{ResourceVersion: since}))
	defer events.Stop()

	var created names
	var failures names
	stale := make(chan []string)
	done := make(chan struct{})
	go func() { stale <- listUntil(ctx, server, &created, done) }()
	createSmall(ctx, server, 0, creates/3, &created, &failures)
	// No create is in flight: one on the killed member's connection would fail, since etcd's client does not retry writes.
	Ask("kill")
	createSmall(ctx, server, creates/3, creates, &created, &failures)
	close(done)

	Expect("failed creates", failures.all(), []string{})
	Expect("objects that were created and not listed then", <-stale, []string(nil))
	told := sets.New[string]()
	for told.Len() < creates {
		select {
		case event := <-events.ResultChan():
			object, isObject := event.Object.(*unstructured.Unstructured)
			if event.Type != watch.Added || !isObject || told.Has(object.GetName()) {
				panic(fmt.Sprintf("the watch tells %v after %d creates: %v", event.Type, told.Len(), event.Object))
			}
			told.Insert(object.GetName())
		case <-ctx.Done():
			panic(fmt.Sprintf("the watch told %d of %d creates", told.Len(), creates))
		}
	}
}

// createSmall creates the objects with the numbers from `from` to before `to`, several at a time, and waits for them.
func createSmall(ctx context.Context, server apiServer, from, to int, created, failures *names) {
	next := make(chan int)
	var creating sync.WaitGroup
	for range creators {
		creating.Go(func() {
			for i := range next {
				name := fmt.Sprintf("small-%04d", i)
				if _, err := create(ctx, server, name, ""); err != nil {
					failures.add(err.Error())
				} else {
					created.add(name)
				}
			}
		})
	}
	for i := from; i < to; i++ {
		next <- i
	}
	close(next)
	creating.Wait()
}

// listUntil lists again and again, and returns what was missing though it had been created before.
func listUntil(ctx context.Context, server apiServer, created *names, done <-chan struct{}) (missing []string) {
	for {
		before := created.all()
		listed := sets.New[string]()
		for _, object := range list(ctx, server, "").Items {
			listed.Insert(object.GetName())
		}
		for _, name := range before {
			if !listed.Has(name) {
				missing = append(missing, name)
			}
		}
		select {
		case <-done:
			return missing
		default:
		}
	}
}

// names are gathered by many at a time.
type names struct {
	mutex  sync.Mutex
	listed []string
}

func (n *names) add(name string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.listed = append(n.listed, name)
}

func (n *names) all() []string {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return append([]string{}, n.listed...)
}

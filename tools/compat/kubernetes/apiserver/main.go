// Command apiserver has an API server of Kubernetes keep its objects on three voters. It carries out the cases of
// ../../test/e2e/apiserver.long.test.ts, one after the other on the same objects.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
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

const retryText = "retry"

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
		{"creates while the leader is killed", func(ctx context.Context) {
			createWhileLeaderIsKilled(ctx, server)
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

// createWhileLeaderIsKilled expects that every list has what was created before it was asked for, and that a watch is
// told each create once. The kill may interrupt one create of each creator; no other create may fail.
func createWhileLeaderIsKilled(ctx context.Context, server apiServer) {
	since := list(ctx, server, "").GetResourceVersion()
	events := Must(server.objects.Watch(ctx, meta.ListOptions{ResourceVersion: since}))
	defer events.Stop()

	var created, createdByRetry, failures names
	var killBegun, killDone atomic.Bool
	next := make(chan int)
	var creating sync.WaitGroup
	for range creators {
		creating.Go(func() {
			wasInterrupted := false
			for i := range next {
				name := fmt.Sprintf("small-%04d", i)
				_, err := create(ctx, server, name, "")
				if hasUnknownOutcome(err) && killBegun.Load() && !wasInterrupted {
					wasInterrupted = true
					fmt.Fprintf(os.Stderr, "retrying the create of %s: %v\n", name, err)
					// etcd's client does not retry writes. The retry shows whether the first attempt was applied.
					if _, err = create(ctx, server, name, retryText); err == nil {
						createdByRetry.add(name)
					} else if apierrors.IsAlreadyExists(err) {
						err = nil
					}
				}
				if err != nil {
					failures.add(err.Error())
				} else {
					created.add(name)
				}
			}
		})
	}
	stale := make(chan []string)
	done := make(chan struct{})
	go func() { stale <- listUntil(ctx, server, &created, done) }()
	for i := 0; i < creates || !killDone.Load(); i++ {
		if i == creates/3 {
			killBegun.Store(true)
			go func() {
				Ask("kill")
				killDone.Store(true)
			}()
		}
		next <- i
	}
	close(next)
	creating.Wait()
	close(done)

	Expect("failed creates", failures.all(), []string{})
	Expect("objects that were created and not listed then", <-stale, []string(nil))
	expectEachOnce(ctx, events, len(created.all()), sets.New(createdByRetry.all()...))
}

// hasUnknownOutcome is true for a failure of the storage, such as a broken connection, and false for a refusal.
func hasUnknownOutcome(err error) bool {
	status, isStatus := err.(apierrors.APIStatus)
	return isStatus && status.Status().Code >= 500
}

// expectEachOnce expects one event for each object, with the text of the attempt that created it.
func expectEachOnce(ctx context.Context, events watch.Interface, count int, createdByRetry sets.Set[string]) {
	told := sets.New[string]()
	for told.Len() < count {
		select {
		case event := <-events.ResultChan():
			object, isObject := event.Object.(*unstructured.Unstructured)
			if event.Type != watch.Added || !isObject || told.Has(object.GetName()) {
				panic(fmt.Sprintf("the watch tells %v after %d creates: %v", event.Type, told.Len(), event.Object))
			}
			name := object.GetName()
			Expect(name+" has the text of a retry", object.Object["text"] == retryText, createdByRetry.Has(name))
			told.Insert(name)
		case <-ctx.Done():
			panic(fmt.Sprintf("the watch told %d of %d creates", told.Len(), count))
		}
	}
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

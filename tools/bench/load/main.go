// Command load puts one load on a cluster with etcd's Go client. Its only argument is a Shape as JSON, and its last
// line of output is a Result as JSON. ../src/measure.ts has the same two types.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
)

// Shape describes a load. Each operation reads only the fields that it needs.
type Shape struct {
	Op string
	// The puts of a fan-out go to this endpoint.
	Leader string
	// Connections go to them in turn. The leader's comes first, if it is among them.
	Endpoints   []string
	Clients     int
	Connections int
	// A load ends after so many requests, or else after so many seconds.
	Requests   int
	Seconds    float64
	PerSecond  float64
	ValueBytes int
	// The limit for each request of a loop; 0 for requestTimeout.
	TimeoutSeconds float64
	// Requests use the keys from FirstKey to FirstKey+Keys-1.
	FirstKey int
	Keys     int
	Watchers int
	// The time between two compactions; 0 for none.
	CompactSeconds float64
	// Bystanders hold so many leases, through this member.
	Leases        int
	LeaseEndpoint string
	// With these, the connections use TLS and authentication.
	CaFile string
	Token  string
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: load SHAPE")
	}
	var shape Shape
	check(json.Unmarshal([]byte(os.Args[1]), &shape))
	check(json.NewEncoder(os.Stdout).Encode(run(shape)))
}

func run(shape Shape) Result {
	switch shape.Op {
	case "put":
		return measure(shape, shape.loop(), put(shape))
	case "put-many":
		return measure(shape, closedLoop, putMany(shape))
	case "delete":
		return deletion(shape)
	case "get":
		return measure(shape, shape.loop(), get(shape))
	case "list":
		return measure(shape, closedLoop, list(shape))
	case "update":
		return measure(shape, closedLoop, update(shape))
	case "renew":
		return measure(shape, closedLoop, renew(shape))
	case "day":
		return ordinaryDay(shape)
	case "fan-out":
		return fanOut(shape)
	case "stall":
		return stall(shape)
	case "bystanders":
		return bystanders(shape)
	case "failover":
		return failover(shape)
	case "first-read":
		return firstRead(shape)
	}
	log.Fatalf("unknown operation %q", shape.Op)
	return Result{}
}

// cue tells the bench that this is the moment to stop, start or slow down servers.
func cue() {
	fmt.Println("cue")
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Shows the finding (docs/findings/hashicorp-raft.md) without Ordeal: `go run by-hand.go`, with the library installed.
// Three nodes have the default settings, and the library's own stores and transport in memory. The script runs twice.
// The second time is a control, in which the first leader has no uncommitted entries.
package main

import (
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// By default, a snapshot leaves the last 10,240 entries in the log.
	committedWrites = 11000
	patience        = 20 * time.Second
)

// A node's state machine has no data. It only counts the snapshots that it installs.
type node struct {
	*raft.Raft
	address   raft.ServerAddress
	transport *raft.InmemTransport
	installs  atomic.Int64
}

type machine struct{ owner *node }

func (machine) Apply(*raft.Log) any                   { return nil }
func (m machine) Snapshot() (raft.FSMSnapshot, error) { return m, nil }
func (machine) Persist(sink raft.SnapshotSink) error  { return sink.Close() }
func (machine) Release()                              {}
func (m machine) Restore(io.ReadCloser) error {
	m.owner.installs.Add(1)
	return nil
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func connect(nodes []*node) {
	for _, from := range nodes {
		from.transport.DisconnectAll()
		for _, to := range nodes {
			from.transport.Connect(to.address, to.transport)
		}
	}
}

func startCluster() []*node {
	var nodes []*node
	var members raft.Configuration
	for _, name := range []string{"n1", "n2", "n3"} {
		address, transport := raft.NewInmemTransport(raft.ServerAddress(name))
		nodes = append(nodes, &node{address: address, transport: transport})
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: address})
	}
	connect(nodes)
	for _, each := range nodes {
		config := raft.DefaultConfig()
		config.LocalID, config.LogOutput = raft.ServerID(each.address), io.Discard
		store, snapshots := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
		must(raft.BootstrapCluster(config, store, store, snapshots, each.transport, members))
		started, err := raft.NewRaft(config, machine{each}, store, store, snapshots, each.transport)
		must(err)
		each.Raft = started
	}
	return nodes
}

func awaitLeader(nodes []*node) (leader *node, others []*node) {
	for ; ; time.Sleep(10 * time.Millisecond) {
		for index, each := range nodes {
			if each.State() == raft.Leader && each.Barrier(0).Error() == nil {
				return each, append(append(others, nodes[:index]...), nodes[index+1:]...)
			}
		}
	}
}

// Returns the error of the last write.
func write(leader *node, count int) error {
	var last raft.ApplyFuture
	for index := 0; index < count; index++ {
		last = leader.Apply(nil, 0)
	}
	return last.Error()
}

func runScript(uncommittedWrites int) {
	nodes := startCluster()
	old, others := awaitLeader(nodes)
	connect(others)
	connect([]*node{old})
	if uncommittedWrites > 0 {
		fmt.Println("the leader is cut off, and its writes fail:", write(old, uncommittedWrites))
	}
	leader, rest := awaitLeader(others)
	must(write(leader, committedWrites))
	must(leader.Snapshot().Error())
	fmt.Printf("the old leader's log ends at %d; the new one has a snapshot at %d\n", old.LastIndex(), leader.LastIndex())

	connect([]*node{old, leader})
	connect([]*node{rest[0]})
	fmt.Println("the old leader is connected again, and the third node is cut off")
	committed := make(chan bool, 1)
	go func() {
		// The old leader may have raised its term meanwhile, which forces another election.
		for write(leader, 1) != nil {
			time.Sleep(100 * time.Millisecond)
		}
		committed <- true
	}()
	select {
	case <-committed:
		fmt.Print("a write commits")
	case <-time.After(patience):
		fmt.Print("no write commits in ", patience)
	}
	fmt.Println("; snapshots that the old leader has installed:", old.installs.Load())
	for _, each := range nodes {
		each.Shutdown()
	}
}

func main() {
	fmt.Println("script:")
	runScript(committedWrites + 1000)
	fmt.Println("\ncontrol:")
	runScript(0)
}

// hashicorp/raft as an async node, with snapshots, leadership transfers and membership changes.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

type node struct {
	*Async
	*transport
	raft   *raft.Raft
	log    raft.LogStore
	state  state
	voters []string

	takesOldSnapshots bool
}

// state is the state machine, and as JSON its snapshot.
type state struct {
	Store
	Index uint64
}

func main() { ServeAsync(start) }

func start(a *Async, s Start) AsyncNode {
	number := func(option string) uint64 { return uint64(s.Options[option].(float64)) }
	config := raft.DefaultConfig()
	config.LocalID, config.ShutdownOnRemove = raft.ServerID(a.Name), false
	config.SnapshotThreshold, config.TrailingLogs = number("snapshotEvery"), number("trailingLogs")
	config.MaxAppendEntries, config.PreVoteDisabled = int(number("batch")), s.Options["preVote"] == false
	// With the default CommitTimeout, idle replication is most of the cost of a test.
	config.SnapshotInterval, config.CommitTimeout = 300*time.Millisecond, 250*time.Millisecond
	config.Logger = hclog.New(&hclog.LoggerOptions{Output: log.Writer(), Level: hclog.Warn, DisableTime: true})

	n := &node{Async: a, transport: &transport{io: a, rpcs: make(chan raft.RPC), hasFastPath: s.Options["fastPath"] == true}}
	n.takesOldSnapshots = s.Options["oldSnapshots"] != false
	disk := &storage{io: a, InmemStore: raft.NewInmemStore()}
	// Bootstrapping takes two writes and is not crash-safe, so it is repeated in memory at each start.
	var first raft.Configuration
	for _, name := range s.Nodes {
		first.Servers = append(first.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
	}
	if len(s.Nodes) > 0 {
		Check(raft.BootstrapCluster(config, disk.InmemStore, disk.InmemStore, disk, n.transport, first))
	}
	for _, data := range s.Records {
		Check(disk.load(Decode[record](data)))
	}
	n.log, n.raft = disk, Must(raft.NewRaft(config, n, disk, disk, disk, n.transport))
	return n
}

// Handle can work around a bug: the library installs a snapshot that is older than its state or its log.
func (n *node) Handle(from, method string, body json.RawMessage) any {
	if method == "InstallSnapshot" && !n.takesOldSnapshots {
		m, term := Decode[snapshotRequest](body), n.raft.CurrentTerm()
		var entry raft.Log
		hasEntry := n.log.GetLog(m.LastLogIndex, &entry) == nil && entry.Term == m.LastLogTerm
		if m.Term == term && (hasEntry || m.LastLogIndex <= n.raft.AppliedIndex()) {
			return &raft.InstallSnapshotResponse{Term: term, Success: true}
		}
	}
	return n.transport.Handle(from, method, body)
}

func (n *node) Request(r Request) {
	id, address := raft.ServerID(r.Node), raft.ServerAddress(r.Node)
	var future raft.Future
	switch r.F {
	case "transfer":
		future = n.raft.LeadershipTransferToServer(id, address)
	case "add-member":
		future = n.raft.AddVoter(id, address, 0, 0)
	case "remove-member":
		future = n.raft.RemoveServer(id, 0, 0)
	case "demote-member":
		future = n.raft.DemoteVoter(id, 0, 0)
	default: // The library has no ReadIndex, so reads go through the log too.
		future = n.raft.Apply(Encode(r), 0)
	}
	if err := future.Error(); err == raft.ErrNotLeader {
		n.Refuse(r.ID, string(n.raft.Leader()))
	} else if err == raft.ErrLeadershipTransferInProgress {
		n.Logf("refused a request: %v", err)
		n.Refuse(r.ID, "")
	} else if err == nil && r.Node != "" {
		n.Respond(r.ID, nil)
	}
}

func (n *node) Report() {
	n.Role([]string{"follower", "candidate", "leader"}[n.raft.State()], n.raft.CurrentTerm())
	voters := []string{}
	for _, server := range n.raft.GetConfiguration().Configuration().Servers {
		if server.Suffrage == raft.Voter {
			voters = append(voters, string(server.ID))
		}
	}
	if n.voters == nil || !slices.Equal(voters, n.voters) {
		n.voters = voters
		n.Members(voters)
	}
}

func (n *node) Apply(entry *raft.Log) any {
	r := Decode[Request](entry.Data)
	n.state.Index = entry.Index
	n.Applied(entry.Index, fmt.Sprintf("%d/%d", entry.Term, r.ID))
	n.state.Apply(n.IO, r)
	return nil
}

func (n *node) Restore(data io.ReadCloser) error {
	n.state = Decode[state](Must(io.ReadAll(data)))
	n.InstalledSnapshot(n.state.Index)
	return nil
}

func (n *node) Snapshot() (raft.FSMSnapshot, error) { return encodedState(Encode(n.state)), nil }

type encodedState []byte

func (s encodedState) Release() {}
func (s encodedState) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(s)
	return err
}

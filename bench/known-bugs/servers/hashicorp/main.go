// A key-value store on hashicorp/raft 1.3 or later. ../client.ts describes its protocol.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// withoutFastPath works around issue 695, so that any divergence has another cause.
type withoutFastPath struct{ *raft.NetworkTransport }

func (withoutFastPath) SetHeartbeatHandler(func(raft.RPC)) {}

func main() {
	config := raft.DefaultConfig()
	id := flag.String("id", "", "this node's name")
	dir := flag.String("dir", "", "data directory")
	client := flag.String("client", "", "address for clients")
	peer := flag.String("peer", "", "address for peers")
	timeout := flag.Duration("timeout", time.Second, "election timeout")
	flag.Uint64Var(&config.SnapshotThreshold, "snapshot", config.SnapshotThreshold, "entries per snapshot")
	flag.Uint64Var(&config.TrailingLogs, "trailing", config.TrailingLogs, "entries kept after a snapshot")
	flag.IntVar(&config.MaxAppendEntries, "batch", config.MaxAppendEntries, "entries per message")
	fastPath := flag.Bool("fastPath", true, "handle heartbeats outside the main loop")
	flag.Parse()
	config.LocalID = raft.ServerID(*id)
	config.HeartbeatTimeout, config.ElectionTimeout = *timeout, *timeout
	config.LeaderLeaseTimeout, config.SnapshotInterval = *timeout/2, *timeout/2
	// Idle replication is most of the cost of a simulated test.
	config.CommitTimeout = *timeout / 4
	config.ShutdownOnRemove = false

	snapshots := must(raft.NewFileSnapshotStore(*dir, 2, os.Stderr))
	store := openStore(*dir)
	tcp := must(raft.NewTCPTransport(*peer, nil, 3, 10**timeout, os.Stderr))
	var transport raft.Transport = tcp
	if !*fastPath {
		transport = withoutFastPath{tcp}
	}
	// The arguments are the first members, as NAME=ADDRESS. A node that joins has none.
	if flag.NArg() > 0 && !must(raft.HasExistingState(store, store, snapshots)) {
		var members raft.Configuration
		for _, member := range flag.Args() {
			name, address, _ := strings.Cut(member, "=")
			members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(address)})
		}
		check(raft.BootstrapCluster(config, store, store, snapshots, transport, members))
	}
	node := must(raft.NewRaft(config, &machine{Values: map[string]string{}}, store, store, snapshots, transport))
	listener := must(net.Listen("tcp", *client))
	for {
		go serve(node, must(listener.Accept()))
	}
}

type request struct {
	Op, Key, From, Value string
	Node                 raft.ServerID      `json:",omitempty"`
	Address              raft.ServerAddress `json:",omitempty"`
}

type object = map[string]any

func serve(node *raft.Raft, connection net.Conn) {
	defer connection.Close()
	in, out := json.NewDecoder(connection), json.NewEncoder(connection)
	for {
		var r request
		if in.Decode(&r) != nil {
			return
		}
		value, err := execute(node, r)
		response := object{"value": value}
		if err == raft.ErrNotLeader || err == raft.ErrLeadershipTransferInProgress {
			response = object{"refused": err.Error(), "leader": leader(node)}
		} else if err != nil {
			response = object{"error": err.Error()}
		}
		if out.Encode(response) != nil {
			return
		}
	}
}

func leader(node *raft.Raft) any {
	for _, server := range node.GetConfiguration().Configuration().Servers {
		if server.Address == node.Leader() {
			return server.ID
		}
	}
	return nil
}

func execute(node *raft.Raft, r request) (any, error) {
	switch r.Op {
	case "status":
		term := must(strconv.Atoi(node.Stats()["term"]))
		return object{"leads": node.State() == raft.Leader, "term": term, "committed": node.AppliedIndex()}, nil
	case "members":
		names := []raft.ServerID{}
		for _, server := range node.GetConfiguration().Configuration().Servers {
			if server.Suffrage == raft.Voter {
				names = append(names, server.ID)
			}
		}
		return names, nil
	case "add":
		return nil, node.AddVoter(r.Node, r.Address, 0, 0).Error()
	case "remove":
		return nil, node.RemoveServer(r.Node, 0, 0).Error()
	case "demote":
		return nil, node.DemoteVoter(r.Node, 0, 0).Error()
	case "snapshot":
		return "took a snapshot", node.Snapshot().Error()
	case "transfer":
		return nil, node.LeadershipTransferToServer(r.Node, r.Address).Error()
	}
	// The library has no ReadIndex, so reads go through the log too.
	applied := node.Apply(must(json.Marshal(r)), 0)
	if err := applied.Error(); err != nil {
		return nil, err
	}
	return applied.Response(), nil
}

// A key-value store on Dragonboat 3.3. ../../servers/client.ts describes its protocol.
package main

import (
	"flag"
	"log"
	"net"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/config"
	sm "github.com/lni/dragonboat/v3/statemachine"
)

const cluster, electionTicks = 1, 10

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func idOf(name string) uint64 {
	return must(strconv.ParseUint(strings.TrimPrefix(name, "n"), 10, 64))
}

func main() {
	raft := config.Config{ClusterID: cluster, ElectionRTT: electionTicks, HeartbeatRTT: 1, CheckQuorum: true}
	flag.Uint64Var(&raft.NodeID, "id", 0, "this node's number")
	dir := flag.String("dir", "", "data directory")
	client := flag.String("client", "", "address for clients")
	peer := flag.String("peer", "", "address for peers")
	timeoutMs := flag.Uint64("timeout", 1000, "election timeout in ms")
	kind := flag.String("machine", "memory", "kind of state machine: memory or disk")
	flag.Uint64Var(&raft.SnapshotEntries, "snapshot", 0, "entries per snapshot")
	flag.Uint64Var(&raft.CompactionOverhead, "trailing", 0, "entries kept after a snapshot")
	flag.BoolVar(&raft.DisableAutoCompactions, "lazy", false, "do not compact Pebble after each snapshot")
	flag.Parse()
	// The arguments are the first members, as NAME=ADDRESS. A node that joins has none.
	members := map[uint64]string{}
	for _, member := range flag.Args() {
		name, address, _ := strings.Cut(member, "=")
		members[idOf(name)] = address
	}

	// The defaults are meant for thousands of groups, and would be most of the cost of a test.
	expert := config.ExpertConfig{
		Engine: config.EngineConfig{ExecShards: 1, CommitShards: 1, ApplyShards: 1, SnapshotShards: 2, CloseShards: 1},
		LogDB:  config.GetTinyMemLogDBConfig(),
	}
	expert.LogDB.Shards = 1
	s := &server{machine: &machine{dir: *dir, state: state{Values: map[string]string{}}}}
	s.host = must(dragonboat.NewNodeHost(config.NodeHostConfig{
		NodeHostDir:       *dir,
		RaftAddress:       *peer,
		RTTMillisecond:    *timeoutMs / raft.ElectionRTT,
		RaftEventListener: s,
		Expert:            expert,
	}))
	joins := len(members) == 0
	if s.host.HasNodeInfo(cluster, raft.NodeID) {
		members, joins = nil, false
	}
	if *kind == "disk" {
		create := func(_, _ uint64) sm.IOnDiskStateMachine { return onDisk{s.machine} }
		check(s.host.StartOnDiskCluster(members, joins, create, raft))
	} else {
		create := func(_, _ uint64) sm.IConcurrentStateMachine { return s.machine }
		check(s.host.StartConcurrentCluster(members, joins, create, raft))
	}

	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	listener := must(net.Listen("tcp", *client))
	go func() {
		for {
			go s.serve(must(listener.Accept()))
		}
	}()
	<-terminated
	s.host.Stop()
}

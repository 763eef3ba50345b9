package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/raftio"
)

type request struct {
	Op, Key, From, Value string
	Node, Address        string `json:",omitempty"`
}

type object = map[string]any

type server struct {
	host    *dragonboat.NodeHost
	machine *machine
	leader  atomic.Value
}

func (s *server) LeaderUpdated(info raftio.LeaderInfo) { s.leader.Store(info) }

func (s *server) serve(connection net.Conn) {
	defer connection.Close()
	in, out := json.NewDecoder(connection), json.NewEncoder(connection)
	for {
		var r request
		if in.Decode(&r) != nil {
			return
		}
		value, err := s.execute(r)
		var response object
		switch err {
		case nil:
			response = object{"value": value}
		case dragonboat.ErrClusterNotReady, dragonboat.ErrClusterNotFound, dragonboat.ErrSystemBusy:
			response = object{"refused": err.Error()}
		default:
			response = object{"error": err.Error()}
		}
		if out.Encode(response) != nil {
			return
		}
	}
}

func (s *server) members() ([]string, error) {
	info := s.host.GetNodeHostInfo(dragonboat.NodeHostInfoOption{SkipLogInfo: true})
	if info == nil || len(info.ClusterInfoList) == 0 || info.ClusterInfoList[0].Pending {
		return nil, dragonboat.ErrClusterNotReady
	}
	var names []string
	for id := range info.ClusterInfoList[0].Nodes {
		names = append(names, fmt.Sprint("n", id))
	}
	return names, nil
}

// The library does not report that it has abandoned a transfer, which it does after one election
// timeout.
func (s *server) transfer(to uint64) error {
	if err := s.host.RequestLeaderTransfer(cluster, to); err != nil {
		return err
	}
	for range electionTicks {
		time.Sleep(time.Duration(s.host.NodeHostConfig().RTTMillisecond) * time.Millisecond)
		if leader, _, err := s.host.GetLeaderID(cluster); err != nil || leader == to {
			return err
		}
	}
	return dragonboat.ErrTimeout
}

func (s *server) execute(r request) (any, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	switch r.Op {
	case "status":
		info, _ := s.leader.Load().(raftio.LeaderInfo)
		leads := info.LeaderID != 0 && info.LeaderID == info.NodeID
		return object{"leads": leads, "term": info.Term, "committed": s.machine.applied()}, nil
	case "members":
		return s.members()
	case "add":
		err := s.host.SyncRequestAddNode(ctx, cluster, idOf(r.Node), r.Address, 0)
		// The library rejects the retry of a change that has succeeded.
		if names, _ := s.members(); slices.Contains(names, r.Node) {
			return nil, nil
		}
		return nil, err
	case "remove":
		return nil, s.host.SyncRequestDeleteNode(ctx, cluster, idOf(r.Node), 0)
	case "snapshot":
		index, err := s.host.SyncRequestSnapshot(ctx, cluster, dragonboat.DefaultSnapshotOption)
		return fmt.Sprint("took a snapshot at ", index), err
	case "transfer":
		return nil, s.transfer(idOf(r.Node))
	case "read":
		return s.host.SyncRead(ctx, cluster, r.Key)
	}
	result, err := s.host.SyncPropose(ctx, s.host.GetNoOPSession(cluster), must(json.Marshal(r)))
	return result.Value == 1, err
}

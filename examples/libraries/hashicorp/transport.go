package main

import (
	"bytes"
	"encoding/json"
	"io"

	"github.com/hashicorp/raft"
)

// transport is a raft.Transport whose addresses are the names of nodes.
type transport struct {
	io          *Async
	rpcs        chan raft.RPC
	hasFastPath bool
	onHeartbeat func(raft.RPC)
}

type snapshotRequest struct {
	*raft.InstallSnapshotRequest
	Data []byte
}

func (t *transport) Handle(from, method string, body json.RawMessage) any {
	result := make(chan raft.RPCResponse, 1)
	rpc, isHeartbeat := raft.RPC{RespChan: result}, false
	switch method {
	case "AppendEntries":
		m := Decode[*raft.AppendEntriesRequest](body)
		rpc.Command, isHeartbeat = m, m.PrevLogEntry == 0 && m.LeaderCommitIndex == 0 && len(m.Entries) == 0
	case "RequestVote":
		rpc.Command = Decode[*raft.RequestVoteRequest](body)
	case "RequestPreVote":
		rpc.Command = Decode[*raft.RequestPreVoteRequest](body)
	case "TimeoutNow":
		rpc.Command = Decode[*raft.TimeoutNowRequest](body)
	case "InstallSnapshot":
		m := Decode[snapshotRequest](body)
		rpc.Command, rpc.Reader = m.InstallSnapshotRequest, bytes.NewReader(m.Data)
	}
	// The library's TCP transport also handles heartbeats outside the main loop.
	if isHeartbeat && t.hasFastPath {
		t.onHeartbeat(rpc)
	} else {
		t.rpcs <- rpc
	}
	response := <-result
	if response.Error != nil {
		return response.Error
	}
	return response.Response
}

func (t *transport) Consumer() <-chan raft.RPC                 { return t.rpcs }
func (t *transport) SetHeartbeatHandler(handle func(raft.RPC)) { t.onHeartbeat = handle }
func (t *transport) LocalAddr() raft.ServerAddress             { return raft.ServerAddress(t.io.Name) }
func (t *transport) DecodePeer(name []byte) raft.ServerAddress { return raft.ServerAddress(name) }

func (t *transport) EncodePeer(_ raft.ServerID, name raft.ServerAddress) []byte { return []byte(name) }

func (t *transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t *transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress, m *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	return t.io.Call(string(to), "AppendEntries", m, response)
}

func (t *transport) RequestVote(to raft.ServerID, _ raft.ServerAddress, m *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return t.io.Call(string(to), "RequestVote", m, response)
}

func (t *transport) RequestPreVote(to raft.ServerID, _ raft.ServerAddress, m *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse) error {
	return t.io.Call(string(to), "RequestPreVote", m, response)
}

func (t *transport) TimeoutNow(to raft.ServerID, _ raft.ServerAddress, m *raft.TimeoutNowRequest, response *raft.TimeoutNowResponse) error {
	return t.io.Call(string(to), "TimeoutNow", m, response)
}

func (t *transport) InstallSnapshot(to raft.ServerID, _ raft.ServerAddress, m *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, data io.Reader) error {
	return t.io.Call(string(to), "InstallSnapshot", snapshotRequest{m, Must(io.ReadAll(data))}, response)
}

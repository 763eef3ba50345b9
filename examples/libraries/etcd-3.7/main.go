// The node of ../go on etcd's Raft 3.7, whose messages are pointers with getters. It needs Go 1.26.
package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

type node struct {
	*IO
	raft           *raft.RawNode
	log            *raft.MemoryStorage
	store          Store
	members        *pb.ConfState
	applied, every uint64
	reads          []raft.ReadState
}

func main() {
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	Serve(start)
}

func start(io *IO, s Start) Node {
	n := &node{IO: io, members: &pb.ConfState{}, log: raft.NewMemoryStorage(), every: uint64(s.Options["snapshotEvery"].(float64))}
	first := pb.Snapshot{Data: []byte("{}"), Metadata: &pb.SnapshotMetadata{ConfState: &pb.ConfState{}}}
	for _, name := range s.Nodes {
		first.Metadata.Index, first.Metadata.Term = new(uint64(1)), new(uint64(1))
		first.Metadata.ConfState.Voters = append(first.Metadata.ConfState.Voters, Number(name))
	}
	n.load(&pb.Message{Snapshot: &first, Term: first.Metadata.Term, Commit: first.Metadata.Index})
	for _, record := range s.Records {
		n.load(decode(record))
	}
	n.raft = Must(raft.NewRawNode(&raft.Config{
		ID: Number(io.Name), Storage: n.log, ElectionTick: 10, HeartbeatTick: 3, StepDownOnRemoval: true,
		PreVote: s.Options["preVote"] == true, CheckQuorum: s.Options["preVote"] == true,
		MaxSizePerMsg: uint64(s.Options["batchBytes"].(float64)), MaxInflightMsgs: 64,
	}))
	return n
}

func decode(body json.RawMessage) (m *pb.Message) {
	m = &pb.Message{}
	Check(proto.Unmarshal(Decode[[]byte](body), m))
	return m
}

// load takes a record, which has the form of the library's MsgStorageAppend.
func (n *node) load(m *pb.Message) {
	if s := m.Snapshot; !raft.IsEmptySnap(s) {
		Check(n.log.ApplySnapshot(s))
		n.store, n.applied = Decode[Store](s.Data), s.Metadata.GetIndex()
		n.setMembers(s.Metadata.ConfState)
	}
	Check(n.log.Append(m.Entries))
	Check(n.log.SetHardState(&pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}))
}

func (n *node) setMembers(members *pb.ConfState) {
	var names []string
	for _, id := range members.Voters {
		names = append(names, Name(id))
	}
	n.members = members
	n.Members(names)
}

func (n *node) Tick() { n.raft.Tick() }
func (n *node) Receive(from string, body json.RawMessage) {
	m := decode(body)
	// The library ignores a stale candidate or leader. One that this node does not know may never learn its term.
	if s, _, _ := n.log.InitialState(); (m.GetType() == pb.MsgVote || m.GetType() == pb.MsgHeartbeat) && m.GetTerm() < s.GetTerm() && !slices.Contains(n.members.Voters, m.GetFrom()) {
		n.Send(from, Must(proto.Marshal(&pb.Message{Type: pb.MsgVoteResp.Enum(), From: m.To, To: m.From, Term: s.Term, Reject: new(true)})))
	}
	_ = n.raft.Step(m)
}

var changes = map[string]pb.ConfChangeType{"add-member": pb.ConfChangeAddNode, "remove-member": pb.ConfChangeRemoveNode, "demote-member": pb.ConfChangeAddLearnerNode}

func (n *node) Request(r Request) {
	if status := n.raft.BasicStatus(); status.RaftState != raft.StateLeader {
		n.Refuse(r.ID, Name(status.Lead))
	} else if change, ok := changes[r.F]; ok {
		_ = n.raft.ProposeConfChange(&pb.ConfChange{Id: &r.ID, Type: &change, NodeId: new(Number(r.Node))})
	} else if r.F == "transfer" {
		n.raft.TransferLeader(Number(r.Node))
		n.Respond(r.ID, nil)
	} else if r.F == "read" {
		n.raft.ReadIndex(Encode(r))
	} else if n.raft.Propose(Encode(r)) != nil {
		n.Refuse(r.ID, "")
	}
}

func (n *node) Flush() {
	for n.raft.HasReady() {
		ready, s := n.raft.Ready(), n.raft.BasicStatus()
		if !raft.IsEmptyHardState(ready.HardState) || len(ready.Entries)+len(ready.CommittedEntries) > 0 {
			record := &pb.Message{Term: s.Term, Vote: s.Vote, Commit: s.Commit, Entries: ready.Entries, Snapshot: ready.Snapshot}
			// Only a membership change needs a durable commit index.
			isChange := func(e *pb.Entry) bool { return e.GetType() == pb.EntryConfChange }
			if ready.MustSync || !raft.IsEmptySnap(ready.Snapshot) || slices.ContainsFunc(ready.CommittedEntries, isChange) {
				n.Write(Must(proto.Marshal(record)))
			}
			n.load(record)
		}
		if !raft.IsEmptySnap(ready.Snapshot) {
			n.InstalledSnapshot(n.applied)
		}
		n.Role([]string{"follower", "candidate", "leader", "follower"}[s.RaftState], s.GetTerm())
		for _, entry := range ready.CommittedEntries {
			n.apply(entry)
		}
		for n.reads = append(n.reads, ready.ReadStates...); len(n.reads) > 0 && n.reads[0].Index <= n.applied; n.reads = n.reads[1:] {
			n.store.Apply(n.IO, Decode[Request](n.reads[0].RequestCtx))
		}
		n.raft.Advance(ready)
		for _, m := range ready.Messages {
			n.Send(Name(m.GetTo()), Must(proto.Marshal(m)))
			if m.GetType() == pb.MsgSnap {
				n.raft.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
			}
		}
	}
}

func (n *node) apply(entry *pb.Entry) {
	n.applied = entry.GetIndex()
	n.Applied(entry.GetIndex(), fmt.Sprintf("%d/%x", entry.GetTerm(), crc32.ChecksumIEEE(entry.Data)))
	var change pb.ConfChange
	if entry.GetType() == pb.EntryConfChange {
		Check(proto.Unmarshal(entry.Data, &change))
		n.setMembers(n.raft.ApplyConfChange(&change))
		n.Respond(change.GetId(), nil)
	} else if len(entry.Data) > 0 {
		n.store.Apply(n.IO, Decode[Request](entry.Data))
	}
	// A new member accepts only a snapshot that names it.
	if entry.GetIndex()%n.every == 0 || change.GetNodeId() != 0 {
		Must(n.log.CreateSnapshot(entry.GetIndex(), n.members, Encode(n.store)))
		_ = n.log.Compact(max(entry.GetIndex(), n.every/2) - n.every/2)
	}
}

// Raft's persistent state. A record of the log is a Message, which has a field for each part of it.

package main

import (
	"math"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type store struct {
	*raft.MemoryStorage
	hard pb.HardState
	host host
}

// Every node begins with the same snapshot, which names the members.
func recoverStore(members []uint64, records [][]byte, h host) *store {
	s := &store{raft.NewMemoryStorage(), pb.HardState{Term: 1, Commit: 1}, h}
	first := pb.SnapshotMetadata{Index: 1, Term: 1, ConfState: pb.ConfState{Voters: members}}
	check(s.ApplySnapshot(pb.Snapshot{Metadata: first, Data: state{}.encode()}))
	for _, bytes := range records {
		var record pb.Message
		check(record.Unmarshal(bytes))
		s.hard = pb.HardState{Term: record.Term, Vote: record.Vote, Commit: record.Commit}
		if record.Snapshot != nil {
			check(s.ApplySnapshot(*record.Snapshot))
		}
		check(s.Append(record.Entries))
	}
	check(s.SetHardState(s.hard))
	return s
}

func (s *store) record(snapshot *pb.Snapshot, entries []pb.Entry) []byte {
	record := pb.Message{Snapshot: snapshot, Entries: entries}
	record.Term, record.Vote, record.Commit = s.hard.Term, s.hard.Vote, s.hard.Commit
	return must(record.Marshal())
}

func (s *store) save(ready raft.Ready) {
	if !raft.IsEmptyHardState(ready.HardState) {
		s.hard = ready.HardState
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		check(s.ApplySnapshot(ready.Snapshot))
		s.host.checkpoint(s.record(&ready.Snapshot, ready.Entries))
	} else if ready.MustSync {
		s.host.append(s.record(nil, ready.Entries))
	}
	check(s.Append(ready.Entries))
}

func (s *store) compact(index uint64, data []byte) {
	snapshot := must(s.CreateSnapshot(index, nil, data))
	check(s.Compact(index))
	var tail []pb.Entry
	if last := must(s.LastIndex()); last > index {
		tail = must(s.Entries(index+1, last+1, math.MaxUint64))
	}
	s.host.checkpoint(s.record(&snapshot, tail))
}

package main

import (
	"encoding/json"
	"os"
	"path/filepath"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// wal is a write-ahead log of JSON records. It is never compacted.
type wal struct {
	file    *os.File
	storage *raft.MemoryStorage
}

type record struct {
	State   *raftpb.HardState
	Entries []*raftpb.Entry
}

func openWAL(dir string, members int) *wal {
	file := must(os.OpenFile(filepath.Join(dir, "wal"), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644))
	w := &wal{file, raft.NewMemoryStorage()}
	// Every node starts from an empty snapshot that lists the members.
	initial := &raftpb.SnapshotMetadata{
		Index: new(uint64(1)), Term: new(uint64(1)), ConfState: &raftpb.ConfState{},
	}
	for i := range members {
		initial.ConfState.Voters = append(initial.ConfState.Voters, uint64(i+1))
	}
	check(w.storage.ApplySnapshot(&raftpb.Snapshot{Metadata: initial}))
	var intact int64
	for records := json.NewDecoder(file); ; intact = records.InputOffset() {
		var r record
		if records.Decode(&r) != nil {
			break
		}
		w.load(r)
	}
	// A power loss may have torn the last record, and a kill may have left it unsynced.
	check(file.Truncate(intact))
	check(file.Sync())
	check(must(os.Open(dir)).Sync())
	return w
}

func (w *wal) save(r record) {
	check(json.NewEncoder(w.file).Encode(r))
	check(w.file.Sync()) // Without this line, a hunt fails.
	w.load(r)
}

func (w *wal) load(r record) {
	check(w.storage.SetHardState(r.State))
	check(w.storage.Append(r.Entries))
}

package main

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/hashicorp/raft"
)

// storage is the library's log store, stable store and snapshot store. Like BoltDB, it has one
// writer at a time, and shows a change once that is durable.
type storage struct {
	*raft.InmemStore
	io        *Async
	writer    sync.Mutex
	snapshots []*snapshot // Newest first.
}

type record struct {
	Logs     []*raft.Log `json:",omitempty"`
	Deleted  []uint64    `json:",omitempty"`
	Key      string      `json:",omitempty"`
	Value    []byte      `json:",omitempty"`
	Number   *uint64     `json:",omitempty"`
	Snapshot *snapshot   `json:",omitempty"`
}

func (s *storage) save(r record) error {
	s.writer.Lock()
	defer s.writer.Unlock()
	s.io.Write(r)
	return s.load(r)
}

func (s *storage) load(r record) error {
	switch {
	case r.Snapshot != nil:
		s.snapshots = slices.Insert(s.snapshots, 0, r.Snapshot)
		slices.SortStableFunc(s.snapshots, func(a, b *snapshot) int {
			return cmp.Or(cmp.Compare(b.Meta.Term, a.Meta.Term), cmp.Compare(b.Meta.Index, a.Meta.Index))
		})
		return nil
	case r.Deleted != nil:
		return s.InmemStore.DeleteRange(r.Deleted[0], r.Deleted[1])
	case r.Number != nil:
		return s.InmemStore.SetUint64([]byte(r.Key), *r.Number)
	case r.Key != "":
		return s.InmemStore.Set([]byte(r.Key), r.Value)
	}
	return s.InmemStore.StoreLogs(r.Logs)
}

// LastIndex skips the gap that a snapshot leaves in the log, which InmemStore does not.
func (s *storage) LastIndex() (uint64, error) {
	index := Must(s.InmemStore.LastIndex())
	for index > 0 && s.GetLog(index, &raft.Log{}) != nil {
		index--
	}
	return index, nil
}

func (s *storage) StoreLog(entry *raft.Log) error   { return s.StoreLogs([]*raft.Log{entry}) }
func (s *storage) StoreLogs(logs []*raft.Log) error { return s.save(record{Logs: logs}) }
func (s *storage) Set(key, value []byte) error      { return s.save(record{Key: string(key), Value: value}) }

func (s *storage) SetUint64(key []byte, number uint64) error {
	return s.save(record{Key: string(key), Number: &number})
}

func (s *storage) DeleteRange(first, last uint64) error {
	return s.save(record{Deleted: []uint64{first, last}})
}

func (s *storage) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	meta := raft.SnapshotMeta{Version: version, ID: fmt.Sprint(term, "-", index), Index: index, Term: term, Configuration: members, ConfigurationIndex: membersIndex}
	return &snapshot{Meta: meta, storage: s}, nil
}

func (s *storage) List() ([]*raft.SnapshotMeta, error) {
	if len(s.snapshots) == 0 {
		return nil, nil
	}
	return []*raft.SnapshotMeta{&s.snapshots[0].Meta}, nil
}

func (s *storage) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	found := s.snapshots[slices.IndexFunc(s.snapshots, func(one *snapshot) bool { return one.ID() == id })]
	return &found.Meta, io.NopCloser(bytes.NewReader(found.Data)), nil
}

type snapshot struct {
	Meta    raft.SnapshotMeta
	Data    []byte
	storage *storage
}

func (s *snapshot) ID() string    { return s.Meta.ID }
func (s *snapshot) Cancel() error { return nil }
func (s *snapshot) Close() error  { return s.storage.save(record{Snapshot: s}) }

func (s *snapshot) Write(data []byte) (int, error) {
	s.Data = append(s.Data, data...)
	s.Meta.Size = int64(len(s.Data))
	return len(data), nil
}

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"sync"

	sm "github.com/lni/dragonboat/v3/statemachine"
)

type state struct {
	Values map[string]string
	Index  uint64
	// Covers all commands so far, so that a divergence shows at every later index.
	Hash uint32
}

type machine struct {
	sync.Mutex
	state
	dir string
}

func (m *machine) applied() uint64 {
	m.Lock()
	defer m.Unlock()
	return m.Index
}

func (m *machine) Update(entries []sm.Entry) ([]sm.Entry, error) {
	m.Lock()
	defer m.Unlock()
	for i, entry := range entries {
		m.Index, m.Hash = entry.Index, crc32.Update(m.Hash, crc32.IEEETable, entry.Cmd)
		fmt.Fprintf(os.Stderr, "applied %d %08x\n", m.Index, m.Hash)
		var r request
		check(json.Unmarshal(entry.Cmd, &r))
		if r.Op == "write" || cmp.Or(m.Values[r.Key], "null") == r.From {
			m.Values[r.Key] = r.Value
			entries[i].Result.Value = 1
		}
	}
	return entries, nil
}

func (m *machine) Lookup(key any) (any, error) {
	m.Lock()
	defer m.Unlock()
	return cmp.Or(m.Values[key.(string)], "null"), nil
}

func (m *machine) PrepareSnapshot() (any, error) {
	m.Lock()
	defer m.Unlock()
	return json.Marshal(m.state)
}

func (m *machine) SaveSnapshot(prepared any, to io.Writer, _ sm.ISnapshotFileCollection, _ <-chan struct{}) error {
	_, err := to.Write(prepared.([]byte))
	return err
}

func (m *machine) RecoverFromSnapshot(from io.Reader, _ []sm.SnapshotFile, _ <-chan struct{}) error {
	data := must(io.ReadAll(from))
	m.Lock()
	defer m.Unlock()
	m.state = state{}
	return json.Unmarshal(data, &m.state)
}

func (m *machine) Close() error { return nil }

// onDisk makes its state durable only in Sync, as IOnDiskStateMachine allows.
type onDisk struct{ *machine }

func (m onDisk) path() string { return filepath.Join(m.dir, "state") }

func (m onDisk) Open(stop <-chan struct{}) (uint64, error) {
	file, err := os.Open(m.path())
	if os.IsNotExist(err) {
		return 0, nil
	}
	check(err)
	defer file.Close()
	// An earlier process may have been killed just after its rename.
	syncPath(m.dir)
	check(m.RecoverFromSnapshot(file, stop))
	return m.applied(), nil
}

func (m onDisk) Sync() error {
	temporary := m.path() + ".new"
	check(os.WriteFile(temporary, must(m.PrepareSnapshot()).([]byte), 0o600))
	syncPath(temporary)
	check(os.Rename(temporary, m.path()))
	syncPath(m.dir)
	return nil
}

func (m onDisk) SaveSnapshot(prepared any, to io.Writer, stop <-chan struct{}) error {
	return m.machine.SaveSnapshot(prepared, to, nil, stop)
}

func (m onDisk) RecoverFromSnapshot(from io.Reader, stop <-chan struct{}) error {
	return m.machine.RecoverFromSnapshot(from, nil, stop)
}

func syncPath(path string) {
	file := must(os.Open(path))
	defer file.Close()
	check(file.Sync())
}

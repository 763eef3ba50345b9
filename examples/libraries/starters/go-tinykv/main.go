// This node is complete. It drives TinyKV's RawNode as the course's raftstore does; see docs/courses.md.
//
//go:debug randseednop=1
package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"reflect"
	"slices"

	"github.com/pingcap-incubator/tinykv/log"
	pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"
	"github.com/pingcap-incubator/tinykv/raft"
)

// A region of raftstore begins at this index and term.
const initial = 5

type node struct {
	*IO
	raft        *raft.RawNode
	disk        *storage
	every       uint64
	hasRejected bool // The state machine then stops, so that one bug causes one failure.
}

// message adds the name of its type, for reports and mappings.
type message struct {
	Type string `json:"type"`
	pb.Message
}

type record struct {
	Hard     pb.HardState
	Applied  uint64
	Entries  []pb.Entry   `json:",omitempty"`
	Snapshot *pb.Snapshot `json:",omitempty"`
}

func main() {
	log.SetLevel(log.LOG_LEVEL_FATAL)
	Serve(start)
}

func start(io *IO, s Start) Node {
	every, isGiven := s.Options["snapshotEvery"].(float64)
	if !isGiven || every < 0 {
		every = []float64{3, 10, 100}[io.Rand.IntN(3)]
	}
	disk := &storage{hard: pb.HardState{Term: initial, Commit: initial}, log: []pb.Entry{{Index: initial, Term: initial}}, applied: initial}
	for _, name := range s.Nodes {
		disk.voters = append(disk.voters, Number(name))
	}
	var applied uint64
	for _, text := range s.Records {
		r := Decode[record](text)
		disk.load(r)
		applied = r.Applied
	}
	io.InstalledSnapshot(disk.applied)
	n := &node{IO: io, disk: disk, every: uint64(every)}
	// The state machine of raftstore is durable, so Raft restarts at its applied index.
	if applied > disk.last() {
		panic(fmt.Sprintf("index %d was applied, but the stable log ends at %d", applied, disk.last()))
	}
	for disk.applied < applied {
		n.apply(disk.log[disk.applied+1-disk.log[0].Index])
	}
	n.raft = Must(raft.NewRawNode(&raft.Config{ID: Number(io.Name), ElectionTick: 10, HeartbeatTick: 2, Storage: disk, Applied: disk.applied}))
	if len(disk.voters) == 1 {
		Check(n.raft.Campaign())
	}
	return n
}

func (n *node) Tick() { n.raft.Tick() }

func (n *node) Receive(from string, body json.RawMessage) {
	_ = n.raft.Step(Decode[message](body).Message)
}

// Request does not refuse after an error of Propose, which may have appended the entry.
func (n *node) Request(r Request) {
	if n.raft.Raft.State != raft.StateLeader {
		n.Refuse(r.ID, Name(n.raft.Raft.Lead))
	} else if r.F == "transfer" {
		n.raft.TransferLeader(Number(r.Node))
		n.Respond(r.ID, nil)
	} else {
		_ = n.raft.Propose(Encode(r))
	}
}

// Flush handles one Ready, as raftstore does after each batch: HasReady need not become false.
func (n *node) Flush() {
	if n.raft.HasReady() {
		ready := n.raft.Ready()
		n.save(ready)
		for _, m := range ready.Messages {
			if slices.Contains(n.disk.voters, m.To) {
				n.Send(Name(m.To), message{m.MsgType.String(), m})
			}
		}
		for _, entry := range ready.CommittedEntries {
			n.apply(entry)
		}
		n.compact()
		n.raft.Advance(ready)
	}
	if n.disk.isGenerating {
		n.disk.isGenerating, n.disk.generated = false, n.disk.snapshot()
	}
	roles := map[raft.StateType]string{raft.StateFollower: "follower", raft.StateCandidate: "candidate", raft.StateLeader: "leader"}
	if role, isKnown := roles[n.raft.Raft.State]; isKnown {
		n.Role(role, n.raft.Raft.Term)
	}
}

func (n *node) save(ready raft.Ready) {
	r := record{Hard: n.disk.hard, Applied: n.disk.applied, Entries: ready.Entries}
	if !raft.IsEmptyHardState(ready.HardState) {
		r.Hard = ready.HardState
	}
	if !raft.IsEmptySnap(&ready.Snapshot) {
		r.Snapshot = &ready.Snapshot
	} else if len(r.Entries) == 0 && reflect.DeepEqual(r.Hard, n.disk.hard) {
		return
	}
	n.Write(r)
	if n.disk.load(r); r.Snapshot != nil {
		n.InstalledSnapshot(n.disk.applied)
	}
}

// apply ignores a repeated entry, as the raftstore of many solutions does.
func (n *node) apply(entry pb.Entry) {
	expected := n.disk.applied + 1
	if n.hasRejected || entry.Index < expected {
		return
	}
	if n.hasRejected = entry.Index > expected; n.hasRejected {
		n.emit("apply", "index", entry.Index, "value", "", "expected", expected)
		return
	}
	n.disk.applied, n.disk.appliedTerm = entry.Index, entry.Term
	n.Applied(entry.Index, fmt.Sprintf("%d/%x", entry.Term, crc32.ChecksumIEEE(entry.Data)))
	if r := (Request{}); json.Unmarshal(entry.Data, &r) == nil && r.F != "" {
		n.disk.store.Apply(n.IO, r)
	}
}

// compact keeps the last applied entry in memory, as raftstore does.
func (n *node) compact() {
	s := n.disk
	if first := s.log[0].Index; n.every > 0 && s.applied > first+n.every && s.applied <= s.last() {
		s.log = s.log[s.applied-1-first:]
		n.Replace(record{s.hard, s.applied, s.log[2:], s.snapshot()})
	}
}

// storage has the behaviour of raftstore's PeerStorage.
type storage struct {
	hard                 pb.HardState
	log                  []pb.Entry // The first is the last compacted one.
	voters               []uint64
	store                Store
	applied, appliedTerm uint64
	isGenerating         bool
	generated            *pb.Snapshot
}

func (s *storage) load(r record) {
	if s.hard = r.Hard; r.Snapshot != nil {
		s.store, s.applied, s.appliedTerm = Decode[Store](r.Snapshot.Data), r.Snapshot.Metadata.Index, r.Snapshot.Metadata.Term
		s.log = []pb.Entry{{Index: s.applied, Term: s.appliedTerm}}
	}
	for _, entry := range r.Entries {
		if entry.Index > s.last()+1 {
			panic(fmt.Sprintf("Ready.Entries has index %d, but the stable log ends at %d", entry.Index, s.last()))
		} else if first := s.log[0].Index; entry.Index > first {
			s.log = append(s.log[:entry.Index-first], entry)
		}
	}
}

func (s *storage) last() uint64 { return s.log[len(s.log)-1].Index }

func (s *storage) members() *pb.ConfState { return &pb.ConfState{Nodes: slices.Clone(s.voters)} }

func (s *storage) snapshot() *pb.Snapshot {
	metadata := &pb.SnapshotMetadata{ConfState: s.members(), Index: s.applied, Term: max(initial, s.appliedTerm)}
	return &pb.Snapshot{Data: Encode(s.store), Metadata: metadata}
}

func (s *storage) InitialState() (pb.HardState, pb.ConfState, error) {
	return s.hard, *s.members(), nil
}
func (s *storage) FirstIndex() (uint64, error) { return s.log[0].Index + 1, nil }
func (s *storage) LastIndex() (uint64, error)  { return s.last(), nil }

// Snapshot only requests a snapshot at first. A later call takes it, unless the log was compacted
// beyond it.
func (s *storage) Snapshot() (pb.Snapshot, error) {
	generated := s.generated
	if s.generated = nil; generated != nil && generated.Metadata.Index >= s.log[0].Index {
		return *generated, nil
	}
	s.isGenerating = true
	return pb.Snapshot{}, raft.ErrSnapshotTemporarilyUnavailable
}

func (s *storage) Term(index uint64) (uint64, error) {
	if index == s.log[0].Index {
		return s.log[0].Term, nil
	} else if err := s.check(index, index+1); err != nil {
		return 0, err
	}
	return s.log[index-s.log[0].Index].Term, nil
}

func (s *storage) Entries(low, high uint64) ([]pb.Entry, error) {
	if err := s.check(low, high); err != nil || low == high {
		return nil, err
	}
	return slices.Clone(s.log[low-s.log[0].Index : high-s.log[0].Index]), nil
}

// check never returns ErrUnavailable, which PeerStorage reserves for a gap in its log.
func (s *storage) check(low, high uint64) error {
	if low <= high && low <= s.log[0].Index {
		return raft.ErrCompacted
	} else if low > high || high > s.last()+1 {
		return fmt.Errorf("the range from %d to %d is not in the log, which ends at %d", low, high, s.last())
	}
	return nil
}

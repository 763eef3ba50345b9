package main

import "log"

// ClientEnd and Persister have the hooks that Dissent's build adds to those of the course.
type ClientEnd struct{ Dissent func(string, any, any) bool }

type Persister struct {
	Dissent         func()
	state, snapshot []byte
}

func (p *Persister) ReadRaftState() []byte       { return p.state }
func (p *Persister) ReadSnapshot() []byte        { return p.snapshot }
func (p *Persister) Save(state, snapshot []byte) { p.state, p.snapshot = state, snapshot }

type ApplyMsg struct {
	CommandValid, SnapshotValid bool
	Command                     any
	CommandIndex                int
	Snapshot                    []byte
}

// Raft commits every command at once.
type Raft struct {
	call     func(string, any, any) bool
	disk     *Persister
	applied  chan ApplyMsg
	index    int
	snapshot []byte
}

func makeRaft(peers []*ClientEnd, _ int, disk *Persister, applied chan ApplyMsg) *Raft {
	if disk.state != nil {
		log.Printf("%x", disk.state)
	}
	return &Raft{call: peers[1].Dissent, disk: disk, applied: applied}
}

func (r *Raft) GetState() (int, bool)       { return 1, true }
func (r *Raft) Snapshot(_ int, data []byte) { r.snapshot = data }
func (r *Raft) Ping(_, reply *string)       { *reply = "pong" }

func (r *Raft) Start(command any) (int, int, bool) {
	r.index++
	r.applied <- ApplyMsg{CommandValid: true, Command: command, CommandIndex: r.index}
	return r.index, 1, true
}

// Bytes never replies, because the table expects a message.
func (r *Raft) Bytes(args, _ *blob) {
	log.Printf("%x", args.Data)
	select {}
}

func (r *Raft) Act(action string, _ *string) {
	var text string
	switch action {
	case "send", "call":
		r.call("Raft.Ping", "ping", &text)
	case "bytes":
		r.disk.Save(someBytes.Data, nil)
		r.disk.Dissent()
		r.call("Raft.Bytes", someBytes, nil)
	case "snapshot":
		r.applied <- ApplyMsg{SnapshotValid: true, Snapshot: r.snapshot}
	default:
		text = actInRuntime(action)
	}
	if text != "" {
		log.Print(text)
	}
}

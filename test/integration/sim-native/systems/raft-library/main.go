// A key-value store on etcd's Raft library, without network code: requests and Raft messages are
// lines of JSON on stdin and stdout. See docs/maelstrom.md.
package main

import (
	"encoding/json"
	"log"
	"os"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body struct {
		Type                 string
		ID                   int      `json:"msg_id"`
		Nodes                []string `json:"node_ids"`
		Key, Value, From, To int
		Raft                 *raftpb.Message
	} `json:"body"`
}

type object = map[string]any

type node struct {
	name    string
	members []string // A member's Raft ID is its index plus 1.
	raft    *raft.RawNode
	wal     *wal
	values  map[int]int
	applied map[string]int // The last applied request of each client.
	waiting map[string]int // The request that each client has sent to this process.
}

func main() {
	inbox := make(chan message)
	go func() {
		for input := json.NewDecoder(os.Stdin); ; {
			var m message
			check(input.Decode(&m))
			inbox <- m
		}
	}()
	n := start(<-inbox)
	for ticks := time.Tick(100 * time.Millisecond); ; {
		select {
		case <-ticks:
			n.raft.Tick()
		case m := <-inbox:
			n.receive(m)
		}
		for n.raft.HasReady() {
			n.advance(n.raft.Ready())
		}
	}
}

// start handles init, which is also the first message after a restart.
func start(init message) *node {
	n := &node{name: init.Dest, members: init.Body.Nodes}
	n.values, n.applied, n.waiting = map[int]int{}, map[string]int{}, map[string]int{}
	n.wal = openWAL(os.Getenv("DISSENT_DATA_DIR"), len(n.members))
	n.raft = must(raft.NewRawNode(&raft.Config{
		ID:              uint64(slices.Index(n.members, n.name) + 1),
		Storage:         n.wal.storage,
		ElectionTick:    5,
		HeartbeatTick:   1,
		MaxSizePerMsg:   4096,
		MaxInflightMsgs: 16,
	}))
	n.reply(init, object{"type": "init_ok"})
	return n
}

func (n *node) receive(m message) {
	if m.Body.Raft != nil {
		_ = n.raft.Step(m.Body.Raft) // An error means that Raft dropped the message.
	} else if n.raft.Propose(must(json.Marshal(m))) == nil {
		n.waiting[m.Src] = m.Body.ID
	} else {
		n.reply(m, object{"type": "error", "code": 11, "text": "no leader"})
	}
}

// advance persists before it sends, as Raft requires.
func (n *node) advance(ready raft.Ready) {
	if ready.MustSync {
		n.wal.save(record{n.raft.BasicStatus().HardState, ready.Entries})
	}
	for _, m := range ready.Messages {
		n.send(n.members[m.GetTo()-1], object{"type": m.GetType().String(), "raft": m})
	}
	for _, entry := range ready.CommittedEntries {
		if len(entry.Data) > 0 {
			n.apply(entry.Data)
		}
	}
	n.raft.Advance(ready)
}

func (n *node) apply(data []byte) {
	var m message
	check(json.Unmarshal(data, &m))
	request := m.Body
	// The network may duplicate a proposal that a follower forwards.
	if request.ID <= n.applied[m.Src] {
		return
	}
	n.applied[m.Src] = request.ID
	response := object{"type": request.Type + "_ok"}
	switch value, exists := n.values[request.Key]; {
	case request.Type == "write":
		n.values[request.Key] = request.Value
	case !exists:
		response = object{"type": "error", "code": 20, "text": "no such key"}
	case request.Type == "read":
		response["value"] = value
	case value == request.From:
		n.values[request.Key] = request.To
	default:
		response = object{"type": "error", "code": 22, "text": "another value"}
	}
	if n.waiting[m.Src] == request.ID {
		n.reply(m, response)
	}
}

func (n *node) reply(request message, body object) {
	body["in_reply_to"] = request.Body.ID
	n.send(request.Src, body)
}

func (n *node) send(dest string, body object) {
	check(json.NewEncoder(os.Stdout).Encode(object{"src": n.name, "dest": dest, "body": body}))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

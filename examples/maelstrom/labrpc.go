// Package labrpc runs a lab of MIT 6.824 or 6.5840 as a durable Maelstrom node. It has the
// interfaces of the course's ClientEnd and Persister, so the algorithm needs no change.
//
// It fits the labs before 2025. For Raft alone, in any layout, see docs/courses.md.
//
// In a copy of your module:
//
//  1. Replace labrpc/labrpc.go by this file, and remove the test harness: raft/config.go and
//     kvraft/config.go.
//
//  2. Reduce raft/persister.go to an import and `type Persister = labrpc.Persister`.
//
//  3. Add a program node/main.go that calls labrpc.Run(kvraft.Node).
//
// For Raft alone, see Store. With the key-value service, that function is:
//
//	func Node(peers []*labrpc.ClientEnd, me int, disk *labrpc.Persister) labrpc.Handler {
//		kv := StartKVServer(peers, me, disk, 1000)
//		labrpc.Register(kv, kv.rf)
//		return labrpc.Clerks(func() labrpc.Clerk { return MakeClerk(peers) })
//	}
//
// Then run:
//
//	go build -o lab ./node
//	dissent maelstrom test -w lin-kv --bin ./lab --durable --node-count 3 --world sim --nemesis partition
//	dissent hunt maelstrom --bin ./lab --durable --workload lin-kv --world sim --events FILE
//
// The test prints the name of FILE, which maps your RPCs for Raft's rules. Dissent pairs each reply
// with its call by the fields "call" and "re".
package labrpc

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"sync"
	"sync/atomic"
	"time"
)

// CallTimeout is how long Call waits for a reply.
var CallTimeout = time.Second

// SnapshotEvery is the number of log entries between two snapshots of a Store.
var SnapshotEvery = 20

// ErrRefused guarantees that a request was not executed, so its client tries another node.
// The lab's ErrWrongLeader does not: a deposed leader returns it for entries that may still commit.
var ErrRefused = errors.New("not the leader, or busy")

// A Handler writes value to key or, if value is "", returns the key's value or "".
// Any error but ErrRefused is indeterminate.
type Handler func(key, value string) (string, error)

type object = map[string]interface{}

type message struct {
	Src  string
	Body struct {
		Type       string
		MsgID      int      `json:"msg_id"`
		NodeID     string   `json:"node_id"`
		NodeIDs    []string `json:"node_ids"`
		Key, Value json.RawMessage
		Call, Re   string // The ID of an RPC, in its request and in its reply.
		Gob        []byte
	}
}

var (
	self     string
	output   = json.NewEncoder(os.Stdout)
	outputMu sync.Mutex
	methods  = map[string]reflect.Value{}
	waiting  sync.Map // By ID, the channel of a pending call or proposal.
	bootID   = make([]byte, 6)
	lastID   int64
)

func init() {
	os.Stdout = os.Stderr // Debug output must not mix with messages.
	_, err := rand.Read(bootID)
	must(err)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func send(dest string, body object) {
	outputMu.Lock()
	defer outputMu.Unlock()
	must(output.Encode(object{"src": self, "dest": dest, "body": body}))
}

// await calls begin with an ID that is unique across restarts, and waits for its result.
func await(begin func(id string) error) ([]byte, error) {
	id := fmt.Sprintf("%s-%x-%d", self, bootID, atomic.AddInt64(&lastID, 1))
	result := make(chan []byte, 1)
	waiting.Store(id, result)
	defer waiting.Delete(id)
	if err := begin(id); err != nil {
		return nil, err
	}
	timer := time.NewTimer(CallTimeout)
	defer timer.Stop()
	select {
	case data := <-result:
		return data, nil
	case <-timer.C:
		return nil, errors.New("timed out")
	}
}

func resolve(id string, data []byte) {
	if result, ok := waiting.LoadAndDelete(id); ok {
		result.(chan []byte) <- data
	}
}

// withPayload adds gob for the receiver, which preserves the types of commands, and JSON for reports.
func withPayload(body object, payload interface{}) object {
	var data bytes.Buffer
	must(gob.NewEncoder(&data).Encode(payload))
	body["gob"] = data.Bytes()
	if text, err := json.Marshal(payload); err == nil {
		body["fields"] = json.RawMessage(text)
	}
	return body
}

// A ClientEnd sends RPCs to one node.
type ClientEnd struct{ node string }

// Call invokes a method such as "Raft.RequestVote", and reports whether its reply arrived.
func (end *ClientEnd) Call(method string, args, reply interface{}) bool {
	data, err := await(func(id string) error {
		send(end.node, withPayload(object{"type": method, "call": id}, args))
		return nil
	})
	if err == nil {
		must(gob.NewDecoder(bytes.NewReader(data)).Decode(reply))
	}
	return err == nil
}

// Register makes the methods of the receivers callable. Call it within the function given to Run.
func Register(receivers ...interface{}) {
	for _, receiver := range receivers {
		value := reflect.ValueOf(receiver)
		for i := 0; i < value.NumMethod(); i++ {
			methods[value.Elem().Type().Name()+"."+value.Type().Method(i).Name] = value.Method(i)
		}
	}
}

func serveCall(m message) {
	method, ok := methods[m.Body.Type]
	if !ok {
		panic("pass the receiver of " + m.Body.Type + " to labrpc.Register")
	}
	args, reply := reflect.New(method.Type().In(0)), reflect.New(method.Type().In(1).Elem())
	must(gob.NewDecoder(bytes.NewReader(m.Body.Gob)).DecodeValue(args))
	method.Call([]reflect.Value{args.Elem(), reply})
	send(m.Src, withPayload(object{"type": m.Body.Type + "Reply", "re": m.Body.Call}, reply.Interface()))
}

func responseTo(m message, handle Handler) object {
	failure := func(code int, text string) object { return object{"type": "error", "code": code, "text": text} }
	if m.Body.Type != "read" && m.Body.Type != "write" {
		return failure(10, "only reads and writes")
	}
	value, err := handle(string(m.Body.Key), string(m.Body.Value))
	switch {
	case err == ErrRefused:
		return failure(11, err.Error())
	case err != nil:
		return failure(13, err.Error())
	case m.Body.Type == "write":
		return object{"type": "write_ok"}
	case value == "":
		return failure(20, "no such key")
	case !json.Valid([]byte(value)):
		return object{"type": "read_ok", "value": value}
	}
	return object{"type": "read_ok", "value": json.RawMessage(value)}
}

func respond(m message, body object) {
	body["in_reply_to"] = m.Body.MsgID
	send(m.Src, body)
}

// Run starts the node, and serves until its input ends.
func Run(start func(peers []*ClientEnd, me int, disk *Persister) Handler) {
	var handle Handler
	served := map[string]bool{} // The course's network loses requests, but never duplicates them.
	for input := json.NewDecoder(os.Stdin); ; {
		var m message
		err := input.Decode(&m)
		if err == io.EOF {
			return
		}
		must(err)
		switch {
		case m.Body.Type == "init":
			self = m.Body.NodeID
			peers, me := make([]*ClientEnd, len(m.Body.NodeIDs)), 0
			for i, node := range m.Body.NodeIDs {
				peers[i] = &ClientEnd{node}
				if node == self {
					me = i
				}
			}
			handle = start(peers, me, openPersister(os.Getenv("DISSENT_DATA_DIR")))
			respond(m, object{"type": "init_ok"})
		case handle == nil: // A peer has started sooner.
		case m.Body.Re != "":
			resolve(m.Body.Re, m.Body.Gob)
		case m.Body.Call == "":
			go func() { respond(m, responseTo(m, handle)) }()
		case !served[m.Body.Call]:
			served[m.Body.Call] = true
			go serveCall(m)
		}
	}
}

// A Persister saves atomically and durably, so every failure is the algorithm's.
type Persister struct {
	lock  sync.Mutex
	dir   string // Empty without --durable.
	parts [2][]byte
}

const statePart, snapshotPart = 0, 1

func openPersister(dir string) *Persister {
	p := &Persister{dir: dir}
	file, err := os.ReadFile(filepath.Join(dir, "state"))
	if dir == "" || os.IsNotExist(err) {
		return p
	}
	must(err)
	syncAndClose(os.Open(dir)) // The last process may have died right after its rename.
	end := 4 + binary.BigEndian.Uint32(file)
	p.parts = [2][]byte{file[4:end], file[end:]}
	return p
}

func syncAndClose(file *os.File, err error) {
	must(err)
	must(file.Sync())
	must(file.Close())
}

// replace changes the state and, if one is given, the snapshot.
func (p *Persister) replace(parts ...[]byte) {
	p.lock.Lock()
	defer p.lock.Unlock()
	changed := false
	for i, part := range parts {
		changed = changed || !bytes.Equal(part, p.parts[i])
		p.parts[i] = append([]byte(nil), part...)
	}
	if !changed || p.dir == "" {
		return
	}
	data := make([]byte, 4)
	binary.BigEndian.PutUint32(data, uint32(len(p.parts[statePart])))
	file, err := os.Create(filepath.Join(p.dir, "next"))
	must(err)
	_, err = file.Write(append(data, bytes.Join(p.parts[:], nil)...))
	syncAndClose(file, err)
	must(os.Rename(file.Name(), filepath.Join(p.dir, "state")))
	syncAndClose(os.Open(p.dir))
}

func (p *Persister) part(i int) []byte {
	p.lock.Lock()
	defer p.lock.Unlock()
	return append([]byte{}, p.parts[i]...)
}

func (p *Persister) Save(state, snapshot []byte)                 { p.replace(state, snapshot) }
func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) { p.replace(state, snapshot) }
func (p *Persister) SaveRaftState(state []byte)                  { p.replace(state) }
func (p *Persister) ReadRaftState() []byte                       { return p.part(statePart) }
func (p *Persister) ReadSnapshot() []byte                        { return p.part(snapshotPart) }
func (p *Persister) RaftStateSize() int                          { return len(p.part(statePart)) }
func (p *Persister) SnapshotSize() int                           { return len(p.part(snapshotPart)) }

// A Clerk is the lab's own client, whose retries are thus tested too.
// If yours has versions, write a Handler instead.
type Clerk interface {
	Get(key string) string
	Put(key, value string)
}

// Clerks serves each request with an idle clerk. There are few, because a clerk retries forever,
// and those of abandoned requests would overload a cluster that recovers.
func Clerks(newClerk func() Clerk) Handler {
	idle := make(chan Clerk, 2)
	for len(idle) < cap(idle) {
		idle <- newClerk()
	}
	return func(key, value string) (result string, err error) {
		var clerk Clerk
		select {
		case clerk = <-idle:
		case <-time.After(CallTimeout / 2):
			return "", ErrRefused
		}
		if value == "" {
			result = clerk.Get(key)
		} else {
			clerk.Put(key, value)
		}
		idle <- clerk
		return result, nil
	}
}

// A Store is a key-value state machine for a Raft without a service. Use it from one goroutine:
//
//	store, applied := labrpc.NewStore(disk.ReadSnapshot()), make(chan raft.ApplyMsg)
//	rf := raft.Make(peers, me, disk, applied)
//	labrpc.Register(rf)
//	go func() {
//		for m := range applied {
//			if m.SnapshotValid { // Also call CondInstallSnapshot, if your lab has it.
//				store = labrpc.NewStore(m.Snapshot)
//			} else if snapshot := store.Apply(m.CommandIndex, m.Command); snapshot != nil {
//				rf.Snapshot(m.CommandIndex, snapshot)
//			}
//		}
//	}()
//	return labrpc.Proposals(rf.Start)
type Store map[string]string

type command struct{ ID, Key, Value string }

func init() { gob.Register(command{}) }

// NewStore restores a snapshot, which may be empty.
func NewStore(snapshot []byte) Store {
	store := Store{}
	if len(snapshot) > 0 {
		must(json.Unmarshal(snapshot, &store))
	}
	return store
}

// Apply executes a committed entry, and returns a snapshot if one is due.
func (store Store) Apply(index int, entry interface{}) []byte {
	c, ok := entry.(command)
	if !ok {
		return nil // A no-op.
	}
	if c.Value != "" {
		store[c.Key] = c.Value
	}
	resolve(c.ID, []byte(store[c.Key]))
	if index%SnapshotEvery != 0 {
		return nil
	}
	snapshot, err := json.Marshal(store)
	must(err)
	return snapshot
}

// Proposals sends reads and writes through the log, for a Store.
func Proposals(start func(entry interface{}) (index, term int, isLeader bool)) Handler {
	return func(key, value string) (string, error) {
		result, err := await(func(id string) error {
			if _, _, isLeader := start(command{id, key, value}); !isLeader {
				return ErrRefused
			}
			return nil
		})
		return string(result), err
	}
}

// Records what Go's gob and net/rpc write: go run record.go > recorded.json
package main

import (
	"encoding/gob"
	"encoding/json"
	"errors"
	"math"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"sync"
	"time"
)

type Put struct {
	Key   string
	Value any
}
type Point struct{ X, Y int }
type Entry struct {
	Term    int
	Command any
}
type Append struct {
	Term, Prev int
	Entries    []Entry
}
type Reply struct {
	Term    int
	Success bool
}
type Forward struct{ Entries []Entry }
type Progress struct{ Match map[string]int }
type Kinds struct {
	Least   int64
	Most    uint64
	Float   float64
	Complex complex128
	Text    string
	Bytes   []byte
	Array   [2]bool
	Map     map[Point][]string
	Time    time.Time
	Next    *Kinds
}

type Raft struct{ release chan bool }

func (r *Raft) Append(request Append, reply *Reply) error {
	switch request.Term {
	case 1:
		<-r.release
	case 3:
		return errors.New("stopped")
	}
	*reply = Reply{request.Term, request.Term == 1}
	return nil
}

var (
	recorded = map[string][][]byte{}
	lock     sync.Mutex
)

type tape string

func (name tape) Write(bytes []byte) (int, error) {
	lock.Lock()
	defer lock.Unlock()
	recorded[string(name)] = append(recorded[string(name)], append([]byte{}, bytes...))
	return len(bytes), nil
}

type listener struct{ net.Listener }
type connection struct{ net.Conn }

func (l listener) Accept() (net.Conn, error) {
	accepted, err := l.Listener.Accept()
	return connection{accepted}, err
}

func (c connection) Read(bytes []byte) (int, error) {
	size, err := c.Conn.Read(bytes)
	tape("requests").Write(bytes[:size])
	return size, err
}

func (c connection) Write(bytes []byte) (int, error) {
	tape("responses").Write(bytes)
	return c.Conn.Write(bytes)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// The second call overtakes the first, and the third fails.
func call() {
	raft := &Raft{make(chan bool)}
	check(rpc.Register(raft))
	rpc.HandleHTTP()
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	go http.Serve(listener{socket}, nil)
	client, err := rpc.DialHTTP("tcp", socket.Addr().String())
	check(err)
	first := client.Go("Raft.Append", Append{Term: 1}, &Reply{}, nil)
	check(client.Call("Raft.Append", Append{Term: 2}, &Reply{}))
	close(raft.release)
	<-first.Done
	client.Call("Raft.Append", Append{Term: 3}, &Reply{})
}

func main() {
	gob.Register(Put{})
	gob.Register(&Point{})
	entries := []Entry{{1, Put{"k", &Point{1, -2}}}, {2, 7}, {}}
	var wrapped any = Put{Key: "k"}
	var deep *Kinds
	for range 210 {
		deep = &Kinds{Next: deep}
	}
	record := func(name tape, values ...any) {
		encoder := gob.NewEncoder(name)
		for _, value := range values {
			check(encoder.Encode(value))
		}
	}
	record("appends", Append{2, -1, entries}, Append{Term: 300})
	record("wrapped", &wrapped)
	record("kinds", Kinds{math.MinInt64, math.MaxUint64, -17.25, 1 + 2i, "né", []byte{0, 255},
		[2]bool{false, true}, map[Point][]string{{1, 2}: {"a", ""}}, time.Unix(0, 0).UTC(), &Kinds{}})
	record("deep", deep)
	call()
	record("named", "Vote", Reply{1, true}, "Ack", Reply{2, false}, "Relay", Forward{})
	record("numbered", 300, Reply{1, true}, uint8(2), Reply{2, false})
	record("introduced", "n1", Reply{1, true}, Reply{2, false})
	record("collections", Forward{[]Entry{{Term: 1}}}, Progress{map[string]int{"a": 1}})
	output := json.NewEncoder(os.Stdout)
	output.SetIndent("", "  ")
	check(output.Encode(recorded))
}

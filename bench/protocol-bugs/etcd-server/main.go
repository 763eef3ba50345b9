// A replicated key-value store on etcd's Raft library, with the flags and the API of ../server.
package main

import (
	"crypto/rand"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/raft/v3"
	"server/switches"
)

const tick = 50 * time.Millisecond

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

type server struct {
	*wal
	peers map[uint64]chan []byte
	inbox chan func(*replica)
}

func (s *server) send(to uint64, message []byte) {
	select {
	case s.peers[to] <- message:
	default:
	}
}

func (s *server) applied(index uint64, _ string, digest uint32) {
	fmt.Println("INFO: applied", index, digest)
}

func (s *server) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	body, err := io.ReadAll(request.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	path, method, done := request.URL.EscapedPath(), request.Method, make(chan response, 1)
	s.inbox <- func(r *replica) {
		if key, found := strings.CutPrefix(path, "/kv/"); found {
			r.submit(command{rand.Text(), method, key, string(body)}, func(one response) { done <- one })
			return
		}
		if to, found := strings.CutPrefix(path, "/admin/transfer/"); found {
			r.TransferLeader(must(strconv.ParseUint(to, 10, 64)))
		}
		done <- response{http.StatusOK, r.status()}
	}
	select {
	case result := <-done:
		w.WriteHeader(result.status)
		io.WriteString(w, result.body)
	case <-request.Context().Done():
		panic(http.ErrAbortHandler)
	}
}

func (s *server) run(r *replica) {
	for ticks := time.Tick(tick); ; r.flush() {
		select {
		case <-ticks:
			r.Tick()
		case action := <-s.inbox:
			action(r)
			for range len(s.inbox) {
				(<-s.inbox)(r)
			}
		}
	}
}

func main() {
	s := &server{peers: map[uint64]chan []byte{}, inbox: make(chan func(*replica), 1024)}
	chosen := settings{logger: &raft.DefaultLogger{Logger: log.New(os.Stdout, "", 0)}}
	id := flag.Uint64("id", 0, "this node")
	dir := flag.String("dir", "", "the data directory")
	clients := flag.String("http", "127.0.0.1:0", "the address for clients")
	listen := flag.String("listen", "127.0.0.1:0", "the address for peers")
	trials := flag.Bool("trials", false, "run the message scheduler instead")
	flag.Uint64Var(&chosen.snapshotEntries, "snapshot-entries", 10000, "entries between snapshots")
	flag.Uint64Var(&chosen.batch, "batch", 1<<20, "the most bytes of entries in a message")
	flag.BoolVar(&chosen.preVote, "pre-vote", false, "enables PreVote and CheckQuorum")
	flag.Func("peer", "ID=ADDRESS", func(text string) error {
		number, address, _ := strings.Cut(text, "=")
		peer, err := strconv.ParseUint(number, 10, 64)
		chosen.members = append(chosen.members, peer)
		s.peers[peer] = make(chan []byte, 4096)
		go sendTo(address, s.peers[peer])
		return err
	})
	// The first argument names the library.
	check(flag.CommandLine.Parse(os.Args[2:]))
	if *trials {
		serveTrials()
		return
	}
	switches.Select(os.Getenv("PLANTED_BUG"))
	chosen.members = append(chosen.members, *id)
	slices.Sort(chosen.members)
	var records [][]byte
	s.wal, records = openWal(*dir)
	go acceptPeers(must(net.Listen("tcp", *listen)), func(message []byte) {
		s.inbox <- func(r *replica) { r.receive(message) }
	})
	go http.Serve(must(net.Listen("tcp", *clients)), s)
	s.run(recoverReplica(*id, chosen, records, s))
}

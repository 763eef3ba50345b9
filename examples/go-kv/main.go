// An in-memory key-value store on hashicorp/raft, with a bug that docs/quick-start.md finds.
//
// Arguments: CLIENT_ADDRESS PEER_ADDRESS OTHER_PEER_ADDRESS... [--join]
package main

import (
	"cmp"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// A command without a value reads its key.
type command struct{ Key, Value string }

type store struct {
	node   *raft.Raft
	mutex  sync.Mutex
	values map[string]string
}

func (s *store) execute(c command) string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if c.Value != "" {
		s.values[c.Key] = c.Value
	}
	return cmp.Or(s.values[c.Key], "null")
}

func (s *store) get(w http.ResponseWriter, r *http.Request) {
	io.WriteString(w, s.execute(command{Key: r.URL.Path}))
}

func (s *store) put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.replicate(w, command{r.URL.Path, string(value)})
}

func (s *store) replicate(w http.ResponseWriter, c command) {
	future := s.node.Apply(must(json.Marshal(c)), time.Second)
	switch err := future.Error(); err {
	case nil:
		io.WriteString(w, future.Response().(string))
	case raft.ErrNotLeader:
		http.Error(w, err.Error(), http.StatusMisdirectedRequest)
	default:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func (s *store) Apply(entry *raft.Log) any {
	var c command
	if err := json.Unmarshal(entry.Data, &c); err != nil {
		panic(err)
	}
	return s.execute(c)
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	data, err := json.Marshal(s.values)
	return snapshot(data), err
}

func (s *store) Restore(from io.ReadCloser) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	clear(s.values)
	return json.NewDecoder(from).Decode(&s.values)
}

type snapshot []byte

func (data snapshot) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(data)
	return err
}

func (snapshot) Release() {}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	client, peer := os.Args[1], os.Args[2]
	var members raft.Configuration
	for _, address := range slices.Sorted(slices.Values(os.Args[2:])) {
		member := raft.Server{ID: raft.ServerID(address), Address: raft.ServerAddress(address)}
		members.Servers = append(members.Servers, member)
	}
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(peer)
	config.LogLevel = "info"
	logs, snapshots := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
	transport := must(raft.NewTCPTransport(peer, nil, 3, time.Second, os.Stderr))
	if !slices.Contains(os.Args, "--join") {
		if err := raft.BootstrapCluster(config, logs, logs, snapshots, transport, members); err != nil {
			log.Fatal(err)
		}
	}
	s := &store{values: map[string]string{}}
	s.node = must(raft.NewRaft(config, s, logs, logs, snapshots, transport))
	http.HandleFunc("GET /kv/", s.get)
	http.HandleFunc("PUT /kv/", s.put)
	serveAdmin(s.node)
	log.Fatal(http.ListenAndServe(client, nil))
}

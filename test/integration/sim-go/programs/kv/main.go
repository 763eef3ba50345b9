// A key-value store: the primary logs every write, and the other nodes forward requests to it. -bug plants a defect.
package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

var (
	node   = flag.String("node", "", "n1 is the primary")
	listen = flag.String("listen", "", "the addresses of the listeners, separated by commas")
	peers  = flag.String("peers", "", "the addresses of all nodes, separated by commas")
	dir    = flag.String("dir", "", "the data directory")
	bug    = flag.String("bug", "none", "no-sync, race, panic, loop, tight-loop or frequent-sync")
)

type entry struct{ Key, Value string }

type store struct {
	mutex  sync.Mutex
	values map[string]string
	log    *os.File
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func open(path string) *store {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o600)
	check(err)
	text, err := io.ReadAll(file)
	check(err)
	text, _, _ = bytes.Cut(text, []byte{0}) // A power loss may have torn the last line.
	text = text[:bytes.LastIndexByte(text, '\n')+1]
	check(file.Truncate(int64(len(text))))
	check(file.Sync())
	s := &store{values: map[string]string{}, log: file}
	for line := range bytes.Lines(text) {
		var e entry
		check(json.Unmarshal(line, &e))
		s.values[e.Key] = e.Value
	}
	return s
}

func (s *store) get(key string) string {
	if value, ok := s.values[key]; ok {
		return value
	}
	return "null"
}

func (s *store) put(key, value string) {
	switch *bug {
	case "panic":
		// The sentinel's write would leave no operations to shrink.
		if strings.HasSuffix(key, "k9999999") {
			break
		}
		// net/http would recover a panic of the handler itself.
		go func() { panic("planted") }()
	case "race":
		delete(s.values, key)
		s.mutex.Unlock()
		s.mutex.Lock()
	case "loop":
		for count(20) > 0 {
		}
	case "tight-loop":
		for {
		}
	}
	check(json.NewEncoder(s.log).Encode(entry{key, value}))
	// Waiting for the disk would let requests queue at the lock, and show the race without any stall.
	if *bug != "no-sync" && *bug != "race" {
		check(s.log.Sync())
	}
	s.values[key] = value
}

func count(n int) int {
	if n == 0 {
		return 1
	}
	return count(n-1) + 1
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	key := r.URL.Path
	s.mutex.Lock()
	defer s.mutex.Unlock()
	switch r.Method {
	case http.MethodGet:
		io.WriteString(w, s.get(key))
	case http.MethodPut:
		s.put(key, string(body))
	case http.MethodPost:
		var swap struct{ From, To json.RawMessage }
		check(json.Unmarshal(body, &swap))
		if s.get(key) != string(swap.From) {
			w.WriteHeader(http.StatusConflict)
			return
		}
		s.put(key, string(swap.To))
	}
}

// syncPeriodically never waits for its ticker while the disk is slower than that.
func syncPeriodically(path string) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_SYNC, 0o600)
	check(err)
	for range time.Tick(100 * time.Millisecond) {
		_, err = file.WriteString("1")
		check(err)
	}
}

func main() {
	flag.Parse()
	primary, _, _ := strings.Cut(*peers, ",")
	var handler http.Handler = httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: primary})
	if *node == "n1" {
		handler = open(filepath.Join(*dir, "log"))
	}
	if *bug == "frequent-sync" {
		go syncPeriodically(filepath.Join(*dir, "term"))
		go syncPeriodically(filepath.Join(*dir, "vote"))
	}
	for address := range strings.SplitSeq(*listen, ",") {
		go func() { log.Fatal(http.ListenAndServe(address, handler)) }()
	}
	select {}
}

//go:build go1.21

// Makes a key-value server of a library that has its own sockets, files and timers. It needs no
// edits; see docs/own-sockets.md.

package main

import (
	"bufio"
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// ErrRefused says that the library did not take a command, and will never commit it. Any other
// error leaves the outcome of a proposal indeterminate.
var ErrRefused = errors.New("not the leader")

// Member is a node of the cluster.
type Member struct {
	Number  int    // From 1.
	Address string // HOST:PORT
}

// Replica is this process's state machine, and the endpoint of its clients.
type Replica struct {
	Member           // The library must listen at its Address.
	Dir     string   // The data directory, which is also the working directory.
	Peers   []Member // The other nodes, in order.
	Cluster []Member // All nodes, in order.

	clientAddress string
	mutex         sync.Mutex
	store         replicaStore
	recovered     map[string]uint64   // The store's requests at the start, if it is persistent.
	waiting       map[string]net.Conn // The connections of the clients, by their command.
	canRefuse     bool                // The library has refused a proposal, so it drops none silently.
	isServing     bool                // A probe was applied since the last proposal that failed.
	lastProbe     time.Time
	probeError    error
	role          string
}

// NewReplica reads the process's arguments. Call it once.
func NewReplica() *Replica {
	if len(os.Args) < 5 {
		panic("usage: NUMBER DIR CLIENT_ADDRESS PEER_ADDRESS [NUMBER=PEER_ADDRESS]...")
	}
	member := func(number, address string) Member {
		parsed, err := strconv.Atoi(number)
		replicaCheck(err)
		return Member{parsed, address}
	}
	r := &Replica{Member: member(os.Args[1], os.Args[4]), Dir: os.Args[2], clientAddress: os.Args[3]}
	r.store, r.waiting = parseReplicaStore(""), map[string]net.Conn{}
	for _, peer := range os.Args[5:] {
		number, address, _ := strings.Cut(peer, "=")
		r.Peers = append(r.Peers, member(number, address))
	}
	r.Cluster = append([]Member{r.Member}, r.Peers...)
	slices.SortFunc(r.Cluster, func(a, b Member) int { return a.Number - b.Number })
	return r
}

func replicaCheck(err error) {
	if err != nil {
		panic(err)
	}
}

func (r *Replica) log(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "event: "+format+"\n", args...)
}

// Apply executes a committed command, and responds to its client. Call it on every node, in the
// order of the log, with a string, bytes, or an integer of ServeIntegers. It ignores entries that
// are no commands, such as no-ops.
func (r *Replica) Apply(entry any) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	text, reply := r.textOf(entry), ""
	command, isCommand := parseReplicaCommand(text)
	switch {
	case !isCommand && text != "":
		r.log("ignored %.200q", text)
	case !isCommand:
	case command.f == "probe":
		r.isServing = r.isServing || command.key == strconv.Itoa(r.Number)
	case command.request > r.store.requests[command.client]:
		reply = r.store.execute(command)
		r.log("applied %d %.200s", r.store.applied, text)
	case command.request > r.recovered[command.client]:
		r.log("applied twice or out of order: %.200s", text)
	}
	r.save()
	if reply != "" {
		r.respond(text, reply)
	}
}

func (r *Replica) textOf(entry any) string {
	switch entry := entry.(type) {
	case nil:
		return ""
	case float64: // As JSON decodes an integer.
		return r.store.assemble(int64(entry))
	case int, int32, int64, uint, uint32, uint64:
		integer, _ := strconv.ParseInt(fmt.Sprint(entry), 10, 64)
		return r.store.assemble(integer)
	}
	return strings.TrimRight(fmt.Sprintf("%s", entry), "\x00")
}

// Read responds to a command that begins with "read/" from this node's state, outside the log.
func (r *Replica) Read(text string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	command, _ := parseReplicaCommand(text)
	if command.f != "read" {
		panic(text + " is no read")
	}
	r.respond(text, r.store.read(command.key))
}

// Snapshot returns the whole state, as a line of ASCII.
func (r *Replica) Snapshot() []byte {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.store.snapshot()
}

// Restore replaces the state by a snapshot. An empty one is the initial state.
func (r *Replica) Restore(snapshot []byte) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.store = parseReplicaStore(string(snapshot))
	r.log("installed snapshot %d", r.store.applied)
	r.save()
}

// Persist keeps the state on disk, for a library that does not apply its log again after a restart.
// Call it before the library starts.
func (r *Replica) Persist() {
	if snapshot, err := os.ReadFile(r.stateFile()); !os.IsNotExist(err) {
		replicaCheck(err)
		r.Restore(snapshot)
	}
	r.recovered = maps.Clone(r.store.requests)
}

func (r *Replica) stateFile() string { return filepath.Join(r.Dir, "dissent-state") }

func (r *Replica) save() {
	if r.recovered == nil {
		return
	}
	flush := func(path string) {
		file, err := os.Open(path)
		replicaCheck(err)
		replicaCheck(errors.Join(file.Sync(), file.Close()))
	}
	temporary := r.stateFile() + ".tmp"
	replicaCheck(os.WriteFile(temporary, r.store.snapshot(), 0o644))
	flush(temporary)
	replicaCheck(os.Rename(temporary, r.stateFile()))
	flush(r.Dir)
}

// Role reports "leader", "candidate" or "follower", whether or not the role has changed.
func (r *Replica) Role(role string, term uint64) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if role = fmt.Sprintf("%s in term %d", strings.ToLower(role), term); role != r.role {
		r.role = role
		r.log("%s", role)
	}
}

// Serve serves clients in the Redis protocol, and never returns. propose runs on several
// goroutines, and may block. A client gets its response once this node applies its command.
func (r *Replica) Serve(propose func(command string) error) {
	listener, err := net.Listen("tcp", r.clientAddress)
	replicaCheck(err)
	for {
		if client, err := listener.Accept(); err == nil {
			go r.serveClient(client, propose)
		}
	}
}

// ServeIntegers is Serve for a library whose commands are integers. Each command becomes about ten
// of them, from 1 to 2^31 - 1.
func (r *Replica) ServeIntegers(propose func(command int) error) {
	r.Serve(func(text string) error {
		// Each integer has 11 bits of the request's number, 6 of its position, and two characters.
		command, _ := parseReplicaCommand(text)
		bytes, tag := replicaHeader(text)+text+"\x00", int(command.request%2048)
		if len(bytes) > 129 {
			return errors.New("the command is too long for integers")
		}
		for i := 0; i < len(bytes)/2; i++ {
			if err := propose(tag<<20 | i<<14 | int(bytes[2*i])<<7 | int(bytes[2*i+1])); err != nil {
				return err
			}
		}
		return nil
	})
}

func (r *Replica) serveClient(client net.Conn, propose func(string) error) {
	defer client.Close()
	lines, last := bufio.NewReader(client), ""
	for i := 1; ; i++ {
		line, err := lines.ReadString('\n')
		if err != nil {
			break
		}
		// Each request is an array of one word, which is its third line.
		if i%3 != 0 {
			continue
		}
		if last = strings.TrimSpace(line); last == "PING" {
			client.Write([]byte("+PONG\r\n"))
		} else {
			r.request(client, last, propose)
		}
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.waiting[last] != nil {
		delete(r.waiting, last)
		r.isServing = false
	}
}

func (r *Replica) request(client net.Conn, text string, propose func(string) error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.waiting[text] = client
	if r.canRefuse || r.isServing {
		go func() { r.proposed(text, propose(text)) }()
		return
	}
	// A follower may drop proposals silently, so it refuses clients until it has applied a probe.
	cause := errors.New("this node's last proposal was not applied")
	if r.probeError != nil {
		cause = r.probeError
	}
	r.respond(text, replicaError("REFUSED", cause))
	if command, ok := parseReplicaCommand(text); ok && time.Since(r.lastProbe) >= 100*time.Millisecond {
		r.lastProbe = time.Now()
		go func() { r.probed(propose(fmt.Sprintf("probe/%s.%d/%d", command.client, command.request, r.Number))) }()
	}
}

func (r *Replica) probed(err error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.canRefuse, r.probeError = r.canRefuse || errors.Is(err, ErrRefused), err
}

func (r *Replica) proposed(text string, err error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if errors.Is(err, ErrRefused) {
		r.canRefuse = true
		r.respond(text, replicaError("REFUSED", err))
	} else if client := r.waiting[text]; err != nil && client != nil {
		r.isServing = false
		r.respond(text, replicaError("UNKNOWN", err))
		client.Close() // The client's next command could overtake this one.
	}
}

func (r *Replica) respond(text, reply string) {
	if client := r.waiting[text]; client != nil {
		delete(r.waiting, text)
		client.Write([]byte(reply + "\r\n"))
	}
}

func replicaError(kind string, err error) string {
	return "-" + kind + " " + strings.Join(strings.Fields(err.Error()), " ")
}

// replicaCommand is F/CLIENT.REQUEST/KEY/VALUE/TO, with percent-encoded keys and JSON values.
type replicaCommand struct {
	f, client, key, value, to string
	request                   uint64
}

var replicaFieldCounts = map[string]int{"read": 3, "delete": 3, "probe": 3, "write": 4, "add": 4, "cas": 5}

func parseReplicaCommand(text string) (replicaCommand, bool) {
	fields := strings.Split(text, "/")
	if len(fields) != replicaFieldCounts[fields[0]] {
		return replicaCommand{}, false
	}
	fields = append(fields, "", "")
	client, number, _ := strings.Cut(fields[1], ".")
	request, err := strconv.ParseUint(number, 10, 64)
	return replicaCommand{fields[0], client, fields[2], fields[3], fields[4], request}, err == nil
}

type replicaStore struct {
	applied  uint64 // The number of commands.
	values   map[string]string
	requests map[string]uint64 // The last request of each client.
	parts    map[int64]int64   // The integers of incomplete commands, by their tag and position.
}

func (s *replicaStore) execute(command replicaCommand) string {
	s.applied++
	s.requests[command.client] = command.request
	old, exists := s.values[command.key]
	if !exists {
		old = "null"
	}
	switch command.f {
	case "read":
		return s.read(command.key)
	case "write":
		s.values[command.key] = command.value
	case "delete":
		delete(s.values, command.key)
	case "cas":
		if old != command.value {
			return ":0"
		}
		s.values[command.key] = command.to
	case "add":
		sum, _ := strconv.ParseInt(old, 10, 64)
		delta, _ := strconv.ParseInt(command.value, 10, 64)
		s.values[command.key] = strconv.FormatInt(sum+delta, 10)
	}
	return ":1"
}

func (s *replicaStore) read(key string) string {
	encoded, exists := s.values[key]
	if !exists {
		return "$-1"
	}
	value, err := url.PathUnescape(encoded)
	replicaCheck(err)
	return fmt.Sprintf("$%d\r\n%s", len(value), value)
}

// snapshot ends with the count, so that a truncated one is unreadable.
func (s *replicaStore) snapshot() []byte {
	var fields []string
	for key, value := range s.values {
		fields = append(fields, "v/"+key+"/"+value+",")
	}
	for client, request := range s.requests {
		fields = append(fields, fmt.Sprintf("c/%s/%d,", client, request))
	}
	for _, part := range s.parts {
		fields = append(fields, fmt.Sprintf("p/%d,", part))
	}
	slices.Sort(fields)
	return fmt.Appendf(nil, "%s%d.", strings.Join(fields, ""), s.applied)
}

func parseReplicaStore(snapshot string) replicaStore {
	s := replicaStore{0, map[string]string{}, map[string]uint64{}, map[int64]int64{}}
	if snapshot == "" {
		return s
	}
	fields := strings.Split(snapshot, ",")
	if _, err := fmt.Sscanf(fields[len(fields)-1], "%d.", &s.applied); err != nil {
		panic("the snapshot is damaged")
	}
	for _, field := range fields[:len(fields)-1] {
		words := strings.Split(field, "/")
		number, err := strconv.ParseUint(words[len(words)-1], 10, 64)
		switch {
		case words[0] == "v" && len(words) == 3:
			s.values[words[1]] = words[2]
		case words[0] == "c" && len(words) == 3 && err == nil:
			s.requests[words[1]] = number
		case words[0] == "p" && len(words) == 2 && err == nil:
			s.parts[int64(number>>14)] = int64(number)
		default:
			panic("the snapshot is damaged")
		}
	}
	return s
}

// assemble returns the command that this integer completes, or "".
func (s *replicaStore) assemble(integer int64) string {
	if integer <= 0 || integer>>31 != 0 {
		return ""
	}
	s.parts[integer>>14] = integer
	first, bytes := integer>>20<<6, []byte{}
	for place := first; place < first+64; place++ {
		bytes = append(bytes, byte(s.parts[place]>>7&127), byte(s.parts[place]&127))
	}
	text := string(bytes[5:min(5+int(bytes[0]), len(bytes))])
	if string(bytes[:5]) != replicaHeader(text) {
		return ""
	}
	maps.DeleteFunc(s.parts, func(_, part int64) bool { return part>>20 == integer>>20 })
	return text
}

// replicaHeader is the length, and 28 bits of FNV-1a, which reject the parts of an abandoned command.
func replicaHeader(text string) string {
	hash := fnv.New32a()
	hash.Write([]byte(text))
	sum := hash.Sum32()
	return string([]byte{byte(len(text) & 127), byte(sum >> 21 & 127), byte(sum >> 14 & 127), byte(sum >> 7 & 127), byte(sum & 127)})
}

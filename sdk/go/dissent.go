// The glue between Dissent and a stepped node, for version 1 of the contract.
// It needs no edits. See docs/sdk-go.md.
package main

import (
	"bufio"
	"bytes"
	cryptorand "crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"unicode/utf8"
)

// Node is one incarnation of a node. With WriteAsync, it also needs a method Synced().
// An optional Flush() is called after each batch of its inputs.
// The program's own client is a Node too, with an optional Disconnected(node string).
type Node interface {
	Tick()
	Receive(from string, body json.RawMessage)
	Request(request Request)
}

// Start has the initial members, or none for a node that joins, and what the node has written.
type Start struct {
	Nodes   []string
	Records []json.RawMessage
	Options map[string]any
	Seed    int64
	Network string // Only for a client: "rpc", "stream" or "datagram".
}

type Request struct {
	ID     uint64  `json:"id"`
	Client int     `json:"client"`
	F      string  `json:"f"`
	Key    string  `json:"key,omitempty"`
	Value  string  `json:"value,omitempty"`
	From   *string `json:"from,omitempty"`
	Node   string  `json:"node,omitempty"`
}

// IO is a node's network, disk and clock. Bodies and records are anything that JSON can encode.
type IO struct {
	Name    string
	Now     int64      // In milliseconds.
	Rand    *rand.Rand // Follows the seed, as crypto/rand does here.
	source  *rand.ChaCha8
	mapSeed uint64 // Each input has the next one.
	cluster int64
	node    Node
	role    string
	term    uint64
	pending map[uint64]bool
}

func (io *IO) Send(to string, body any) { io.emit("send", "to", to, "body", body) }

// Write appends a record. Whatever the node does afterwards waits until that is durable.
func (io *IO) Write(record any) { io.emit("write", "record", record) }

// Replace is a Write that also deletes all earlier records, atomically.
func (io *IO) Replace(record any) { io.emit("write", "record", record, "replace", true) }

// WriteAsync delays nothing. Synced is called once for each such record, in order.
func (io *IO) WriteAsync(record any) { io.emit("write", "record", record, "async", true) }

// Respond does nothing unless this node has received the request.
func (io *IO) Respond(id uint64, value any) { io.finish(id, "respond", "value", value) }

// Refuse promises that the request will never take effect. The leader may be "".
func (io *IO) Refuse(id uint64, leader string) { io.finish(id, "refuse", "leader", leader) }

// Indeterminate ends a request of the program's own client that may or may not take effect.
func (io *IO) Indeterminate(id uint64, text string) { io.finish(id, "indeterminate", "text", text) }

// Role reports "leader", "candidate" or "follower", whether or not that has changed.
func (io *IO) Role(role string, term uint64) {
	if role != io.role || term != io.term {
		io.role, io.term = role, term
		io.emit("role", "role", role, "term", term)
	}
}

// Applied reports a log entry. All nodes must report the same value for an index.
func (io *IO) Applied(index uint64, value string) { io.emit("apply", "index", index, "value", value) }
func (io *IO) InstalledSnapshot(index uint64)     { io.emit("snapshot", "index", index) }
func (io *IO) Members(names []string)             { io.emit("members", "members", append([]string{}, names...)) }
func (io *IO) Logf(format string, args ...any)    { io.emit("log", "text", fmt.Sprintf(format, args...)) }

// AppliedRequest is Applied for an entry that holds the client's request with this ID.
func (io *IO) AppliedRequest(index uint64, value string, id uint64) {
	io.emit("apply", "index", index, "value", value, "request", id)
}

// Store is a state machine for all key-value requests. As JSON, it is its own snapshot.
type Store struct {
	Values map[string]string
	LastID map[int]uint64 // By client.
}

// Apply executes a request and responds to it. Reads may also be applied outside the log.
func (s *Store) Apply(io *IO, r Request) {
	if s.Values == nil {
		s.Values, s.LastID = map[string]string{}, map[int]uint64{}
	}
	if r.F != "read" {
		if r.ID <= s.LastID[r.Client] {
			return // The network may duplicate a forwarded request.
		}
		s.LastID[r.Client] = r.ID
	}
	io.Respond(r.ID, s.execute(r))
}

func (s *Store) execute(r Request) any {
	old, exists := s.Values[r.Key]
	switch r.F {
	case "read":
		if exists {
			return old
		}
	case "write":
		s.Values[r.Key] = r.Value
	case "decide":
		if !exists {
			s.Values[r.Key] = r.Value
		}
		return s.Values[r.Key]
	case "delete":
		delete(s.Values, r.Key)
	case "cas":
		matches := exists == (r.From != nil) && (!exists || old == *r.From)
		if matches {
			s.Values[r.Key] = r.Value
		}
		return matches
	case "add":
		sum, _ := strconv.ParseInt(old, 10, 64)
		s.Values[r.Key] = strconv.FormatInt(sum+Must(strconv.ParseInt(r.Value, 10, 64)), 10)
		return s.Values[r.Key]
	case "append":
		if len(old) <= len("[]") {
			s.Values[r.Key] = "[" + r.Value + "]"
		} else {
			s.Values[r.Key] = strings.TrimSuffix(old, "]") + "," + r.Value + "]"
		}
		return s.Values[r.Key]
	}
	return nil
}

// Name and Number convert between 1 and "n1".
func Name(number uint64) string { return "n" + strconv.FormatUint(number, 10) }
func Number(name string) uint64 { return Must(strconv.ParseUint(name[1:], 10, 64)) }

// Encode returns JSON. A value that JSON cannot encode ends the test as inconclusive.
func Encode(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		steppedRefuse(err.Error())
		return []byte("null")
	}
	if !steppedEscapesInvalid && bytes.Contains(text, []byte("\ufffd")) && steppedHasReplaced(value) {
		return bytes.ReplaceAll(text, []byte("\ufffd"), []byte(`\ufffd`))
	}
	return text
}

// Decode is the inverse of Encode. It also decodes bodies and records.
func Decode[T any](data []byte) (value T) {
	if target, ok := any(&value).(*[]byte); ok && isPlainString(data) {
		*target = Must(base64.StdEncoding.AppendDecode([]byte{}, data[1:len(data)-1]))
		return value
	}
	steppedUnmarshal(data, &value)
	return value
}

// steppedUnmarshal refuses a field of an interface type, because JSON has lost its concrete type.
func steppedUnmarshal(data []byte, target any) {
	err := json.Unmarshal(data, target)
	if mismatch, ok := err.(*json.UnmarshalTypeError); ok && mismatch.Type.Kind() == reflect.Interface {
		steppedRefuse(err.Error())
	}
	Check(err)
}

// steppedRefusal names the first call in the current step that exceeded a limit of the glue.
var steppedRefusal string

// steppedRefuse records a limit instead of panicking, because the library might recover.
func steppedRefuse(reason string) {
	for depth := 1; steppedRefusal == ""; depth++ {
		_, path, line, ok := runtime.Caller(depth)
		file := path[strings.LastIndex(path, "/")+1:]
		if !ok {
			steppedRefusal = reason
		} else if strings.HasSuffix(file, ".go") && !strings.HasPrefix(file, "dissent") {
			steppedRefusal = fmt.Sprintf("%s at %s:%d", reason, file, line)
		}
	}
}

func Must[T any](value T, err error) T {
	Check(err)
	return value
}

func Check(err error) {
	if err != nil {
		panic(err)
	}
}

type steppedInput struct {
	Start
	Type, Node, From string
	Now, Version     int64
	Body, Cluster    json.RawMessage // Nil if absent.
	Client           bool
}

var steppedEffects []byte  // The responses that are not written yet.
var steppedLock sync.Mutex // For the goroutines of async nodes.

// steppedHasClusters is false in glue that cannot keep the clusters of a process independent.
var steppedHasClusters = true

// steppedKey identifies a node among all clusters of the process.
type steppedKey struct {
	cluster int64
	name    string
}

// steppedStartClient is nil unless the program has its own client.
var steppedStartClient func(*IO, Start) Node

// Serve runs all nodes. It calls start for each of them, and again after every crash.
// An optional second function starts each of the program's own clients.
func Serve(start func(*IO, Start) Node, client ...func(*IO, Start) Node) {
	if len(client) > 0 {
		steppedStartClient = client[0]
	}
	lines, output := bufio.NewReaderSize(os.Stdin, 1<<16), steppedTakeStdout()
	// A test is short, and collections would take much of it.
	debug.SetGCPercent(400)
	nodes := map[steppedKey]*IO{}
	var inputs []steppedInput
	// The tabs separate the first response from what the program has printed before.
	steppedEffects = append(steppedEffects[:0], "\t\t\t"...)
	for {
		// Each line is a copy, because a node may keep its bodies and records.
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return
		}
		inputs = parseInputs(inputs[:0], line)
		steppedRespond(nodes, inputs, start)
		// The responses to lines that have arrived together cost one write.
		if bytes.IndexByte(Must(lines.Peek(lines.Buffered())), '\n') < 0 {
			Must(output.Write(steppedEffects))
			steppedEffects = steppedEffects[:0]
		}
	}
}

// steppedRespond appends the response to one line to steppedEffects.
func steppedRespond(nodes map[steppedKey]*IO, inputs []steppedInput, start func(*IO, Start) Node) {
	steppedEffects = append(steppedEffects, '[')
	opened := len(steppedEffects)
	for i, input := range inputs {
		key := steppedKey{name: input.Node}
		if input.Cluster != nil {
			key.cluster = Must(strconv.ParseInt(string(input.Cluster), 10, 64))
		}
		if input.Type == "start" {
			nodes[key] = newIO(key, input.Seed)
		}
		io := nodes[key]
		if input.Type == "start" && input.Cluster != nil && steppedHasClusters {
			io.emit("clusters")
		}
		io.step(input, start, steppedIsLast(input.Node, inputs[i+1:]))
		if steppedRefusal != "" {
			steppedEffects = steppedEffects[:opened] // They may be its consequences.
			io.emit("unsupported", "what", "call", "text", steppedRefusal)
			steppedRefusal = ""
		}
	}
	steppedEffects = append(steppedEffects, "]\n"...)
}

func steppedIsLast(name string, later []steppedInput) bool {
	for i := range later {
		if later[i].Node == name {
			return false
		}
	}
	return true
}

// steppedTakeStdout returns the original stdout, and points descriptor 1 at stderr.
func steppedTakeStdout() *os.File {
	output := Must(syscall.Dup(1))
	syscall.CloseOnExec(output)
	// Dup returns the lowest free descriptor. Neither Dup2 nor Dup3 exists on every platform.
	Check(syscall.Close(1))
	Must(syscall.Dup(2))
	return os.NewFile(uintptr(output), "effects")
}

func newIO(node steppedKey, seed int64) *IO {
	var key [32]byte
	binary.LittleEndian.PutUint64(key[:], uint64(seed))
	source := rand.NewChaCha8(key)
	return &IO{Name: node.name, cluster: node.cluster, Rand: rand.New(source), source: source, mapSeed: uint64(seed) << 32, pending: map[uint64]bool{}}
}

// steppedOverlay is nil unless the program was built with Dissent's overlay of the runtime.
var steppedOverlay, _ = any(&runtime.Frames{}).(interface{ DissentSeed(seed uint64) })

func (io *IO) step(input steppedInput, start func(*IO, Start) Node, isLast bool) {
	defer func() {
		if reason := recover(); reason != nil {
			// Without the frames of this handler.
			header, stack, _ := strings.Cut(string(debug.Stack()), "\n")
			stack = stack[strings.Index(stack, "\npanic(")+1:]
			io.emit("panic", "text", fmt.Sprintf("panic: %v\n\n%s\n%s", reason, header, stack))
			io.node = nil
		}
	}()
	io.Now, cryptorand.Reader = input.Now, io.source
	if io.mapSeed++; steppedOverlay != nil {
		steppedOverlay.DissentSeed(io.mapSeed)
	}
	switch {
	case input.Type == "start" && input.Version != 1:
		panic("this glue is for version 1 of the contract")
	case input.Type == "start" && input.Client && steppedStartClient == nil:
		panic("the adapter declares `client`, but Serve or ServeAsync has no second argument")
	case input.Type == "start":
		if input.Client {
			io.emit("client")
			start = steppedStartClient
		}
		io.node = start(io, input.Start)
	case io.node == nil:
	case input.Type == "tick":
		io.node.Tick()
	case input.Type == "message":
		io.node.Receive(input.From, input.Body)
	case input.Type == "request":
		request := Decode[Request](input.Body)
		io.pending[request.ID] = true
		io.node.Request(request)
	case input.Type == "disconnected":
		if client, ok := io.node.(interface{ Disconnected(string) }); ok {
			client.Disconnected(input.From)
		}
	case input.Type == "synced":
		io.node.(interface{ Synced() }).Synced()
	case input.Type == "wake":
		io.node.(interface{ wake() }).wake()
	case input.Type == "schedule":
		if node, ok := io.node.(interface{ schedule(json.RawMessage) }); ok {
			node.schedule(input.Body)
		}
	}
	if node, ok := io.node.(interface{ Flush() }); ok && isLast {
		node.Flush()
	}
}

func (io *IO) finish(id uint64, kind, field string, value any) {
	steppedLock.Lock()
	isPending := io.pending[id]
	delete(io.pending, id)
	steppedLock.Unlock()
	if isPending {
		io.emit(kind, "id", id, field, value)
	}
}

// emit takes the names and values of the effect's fields in turn.
func (io *IO) emit(kind string, fields ...any) {
	steppedLock.Lock()
	defer steppedLock.Unlock()
	line := steppedEffects
	if line[len(line)-1] != '[' {
		line = append(line, ',')
	}
	line = appendJSON(append(appendJSON(append(line, `{"type":`...), kind), `,"node":`...), io.Name)
	for i := 0; i < len(fields); i += 2 {
		line = append(appendJSON(append(line, ','), fields[i]), ':')
		start := len(line)
		line = appendJSON(line, fields[i+1])
		if kind == "send" || kind == "write" {
			steppedCheckUTF8(line[start:])
		}
	}
	steppedEffects = append(line, '}')
}

// steppedCheckUTF8 refuses JSON in which Encode has replaced invalid bytes. It escapes U+FFFD only then.
func steppedCheckUTF8(text []byte) {
	const replaced = `\ufffd`
	if bytes.Contains(text, []byte(replaced)) && strings.Contains(strings.ReplaceAll(string(text), `\\`, ""), replaced) {
		steppedRefuse("json: a string that is not UTF-8 (use []byte)")
	}
}

// steppedEscapesInvalid is false from Go 1.27 on, whose Marshal writes U+FFFD itself for an invalid byte.
var steppedEscapesInvalid = bytes.Contains(Must(json.Marshal("\xff")), []byte(`\ufffd`))

// steppedHasReplaced reports whether a U+FFFD in the JSON of a value stands for an invalid byte.
// If the value has none of its own, a method such as MarshalText has returned that byte.
func steppedHasReplaced(value any) bool {
	hasInvalid, hasOwn, seen := false, false, map[[2]any]bool{}
	var visit func(reflect.Value)
	visit = func(v reflect.Value) {
		switch kind := v.Kind(); {
		case kind == reflect.String:
			hasInvalid = hasInvalid || !utf8.ValidString(v.String())
			hasOwn = hasOwn || strings.Contains(v.String(), "\ufffd")
		case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
			hasOwn = hasOwn || bytes.Contains(v.Bytes(), []byte("\ufffd"))
		case kind == reflect.Pointer || kind == reflect.Map:
			// Fields that JSON omits may form a cycle.
			object := [2]any{v.Type(), v.Pointer()}
			if seen[object] {
				return
			}
			if seen[object] = true; kind == reflect.Pointer {
				visit(v.Elem())
				return
			}
			for entries := v.MapRange(); entries.Next(); {
				visit(entries.Key())
				visit(entries.Value())
			}
		case kind == reflect.Interface:
			visit(v.Elem())
		case kind == reflect.Slice || kind == reflect.Array:
			for i := 0; i < v.Len(); i++ {
				visit(v.Index(i))
			}
		case kind == reflect.Struct:
			for i := 0; i < v.NumField(); i++ {
				visit(v.Field(i))
			}
		}
	}
	visit(reflect.ValueOf(value))
	return hasInvalid || !hasOwn
}

// encodedJSON is emitted without the validation that a json.RawMessage gets.
type encodedJSON []byte

// appendJSON spares the most frequent values the cost of reflection.
func appendJSON(line []byte, value any) []byte {
	switch value := value.(type) {
	case string:
		if !strings.ContainsFunc(value, func(c rune) bool { return c < ' ' || c > '~' || c == '"' || c == '\\' }) {
			return append(append(append(line, '"'), value...), '"')
		}
	case encodedJSON:
		return append(line, value...)
	case uint64:
		return strconv.AppendUint(line, value, 10)
	case []byte:
		if value != nil {
			return append(base64.StdEncoding.AppendEncode(append(line, '"'), value), '"')
		}
	}
	return append(line, Encode(value)...)
}

func isPlainString(data []byte) bool {
	return len(data) > 1 && data[0] == '"' && data[len(data)-1] == '"' && bytes.IndexByte(data, '\\') < 0
}

// parseInputs spares the inputs the cost of reflection.
func parseInputs(inputs []steppedInput, line []byte) []steppedInput {
	for at := 1; line[at] == '{'; {
		input, end := parseInput(line, at)
		inputs, at = append(inputs, input), end+1
	}
	return inputs
}

// parseInput also returns the position after the object.
func parseInput(line []byte, first int) (input steppedInput, end int) {
	integer := func(value []byte) int64 { return Must(strconv.ParseInt(string(value), 10, 64)) }
	for end = first; line[end] != '}'; {
		at := end + 1
		colon := endOfValue(line, at)
		end = endOfValue(line, colon+1)
		switch value := line[colon+1 : end : end]; string(line[at:colon]) {
		case `"type"`:
			input.Type = steppedWord(value)
		case `"node"`:
			input.Node = steppedWord(value)
		case `"from"`:
			input.From = steppedWord(value)
		case `"now"`:
			input.Now = integer(value)
		case `"cluster"`:
			input.Cluster = value
		case `"body"`:
			input.Body = value
		case `"version"`:
			input.Version = integer(value)
		case `"client"`:
			input.Client = string(value) == "true"
		case `"network"`:
			input.Network = steppedWord(value)
		case `"seed"`:
			input.Seed = integer(value)
		case `"nodes"`:
			input.Nodes = parseList(value, steppedWord)
		case `"records"`:
			input.Records = parseList(value, func(record []byte) json.RawMessage { return record })
		case `"options"`:
			input.Options = Decode[map[string]any](value)
		default:
			end = endOfValue(line, first)
			return Decode[steppedInput](line[first:end]), end
		}
	}
	return input, end + 1
}

func parseList[T any](list []byte, parse func([]byte) T) []T {
	items := []T{}
	for at := 1; at < len(list)-1; {
		end := endOfValue(list, at)
		items, at = append(items, parse(bytes.TrimSpace(list[at:end:end]))), end+1
	}
	return items
}

// steppedWords has the types of inputs and the names of nodes, so that reading them allocates nothing.
var steppedWords = map[string]string{}

func steppedWord(quoted []byte) string {
	word, isKnown := steppedWords[string(quoted)]
	if !isKnown {
		word = Decode[string](quoted)
		steppedWords[string(quoted)] = word
	}
	return word
}

// endOfValue returns the position of the comma, colon or bracket after the value at this one.
func endOfValue(text []byte, at int) int {
	for depth := 0; ; at++ {
		switch text[at] {
		case '"':
			for at++; text[at] != '"'; at++ {
				if text[at] == '\\' {
					at++
				}
			}
		case '[', '{':
			depth++
		case ']', '}':
			if depth--; depth < 0 {
				return at
			}
		case ',', ':':
			if depth == 0 {
				return at
			}
		}
	}
}

// The glue for a node with goroutines, channels, mutexes and timers; see docs/sdk-go.md.
// It needs dissent.go and no edits. Dissent finds it by its name, and then builds with its overlay.
//
//go:debug asynctimerchan=0
//go:debug randseednop=1
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"maps"
	"os"
	ossignal "os/signal"
	"regexp"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// AsyncNode is one incarnation of a node. Each call of a method has its own goroutine, and may block.
// An optional Report() is called whenever the node is idle; call Role and Members there.
type AsyncNode interface {
	// Handle gets what a node gave to Call or Send. It returns the response, an error, or nil for none.
	Handle(from, method string, body json.RawMessage) any
	Request(request Request)
}

// AsyncClient is one of the program's own clients. It gets one request at a time, which Respond,
// Refuse or Indeterminate must end. With a method Handle, it also gets what nodes send to it.
type AsyncClient interface {
	Request(request Request)
}

// Async is a node's network and disk. Its clock is that of the package time.
type Async struct {
	*IO
	CallTimeout time.Duration
	lock        sync.Mutex
	lastCall    uint64
	calls       map[uint64]asyncCall
	unsynced    []chan struct{}
}

type asyncCall struct {
	to     string
	result chan asyncMessage // Closed if the connection breaks.
}

// ErrDisconnected means that a client's connection broke. Its call may or may not have been handled.
var ErrDisconnected = errors.New("the connection broke")

// ErrTimeout means that a call may or may not have been handled.
var ErrTimeout = errors.New("the call timed out")

// Send does not wait. The message may be lost, duplicated or reordered.
func (a *Async) Send(to, method string, body any) { a.send(to, "", 0, method, body) }

// Call waits for the response. One incarnation of the recipient handles it at most once.
func (a *Async) Call(to, method string, body, response any) error {
	result := make(chan asyncMessage, 1)
	a.lock.Lock()
	a.lastCall++
	id := a.lastCall
	a.calls[id] = asyncCall{to, result}
	a.lock.Unlock()
	a.send(to, callField, id, method, body)
	timer := time.NewTimer(a.CallTimeout)
	defer timer.Stop()
	select {
	case m, isConnected := <-result:
		if !isConnected {
			return ErrDisconnected
		}
		if m.method == method+"Rejected" {
			return errors.New(Decode[string](m.body))
		}
		if response != nil {
			steppedUnmarshal(m.body, response)
		}
		return nil
	case <-timer.C:
		a.takeCall(id)
		return ErrTimeout
	}
}

// Write appends a record, and blocks only its caller until that is durable.
func (a *Async) Write(record any) { a.write(record, false) }

// Replace is a Write that also deletes all earlier records, atomically.
func (a *Async) Replace(record any) { a.write(record, true) }

func (a *Async) write(record any, replaces bool) {
	encoded := encodedJSON(appendJSON(nil, record))
	if goOverlay == nil { // The caller may hold a mutex, so the node's later effects wait instead.
		a.emit("write", "record", encoded, "replace", replaces)
		return
	}
	synced := make(chan struct{})
	a.unsynced = append(a.unsynced, synced)
	a.emit("write", "record", encoded, "replace", replaces, "async", true)
	<-synced
}

func (a *Async) takeCall(id uint64) chan asyncMessage {
	a.lock.Lock()
	defer a.lock.Unlock()
	defer delete(a.calls, id)
	return a.calls[id].result
}

const callField, responseField, valueField = `"msg_id":`, `"in_reply_to":`, `,"_value":`

// send puts the ID and the type before the body's own fields, where Dissent's rules look for them.
func (a *Async) send(to, idField string, id uint64, method string, body any) {
	fields := appendJSON(nil, body)
	text := append(make([]byte, 0, len(fields)+96), '{')
	if idField != "" {
		text = append(strconv.AppendUint(append(text, idField...), id, 10), ',')
	}
	text = appendJSON(append(text, `"type":`...), method)
	if bytes.HasPrefix(fields, []byte(`{"`)) && !bytes.HasPrefix(fields[1:], []byte(valueField[1:])) {
		text = append(append(text, ','), fields[1:]...)
	} else {
		text = append(append(append(text, valueField...), fields...), '}')
	}
	a.IO.Send(to, encodedJSON(text))
}

type asyncMessage struct {
	idField, method string
	id              uint64
	body            json.RawMessage
}

// parseAsyncMessage reverses send without decoding the body. It overwrites the text.
func parseAsyncMessage(text []byte) (m asyncMessage) {
	text = text[1:]
	for _, field := range [...]string{callField, responseField} {
		if rest, ok := bytes.CutPrefix(text, []byte(field)); ok {
			end := endOfValue(rest, 0)
			m.idField, m.id, text = field, Must(strconv.ParseUint(string(rest[:end]), 10, 64)), rest[end+1:]
		}
	}
	text = text[len(`"type":`):]
	end := endOfValue(text, 0)
	m.method, m.body = Must(strconv.Unquote(string(text[:end]))), text[end:]
	if value, ok := bytes.CutPrefix(m.body, []byte(valueField)); ok {
		m.body = value[:len(value)-1]
	} else {
		m.body[0] = '{'
	}
	return m
}

// goroutineGroup has the goroutines and the clock of one incarnation. Times are Unix nanoseconds.
type goroutineGroup interface {
	Jump(now int64)
	Run(until int64, f func()) (isShared bool)
	Stacks() map[[24]uintptr]int
	Kill()
}

// goOverlay is nil unless the program was built with Dissent's overlay of the runtime.
var goOverlay, _ = any(&runtime.Frames{}).(interface {
	DissentNode(seed uint64, fail func(kind string, detail any)) any
})

// asyncDriver is the stepped node that collects a batch of inputs, and then runs the goroutines.
type asyncDriver struct {
	io                     *Async
	node                   AsyncClient // Or an AsyncNode. Nil until its start has returned.
	group                  goroutineGroup
	wakeups, handlers      []func()
	handled                map[asyncCallID]bool
	clock                  int64
	lastMs, tickMs, ticks  int64
	hasJumped, isReporting bool
	hasFailed, hasTimer    bool
	timerMs                int64 // The outstanding timer, if hasTimer.
	isPolling              bool  // It has had a timer within pollingNs.
	lastLine               string
	// For dissent_stalls.go.
	seed   uint64
	stalls []*time.Timer
	isFifo bool
}

type asyncCallID struct {
	from string
	id   uint64
}

// asyncEnter, if it is set, precedes each batch of a node. Its result follows that batch.
var asyncEnter func(*asyncDriver) (leave func())

// ServeAsync runs all nodes. It calls start for each of them, and again after every crash.
// An optional second function starts each of the program's own clients.
func ServeAsync(start func(*Async, Start) AsyncNode, client ...func(*Async, Start) AsyncClient) {
	runtime.GOMAXPROCS(1)
	running := map[steppedKey]*asyncDriver{}
	serve := func(newGroup func(*asyncDriver) goroutineGroup) {
		driven := func(start func(*Async, Start) AsyncClient) func(*IO, Start) Node {
			return func(io *IO, s Start) Node {
				key := steppedKey{io.cluster, io.Name}
				if crashed := running[key]; crashed != nil {
					crashed.group.Kill()
				}
				d := newAsyncDriver(io, s.Seed)
				d.group, d.wakeups = newGroup(d), []func(){func() { d.node = start(d.io, s) }}
				running[key] = d
				return d
			}
		}
		var clients []func(*IO, Start) Node
		for _, start := range client {
			clients = append(clients, driven(start))
		}
		Serve(driven(func(a *Async, s Start) AsyncClient { return start(a, s) }), clients...)
	}
	if log.Writer() == os.Stderr {
		log.SetOutput(&nodeLog)
	}
	if goOverlay == nil {
		serveWithoutOverlay(serve)
	}
	serve(func(d *asyncDriver) goroutineGroup {
		return goOverlay.DissentNode(d.io.Rand.Uint64(), d.fail).(goroutineGroup)
	})
}

func newAsyncDriver(io *IO, seed int64) *asyncDriver {
	// IDs differ between incarnations, so that a late response matches no new call.
	// With more than 15 digits, Dissent would need its slower JSON parser.
	a := &Async{IO: io, CallTimeout: time.Second, lastCall: uint64(seed) * 1e5, calls: map[uint64]asyncCall{}}
	d := &asyncDriver{io: a, handled: map[asyncCallID]bool{}, hasJumped: true, lastMs: io.Now, seed: uint64(seed)}
	// Programs use the nanoseconds as a seed.
	d.clock = time.Date(2001, 1, 1, 0, 0, 0, io.Rand.IntN(1e6), time.UTC).UnixNano() + io.Now*1e6
	return d
}

// Several ticks at one time follow a pause or a clock jump. Overdue timers then fire only once.
func (d *asyncDriver) Tick() {
	d.hasJumped = d.hasJumped || d.io.Now == d.tickMs
	d.tickMs = d.io.Now
	d.ticks++
}

func (d *asyncDriver) wake() { d.hasTimer = false }

// reportTimer asks for a wake input at the node's next timer, unless an earlier one is outstanding.
func (d *asyncDriver) reportTimer() {
	group, ok := d.group.(interface{ NextTimer() (int64, bool) })
	if !ok || d.hasFailed {
		return
	}
	when, exists := group.NextTimer()
	d.isPolling = d.isPolling || exists && when > d.clock && when <= d.clock+pollingNs
	at := d.io.Now + max(0, when-d.clock-1)/1e6 + 1
	if exists && (!d.hasTimer || at < d.timerMs) {
		d.hasTimer, d.timerMs = true, at
		d.io.emit("timer", "at", at)
	}
}

func (d *asyncDriver) Request(r Request) {
	d.handlers = append(d.handlers, func() { d.node.Request(r) })
}

func (d *asyncDriver) Synced() {
	synced := d.io.unsynced[0]
	d.io.unsynced = d.io.unsynced[1:]
	d.wakeups = append(d.wakeups, func() { close(synced) })
}

func (d *asyncDriver) Receive(from string, text json.RawMessage) {
	m := parseAsyncMessage(text)
	if m.idField == responseField {
		if result := d.io.takeCall(m.id); result != nil {
			d.wakeups = append(d.wakeups, func() { result <- m })
		}
	} else if m.idField == "" {
		d.handlers = append(d.handlers, func() { d.handle(from, m) })
	} else if call := (asyncCallID{from, m.id}); !d.handled[call] {
		d.handled[call] = true
		d.handlers = append(d.handlers, func() { d.respond(from, m) })
	}
}

// Disconnected fails the client's calls to this node, in the order in which it made them.
func (d *asyncDriver) Disconnected(node string) {
	for _, id := range slices.Sorted(maps.Keys(d.io.calls)) {
		if d.io.calls[id].to == node {
			result := d.io.takeCall(id)
			d.wakeups = append(d.wakeups, func() { close(result) })
		}
	}
}

func (d *asyncDriver) handle(from string, m asyncMessage) any {
	if d.isFifo {
		d.exempt()
	}
	if node, ok := d.node.(AsyncNode); ok {
		return node.Handle(from, m.method, m.body)
	}
	return nil
}

// exempt keeps the calling goroutine from being preempted.
func (d *asyncDriver) exempt() {
	if group, ok := d.group.(interface{ Exempt() }); ok {
		group.Exempt()
	}
}

func (d *asyncDriver) respond(from string, m asyncMessage) {
	switch response := d.handle(from, m).(type) {
	case nil:
	case error:
		d.io.send(from, responseField, m.id, m.method+"Rejected", response.Error())
	default:
		d.io.send(from, responseField, m.id, m.method+"Reply", response)
	}
}

const pollingNs = 1000

// advance sets the clock. That of a node which polls with sleeps of nanoseconds jumps by whole
// milliseconds, because each second would otherwise cost millions of wake-ups.
func (d *asyncDriver) advance(until int64) {
	for d.isPolling && !d.hasJumped && d.clock+1e6 < until {
		d.clock += 1e6
		d.group.Jump(d.clock)
		d.run(nil)
	}
	if d.clock = until; d.hasJumped || d.isPolling {
		d.group.Jump(until)
	}
}

const ticksPerStackDump = 40

func (d *asyncDriver) Flush() {
	collectGarbage()
	if nodeLog.current = d; asyncEnter != nil {
		defer asyncEnter(d)()
	}
	// Timers are monotonic, so a clock that is set back only loses one step.
	d.advance(d.clock + max(0, d.io.Now-d.lastMs)*1e6)
	inputs := d.wakeups
	d.lastMs, d.hasJumped, d.wakeups = d.io.Now, false, nil
	if d.node != nil {
		inputs, d.handlers = append(inputs, d.handlers...), nil
	}
	d.run(startInOrder(inputs))
	// These inputs have waited for the start.
	if d.node != nil && len(d.handlers) > 0 {
		inputs, d.handlers = d.handlers, nil
		d.run(startInOrder(inputs))
	}
	if node, ok := d.node.(interface{ Report() }); ok && !d.isReporting {
		d.isReporting = true
		d.run(func() { d.exempt(); node.Report(); d.isReporting = false })
	}
	if d.ticks >= ticksPerStackDump && goOverlay != nil {
		d.ticks = 0
		d.io.emit("stacks", "stacks", d.stacks())
	}
	d.reportTimer()
	nodeLog.current = nil
}

// stacks counts the goroutines by their stack. That of a lock's holder begins with where it locked.
func (d *asyncDriver) stacks() map[string]int {
	counts, stacks := d.group.Stacks(), map[string]int{}
	type tracksLocks interface {
		Holders(func([8]uintptr, [24]uintptr))
	}
	if group, ok := d.group.(tracksLocks); ok {
		group.Holders(func(lockedAt [8]uintptr, stack [24]uintptr) {
			counts[stack]--
			stacks["holds a lock from "+callerOfLock(lockedAt[:])+"\n"+stackText(stack[:])]++
		})
	}
	for stack, count := range counts {
		if count > 0 {
			stacks[stackText(stack[:])] += count
		}
	}
	return stacks
}

func callerOfLock(callers []uintptr) string {
	for frames := runtime.CallersFrames(callers); ; {
		if frame, more := frames.Next(); !more || !strings.HasPrefix(frame.Function, "sync.") {
			return frame.File + ":" + strconv.Itoa(frame.Line)
		}
	}
}

// startInOrder gives each input a goroutine, and keeps the order of a link's messages.
func startInOrder(inputs []func()) func() {
	if len(inputs) == 0 {
		return nil
	}
	return func() {
		if rest := startInOrder(inputs[1:]); rest != nil {
			go rest()
		}
		inputs[0]()
	}
}

func (d *asyncDriver) run(f func()) {
	if !d.hasFailed && d.group.Run(d.clock, f) {
		d.unsupported("thread", "it shares a channel or a mutex with another node, or with a goroutine of init or main")
	}
}

func (d *asyncDriver) unsupported(what, text string) {
	d.hasFailed = true
	d.io.emit("unsupported", "what", what, "text", text)
}

// fail runs on a goroutine that has panicked, exited, or made an unsupported call.
func (d *asyncDriver) fail(kind string, detail any) {
	var callers [64]uintptr
	runtime.Callers(3, callers[:])
	reason, stack := fmt.Sprint(detail), stackText(callers[:])
	switch {
	case kind == "socket" || kind == "file" || kind == "call":
		d.unsupported(kind, reason+callerOutsideGo(stack))
		return
	case kind == "fatal" && strings.Contains(reason, "synctest"):
		d.unsupported("thread", reason+callerOutsideGo(stack))
		return
	case kind == "exit" && strings.Contains(stack, "\nlog.Fatal"):
		reason = regexp.MustCompile(`^[\d/:. ]+ `).ReplaceAllString(strings.TrimSpace(d.lastLine), "")
	case kind == "exit":
		reason = "exit code " + reason
	}
	d.hasFailed = true
	d.io.emit("panic", "text", "panic: "+reason+"\n\ngoroutine 1 [running]:\n"+stack)
}

func callerOutsideGo(stack string) string {
	for _, frame := range regexp.MustCompile(`(.*)\(\)\n\t.*/(.*)`).FindAllStringSubmatch(stack, -1) {
		if !regexp.MustCompile(`^(runtime|net|os|io|sync|bufio|fmt)[./]`).MatchString(frame[1]) {
			return fmt.Sprintf(" at %s (%s)", frame[1], frame[2])
		}
	}
	return ""
}

// stackText has the format of Go's traces, without the addresses that differ between runs.
func stackText(callers []uintptr) string {
	var text strings.Builder
	for frames, more := runtime.CallersFrames(callers), true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if name := frame.Function; name != "" && name != "runtime.goexit" && name != "runtime.gopark" {
			fmt.Fprintf(&text, "%s()\n\t%s:%d\n", name, frame.File, frame.Line)
		}
	}
	return text.String()
}

// nodeLog sends the output of the package log to the log of the running node.
var nodeLog nodeLogWriter

type nodeLogWriter struct{ current *asyncDriver }

func (w *nodeLogWriter) Write(line []byte) (int, error) {
	if w.current == nil {
		return os.Stderr.Write(line)
	}
	w.current.lastLine = string(line)
	w.current.io.emit("log", "text", w.current.lastLine)
	return len(line), nil
}

var heapSample = []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
var heapChecks, heapLimit uint64

// A collection reorders goroutines, so it happens only while no node runs, or above a gigabyte.
func collectGarbage() {
	if heapChecks++; heapChecks == 1 {
		debug.SetGCPercent(-1)
		debug.SetMemoryLimit(1 << 30)
	}
	if heapChecks%32 != 0 {
		return
	}
	if metrics.Read(heapSample); heapSample[0].Value.Uint64() > heapLimit+16<<20 {
		runtime.GC()
		metrics.Read(heapSample)
		heapLimit = 2 * heapSample[0].Value.Uint64()
	}
}

// synctestGroup is the fallback for a release of Go that the overlay does not support.
type synctestGroup struct {
	driver *asyncDriver
	// They are made outside the bubble, so its clock stands still while it waits for them.
	steps        chan func()
	done         chan bool
	now, omitted int64
}

// serveWithoutOverlay does not return. Only testing.Main gives a program the T that synctest needs.
func serveWithoutOverlay(serve func(func(*asyncDriver) goroutineGroup)) {
	fmt.Fprintln(os.Stderr, "This program was built without Dissent's runtime overlay; see docs/sdk-go.md#the-build.")
	// Go's own scheduler does not repeat, and the goroutines of a crashed node could not be freed.
	steppedHasClusters = false
	// The first Notify creates the runtime's channels for signals, which must be outside all bubbles.
	ossignal.Notify(make(chan os.Signal, 1), syscall.SIGWINCH)
	test := func(t *testing.T) {
		serve(func(d *asyncDriver) goroutineGroup {
			g := &synctestGroup{driver: d, steps: make(chan func()), done: make(chan bool), now: d.clock}
			go synctest.Test(t, func(*testing.T) {
				for step := range g.steps {
					step()
					synctest.Wait()
					g.done <- true
				}
			})
			return g
		})
		os.Exit(0)
	}
	testing.Main(regexp.MatchString, []testing.InternalTest{{Name: "Nodes", F: test}}, nil, nil)
}

// Jump omits all but a second, because synctest fires a periodic timer for every period.
func (g *synctestGroup) Jump(now int64)              { g.omitted += max(0, now-g.now-1e9) }
func (g *synctestGroup) Stacks() map[[24]uintptr]int { return nil }
func (g *synctestGroup) Kill()                       {}

func (g *synctestGroup) Run(until int64, f func()) bool {
	g.now = until
	g.steps <- func() {
		time.Sleep(time.Until(time.Unix(0, until-g.omitted)))
		if f != nil {
			go f()
		}
	}
	select {
	case <-g.done:
	case <-time.After(1500 * time.Millisecond):
		g.driver.unsupported("thread", "a goroutine polls, or waits for a mutex or I/O. Polling and mutexes need the runtime overlay, and this program was built without it (docs/sdk-go.md#the-build)")
	}
	return false
}

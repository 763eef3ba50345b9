/**
 * The changes to Go's standard library for nodes. Each incarnation of an async node is a `synctest`
 * bubble with its own run queue. A stepped node gets only seeded maps and random numbers. Other
 * programs that the same build produces behave as usual, except that their runtime's random numbers
 * have a fixed seed.
 *
 * An `Edit` is a pattern and its replacement in a file of Go's source. A bubble is Go's group of
 * goroutines with a common fake clock.
 */

import { atStartOf, type Edit, type Edits } from '../../../sim/runtime/go/overlay/edits.ts';
import { importRuntime, lockEdits } from './preemption.ts';

const randomFrom = (name: string): Edit[] => [
  importRuntime,
  [/(?<!func )runtime_rand\(\)/g, `stepped.${name}()`],
];

/** The edits that make the execution of a node deterministic, by file of Go's source. */
export const runtimeEdits: Edits = {
  'runtime/rand.go': [
    // The global seed is fixed, because it determines the hash functions of maps.
    [/globalRand\.state\.Init\(\*seed\)/, 'globalRand.state.Init([32]byte{1})'],
    atStartOf(
      'rand',
      'if n := stepNodeOf(getg()); n != nil { return n.maps }; if getg() == stepSeeded.g { return stepSeeded.maps }',
    ),
  ],
  'runtime/select.go': [
    [/cheaprandn\(uint32\(norder \+ 1\)\)/, 'stepChoice() % uint32(norder+1)'],
    // A select starts its timers in the seeded order of its cases, not in that of their addresses.
    [/\bblockTimerChan\(c\)/, ''],
    [
      /nextp = &gp\.waiting/,
      '$&; for _, i := range pollorder { if c := scases[i].c; c.timer != nil { blockTimerChan(c) } }',
    ],
    atStartOf('selectgo', 'if !block { stepPoll() }; stepPoint()'),
    [
      /^\treturn casi, recvOK$/m,
      'if recvOK { stepReceived(scases[casi].c, scases[casi].elem) }; $&',
    ],
  ],
  'runtime/chan.go': [
    atStartOf('selectnbrecv', 'stepPoll()'),
    atStartOf('chansend', 'stepPoint()'),
    atStartOf('chanrecv', 'stepPoint()'),
    [
      /^\tchanrecv\(c, elem, true\)$/m,
      'if _, ok := chanrecv(c, elem, true); ok { stepReceived(c, elem) }',
    ],
    [/^\t_, received = chanrecv\(c, elem, true\)$/m, '$&; if received { stepReceived(c, elem) }'],
    [
      /^\treturn (chanrecv\(c, elem, false\))$/m,
      'if selected, received = $1; received { stepReceived(c, elem) }; return',
    ],
  ],
  'runtime/runtime2.go': [[/valgrindStackID uintptr/, '$&; step stepTask']],
  'runtime/time.go': [
    [/t\.rand = cheaprand\(\)/, 't.rand = stepChoice()'],
    atStartOf('time_runtimeNow', 'stepReadClock()'),
  ],
  // GOMAXPROCS stays at 1, because the run queues of the nodes need a single processor.
  'runtime/debug.go': [
    atStartOf('GOMAXPROCS', 'if stepDriver != nil { return 1 }'),
    atStartOf('SetDefaultGOMAXPROCS', 'if stepDriver != nil { return }'),
  ],
  'runtime/sema.go': [
    atStartOf('internal_sync_nanotime', 'if n := stepNodeOf(getg()); n != nil { return n.now }'),
  ],
  'runtime/proc.go': [
    atStartOf('retake', 'if stepDriver != nil { return 0 }'),
    atStartOf('newproc', 'fn = stepSpawn(fn)'),
    [/newg\.gopc = callerpc/, '$&; newg.step = stepTask{}'],
    atStartOf('ready', 'stepCheckWaker(gp)'),
    atStartOf(
      'runqput',
      'if n := stepNodeOf(gp); n != nil { n.queue.pushBack(gp); return }; next = next && gp != stepDriver',
    ),
    atStartOf('runqget', 'if stepHasWork() { return stepCurrent.pick(), true }'),
    atStartOf('runqempty', 'if stepHasWork() { return false }'),
    atStartOf('Gosched', 'if stepOnGosched != nil && stepOnGosched(sys.GetCallerPC()) { return }'),
    atStartOf('os_beforeExit', 'StepFail("exit", exitCode)'),
  ],
  'runtime/panic.go': [
    [/^\tpreprintpanics\(&p\)/m, 'stepPanic(e); $&'],
    [/^func (?:internal_)?sync_fatal\(s string\) \{/gm, '$& StepFail("fatal", s);'],
  ],
  'math/rand/rand.go': randomFrom('StepRandom'),
  'math/rand/v2/rand.go': randomFrom('StepRandom'),
  'sync/mutex.go': lockEdits('m', 'Mutex'),
  'sync/rwmutex.go': lockEdits('rw', 'RWMutex', 'R'),
  'net/sock_posix.go': [importRuntime, atStartOf('socket', 'stepped.StepFail("socket", net)')],
  'os/file.go': [
    importRuntime,
    atStartOf(
      'OpenFile',
      'if flag&(O_WRONLY|O_RDWR) != 0 && name[:min(5, len(name))] != "/dev/" && name != Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT") { stepped.StepFail("file", name) }',
    ),
    atStartOf('(f *File) Read', 'if f == Stdin { stepped.StepFail("call", "os.Stdin.Read") }'),
  ],
  'os/tempfile.go': randomFrom('StepFileName'),
  'os/exec.go': [
    importRuntime,
    atStartOf('StartProcess', 'stepped.StepFail("call", "os.StartProcess of " + name)'),
  ],
  'os/signal/signal.go': [
    importRuntime,
    ...['Notify', 'Stop', 'Ignore', 'Reset'].map((name) =>
      atStartOf(name, 'if stepped.StepInNode() { return }'),
    ),
  ],
};

/**
 * These edits make a library's global random source draw from the running node, because all nodes
 * and tests of the process would otherwise share it. Examples are etcd's source, which is seeded
 * with the time, and a UUID library's reference to `crypto/rand.Reader`. They are for async nodes:
 * in a stepped node, they could not tell such a source from one that the node seeds on purpose.
 */
export const globalRandomEdits: Edits = {
  'crypto/internal/rand/rand.go': [
    importRuntime,
    atStartOf(
      '(r reader) Read',
      'if stepped.StepInNode() { for i := range b { b[i] = byte(stepped.StepRandom()) }; return len(b), nil }',
    ),
  ],
  'math/rand/rng.go': [
    importRuntime,
    [/^type rngSource struct \{/m, '$& isFromClock bool;'],
    atStartOf('(rng *rngSource) Seed', 'rng.isFromClock = seed > 1e9 && !stepped.StepInNode()'),
    atStartOf('(rng *rngSource) Uint64', 'if rng.isFromClock { return stepped.StepRandom() }'),
  ],
};

/** The Go file that is added to the runtime, for the calls that `runtimeEdits` inserts. */
export const runtimeSource = `package runtime

import "unsafe"

type stepNode struct {
	synctestBubble
	queue gQueue
	// Maps draw nothing, because caches that a process fills once would shift the sequence.
	order, random, maps uint64
	isShared bool
	polls, clockReads int // Since the running goroutine was scheduled.
	fail func(kind string, detail any)
	held []stepHeld // In the order of their acquisition.
	decide stepDecider
	join func(_, _ func()) func()
	observed *_type
	observe func(channel uintptr, value any)
}

var (
	stepDriver *g // The glue's main goroutine, which is the root of every bubble.
	stepCurrent *stepNode
	stepOnGosched func(caller uintptr) bool // Indirect, because some callers forbid write barriers.
)

// stepSeeded is the goroutine that runs stepped nodes, with the random numbers of its current input.
var stepSeeded struct {
	g *g
	maps, random uint64
}

// DissentSeed seeds the maps and the functions of math/rand for the calling goroutine.
func (*Frames) DissentSeed(seed uint64) {
	stepSeeded.g, stepSeeded.maps, stepSeeded.random = getg(), stepNext(&seed), stepNext(&seed)
}

// DissentNode is a method so that the glue can test for it, and also compiles without it.
func (*Frames) DissentNode(seed uint64, fail func(string, any)) any {
	stepDriver, stepOnGosched = getg(), stepYield
	// Each input has a new goroutine, and growing its stack would take a tenth of the time.
	startingStackSize, debug.adaptivestackstart, debug.gcshrinkstackoff = 8 << 10, 0, 1
	for _, reason := range [...]waitReason{
		waitReasonSyncMutexLock, waitReasonSyncRWMutexLock, waitReasonSyncRWMutexRLock,
		waitReasonSyncWaitGroupWait, waitReasonChanReceive, waitReasonChanSend, waitReasonSelect,
	} {
		isIdleInSynctest[reason] = true
	}
	n := &stepNode{order: stepNext(&seed), random: stepNext(&seed), fail: fail}
	n.id, n.root, n.total, n.running, n.active = bubbleGen.Add(1), stepDriver, 1, 1, 1
	return n
}

//go:nosplit
func stepNodeOf(gp *g) *stepNode {
	if gp.bubble == nil || gp.bubble.root != stepDriver || gp == stepDriver {
		return nil
	}
	return (*stepNode)(unsafe.Pointer(gp.bubble))
}

func StepInNode() bool { return stepNodeOf(getg()) != nil }

// SplitMix64.
func stepNext(state *uint64) uint64 {
	*state += 0x9e3779b97f4a7c15
	x := *state
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

func stepChoice() uint32 {
	if n := stepNodeOf(getg()); n != nil {
		return uint32(stepNext(&n.order))
	}
	return cheaprand()
}

func StepRandom() uint64 {
	if n := stepNodeOf(getg()); n != nil {
		return stepNext(&n.random)
	}
	if getg() == stepSeeded.g {
		return stepNext(&stepSeeded.random)
	}
	return rand()
}

// StepFileName is not seeded for stepped nodes, whose temporary files would otherwise collide.
func StepFileName() uint64 {
	if getg() == stepSeeded.g {
		return uint64(nanotime()) ^ uint64(cheaprand())
	}
	return rand()
}

//go:nosplit
func stepHasWork() bool { return stepCurrent != nil && !stepCurrent.queue.empty() }

func (n *stepNode) pick() *g {
	for skipped := stepNext(&n.order) % uint64(min(n.queue.size, 32)); skipped > 0; skipped-- {
		n.queue.pushBack(n.queue.pop())
	}
	n.polls, n.clockReads = 0, 0
	return n.queue.pop()
}

func (n *stepNode) Jump(now int64) { n.now = now }

// Run fires the timers up to a time, starts f there, and returns when all goroutines are blocked.
// It reports whether one of them has woken a goroutine outside the node, or the reverse.
func (n *stepNode) Run(until int64, f func()) bool {
	gp := getg()
	gp.bubble, stepCurrent, n.maps = &n.synctestBubble, n, stepNext(&n.order)
	for {
		next := n.timers.wakeTime()
		if next != 0 && next <= until {
			n.now = max(n.now, next)
			systemstack(func() {
				gp.m.curg = nil
				n.timers.check(n.now, gp.bubble)
				gp.m.curg = gp
			})
		} else if n.now = until; f != nil {
			go f()
			f = nil
		} else if n.running == 1 {
			break
		}
		gopark(synctestidle_c, nil, waitReasonSynctestRun, traceBlockSynctest, 0)
	}
	gp.bubble, stepCurrent = nil, nil
	return n.isShared
}

// NextTimer returns the time of the earliest timer that would wake or start a goroutine.
func (n *stepNode) NextTimer() (when int64, exists bool) {
	for _, entry := range n.timers.heap {
		t := entry.timer
		isAwaited := t.when > 0 && t.state&timerZombie == 0 && (!t.isChan || t.blocked > 0)
		if isAwaited && (!exists || t.when < when) {
			when, exists = t.when, true
		}
	}
	return
}

func stepCheckWaker(gp *g) {
	waker := getg().m.curg
	if waker == nil || waker.bubble == gp.bubble || gp == stepDriver || !gp.waitreason.isIdleInSynctest() {
		return
	}
	for _, n := range [...]*stepNode{stepNodeOf(gp), stepNodeOf(waker)} {
		if n != nil && !isSystemGoroutine(gp, false) && !isSystemGoroutine(waker, false) {
			n.isShared = true
		}
	}
}

// A goroutine that polls without blocking would stop the clock, so it sleeps now and then.
func stepPoll() {
	if n := stepNodeOf(getg()); n != nil && stepCanBlock() {
		if n.polls++; n.polls > 2000 {
			timeSleep(10e6)
		}
	}
}

// stepReadClock lets time pass for a goroutine that spins until a deadline.
func stepReadClock() {
	if n := stepNodeOf(getg()); n != nil && stepCanBlock() {
		if n.clockReads++; n.clockReads > 20000 {
			timeSleep(10e6)
		}
	}
}

// The runtime's own calls of Gosched wait for the collector.
func stepYield(caller uintptr) bool {
	if stepNodeOf(getg()) == nil || !stepCanBlock() || funcpkgpath(findfunc(caller)) == "runtime" {
		return false
	}
	timeSleep(1e6)
	return true
}

func stepCanBlock() bool {
	gp := getg()
	return gp == gp.m.curg && gp.m.locks == 0
}

// StepFail does not return to a node's goroutine.
func StepFail(kind string, detail any) {
	if n := stepNodeOf(getg()); n != nil && stepCanBlock() {
		n.fail(kind, detail)
		block()
	}
}

func stepPanic(reason any) {
	if stepNodeOf(getg()) != nil {
		runningPanicDefers.Add(-1)
		StepFail("panic", reason)
	}
}

// Observe has f called by each goroutine that has received a value of the type of this struct.
// A goroutine that relayed the values would instead add a buffer to their channel.
func (n *stepNode) Observe(sample any, f func(channel uintptr, value any)) {
	n.observed, n.observe = efaceOf(&sample)._type, f
}

func stepReceived(c *hchan, elem unsafe.Pointer) {
	if n := stepNodeOf(getg()); n != nil && n.observed == c.elemtype && elem != nil {
		var value any
		*efaceOf(&value) = eface{c.elemtype, convT(c.elemtype, elem)}
		n.observe(uintptr(unsafe.Pointer(c)), value)
	}
}

// Stacks counts the goroutines with each stack.
func (n *stepNode) Stacks() map[[24]uintptr]int {
	counts := map[[24]uintptr]int{}
	for _, gp := range allgs {
		if stepNodeOf(gp) == n && readgstatus(gp) == _Gwaiting && gcphase == _GCoff {
			var stack [24]uintptr
			gcallers(gp, 0, stack[:])
			counts[stack]++
		}
	}
	return counts
}

// Kill frees the goroutines, without running their deferred calls.
func (n *stepNode) Kill() {
	systemstack(func() {
		pp := getg().m.p.ptr()
		for _, gp := range allgs {
			if stepNodeOf(gp) != n || gcphase != _GCoff || !stepDetach(gp) {
				continue
			}
			gp.bubble = nil
			casgstatus(gp, _Gwaiting, _Gdead)
			gcController.addScannableStack(pp, -int64(gp.stack.hi-gp.stack.lo))
			gp._defer, gp._panic, gp.param, gp.labels, gp.timer, gp.waiting = nil, nil, nil, nil, nil, nil
			gp.waitreason, gp.activeStackChans, gp.sched.ctxt = waitReasonZero, false, nil
			gp.selectDone.Store(0)
			gfput(pp, gp)
		}
	})
}

// stepDetach removes the goroutine from what it waits for, and reports whether nothing can wake it.
func stepDetach(gp *g) bool {
	if readgstatus(gp) != _Gwaiting || gp.lockedm != 0 {
		return false
	}
	switch gp.waitreason {
	case waitReasonCoroutine:
		return false
	case waitReasonChanReceive, waitReasonChanSend, waitReasonSelect:
		// One of its channels was made outside the node, and outlives it.
		for waiter := gp.waiting; waiter != nil; waiter = waiter.waitlink {
			stepDequeue(&waiter.c.get().recvq, waiter)
			stepDequeue(&waiter.c.get().sendq, waiter)
		}
	case waitReasonSyncMutexLock, waitReasonSyncRWMutexLock, waitReasonSyncRWMutexRLock,
		waitReasonSyncWaitGroupWait, waitReasonSynctestWaitGroupWait:
		for gp.waiting != nil {
			address := (*uint32)(gp.waiting.elem.get())
			root := semtable.rootFor(address)
			root.dequeue(address)
			root.nwait.Add(-1)
		}
	}
	return true
}

func stepDequeue(queue *waitq, waiter *sudog) {
	for one := queue.first; one != nil; one = one.next {
		if one == waiter {
			queue.dequeueSudoG(waiter)
			return
		}
	}
}
`;

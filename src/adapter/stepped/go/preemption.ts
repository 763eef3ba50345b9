/**
 * The edits of Go's runtime that let the SDK's `dissent_stalls.go` delay ("stall") a node's
 * goroutines at channel operations and locks, to provoke races. They also track which goroutines
 * hold locks. An `Edit` is a pattern and its replacement, and keeps the line numbers of its file.
 */

import { atStartOf, type Edit } from '../../../sim/runtime/go/overlay/edits.ts';

/** Makes a file import the runtime as `stepped`, without moving its lines. */
export const importRuntime: Edit = [/^package \w+/m, '$&; import stepped "runtime"'];

const atEndOf = (method: string, statement: string): Edit => [
  new RegExp(`^(func .* ${method}\\(\\) \\{[^]*?^)\\}`, 'm'),
  `$1${statement} }`,
];

/**
 * Returns the edits with which a type of lock reports each locking and unlocking to the runtime.
 * `RWMutex.Lock` needs no edit, because it takes an inner `Mutex`.
 */
export const lockEdits = (lock: string, type: string, prefix = ''): Edit[] => [
  importRuntime,
  atStartOf(`(${lock} *${type}) ${prefix}Lock`, `stepped.StepLocking(${lock})`),
  atEndOf(`${prefix}Lock`, `stepped.StepLocked(${lock})`),
  atEndOf(`${prefix}Unlock`, `stepped.StepUnlocked(${lock})`),
  [
    new RegExp(`^(func .* Try${prefix}Lock\\(\\)) bool \\{`, 'm'),
    `$1 (isTaken bool) { defer func() { if isTaken { stepped.StepLocked(${lock}) } }();`,
  ],
];

/** The Go file that adds the preemption of a node's goroutines to the runtime. */
export const preemptionSource = `package runtime

import "unsafe"

type (
	stepPath = [8]uintptr
	stepLoad = struct { Visits float64; At int64 }
	stepDecider = func(path stepPath, load *stepLoad, hasLock bool) (stall func(), yields bool)
)

// stepTask is a field of each goroutine.
type stepTask struct {
	load stepLoad
	locks int
	isExempt bool
}

// stepHeld is a lock that is held. A g is reused after its goroutine ends, so the ID is kept too.
type stepHeld struct {
	lock unsafe.Pointer
	holder *g
	goid uint64
	path stepPath
}

// Watch has decide called wherever another goroutine could interfere. Nil ends that.
// The runtime may not allocate a closure, so join returns one that calls two functions in turn.
func (n *stepNode) Watch(decide stepDecider, join func(_, _ func()) func()) { n.decide, n.join = decide, join }

// Point is such a place in the glue.
func (n *stepNode) Point() { stepPoint() }

// Exempt keeps the calling goroutine from being preempted.
func (n *stepNode) Exempt() { getg().step.isExempt = true }

func stepIsWatched(gp *g) bool {
	n := stepNodeOf(gp)
	return n != nil && n.decide != nil && !gp.step.isExempt && stepCanBlock()
}

// stepDecide hides the decision's own use of locks, which depends on caches of the process.
func stepDecide(path stepPath, load *stepLoad, hasLock bool) (stall func(), yields bool) {
	gp := getg()
	n := stepNodeOf(gp)
	polls := n.polls
	gp.step.isExempt = true
	stall, yields = n.decide(path, load, hasLock)
	gp.step.isExempt, n.polls = false, polls
	return
}

//go:noinline
func stepPoint() {
	gp := getg()
	if !stepIsWatched(gp) {
		return
	}
	var path stepPath
	fpTracebackPCs(unsafe.Pointer(getfp()), path[:])
	if stall, yields := stepDecide(path, &gp.step.load, gp.step.locks > 0); stall != nil {
		stall()
	} else if n := stepNodeOf(gp); yields && !n.queue.empty() {
		// A yield must not hide that the goroutine is polling.
		polls, clockReads := n.polls, n.clockReads
		goyield()
		n.polls, n.clockReads = polls, clockReads
	}
}

// stepSpawn returns the function of a new goroutine, which may begin with a stall.
//
//go:noinline
func stepSpawn(fn *funcval) *funcval {
	if fn == nil || !stepIsWatched(getg()) {
		return fn
	}
	var path stepPath
	fpTracebackPCs(unsafe.Pointer(getfp()), path[:])
	stall, _ := stepDecide(path, new(stepLoad), false)
	if stall == nil {
		return fn
	}
	delayed := stepNodeOf(getg()).join(stall, *(*func())(unsafe.Pointer(&fn)))
	return *(**funcval)(unsafe.Pointer(&delayed))
}

// Global locks guard the caches of the process, so their number of uses differs between runs.
func stepIsGlobal(lock any) bool {
	at := uintptr(efaceOf(&lock).data)
	return at >= firstmoduledata.noptrdata && at < firstmoduledata.end
}

func StepLocking(lock any) {
	if !stepIsGlobal(lock) {
		stepPoll()
		stepPoint()
	}
}

//go:noinline
func StepLocked(lock any) {
	gp := getg()
	if n := stepNodeOf(gp); n != nil {
		held := stepHeld{lock: efaceOf(&lock).data, holder: gp, goid: gp.goid}
		fpTracebackPCs(unsafe.Pointer(getfp()), held.path[:4])
		n.held = append(n.held, held)
		gp.step.locks++
	}
}

func StepUnlocked(lock any) {
	if n := stepNodeOf(getg()); n != nil {
		n.release(efaceOf(&lock).data)
		if !stepIsGlobal(lock) {
			stepPoint()
		}
	}
}

// release prefers the caller's own entry: a lock may have several readers, and any goroutine may unlock it.
func (n *stepNode) release(lock unsafe.Pointer) {
	found := -1
	for i := len(n.held) - 1; i >= 0; i-- {
		if n.held[i].lock == lock {
			if found = i; n.held[i].goid == getg().goid {
				break
			}
		}
	}
	if found < 0 {
		return
	}
	if held := n.held[found]; held.holder.goid == held.goid {
		held.holder.step.locks--
	}
	n.held = append(n.held[:found], n.held[found+1:]...)
}

// Holders visits the first lock of each holder. The stack is empty if its goroutine has ended.
func (n *stepNode) Holders(visit func(lockedAt stepPath, stack [24]uintptr)) {
	isVisited := map[uint64]bool{}
	for _, held := range n.held {
		if isVisited[held.goid] || gcphase != _GCoff {
			continue
		}
		isVisited[held.goid] = true
		var stack [24]uintptr
		if held.holder.goid == held.goid && readgstatus(held.holder) == _Gwaiting {
			gcallers(held.holder, 0, stack[:])
		}
		visit(held.path, stack)
	}
}
`;

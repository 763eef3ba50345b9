/** Files added to Go's packages `runtime` and `sync`. `../scheduler.ts` is the host's side. */

import { stallMarker } from '#packages/core/stall-marks';

export const runtimeSource = `package runtime

import "unsafe"

// simState is shared with the host, which knows the offset of each field.
var simState struct {
	sp, g                  uintptr // The WebAssembly globals while the process is parked.
	running                **g
	random                 uint32 // Seeded again whenever the process resumes.
	yieldBelow, stallBelow uint32
	interrupted            uint32
	firstSite, siteCount   uint32 // The sites at which goroutines stall.
	sigtermAction          uint32
	sigtermPending         uint32
}

//go:wasmimport dissent attach
func simAttach(state unsafe.Pointer)

//go:wasmimport dissent stall
func simStall() int64

//go:wasmimport dissent is_new_site
func simIsNewSite(site uint32) uint32

// simPark returns to the host. The next call of _start continues after it.
func simPark()

// Indirect, because the runtime also calls Gosched where the compiler forbids write barriers.
var simBeforeGosched = func() {}

func init() {
	simBeforeGosched = simSync
	simState.running = &m0.curg
	simAttach(unsafe.Pointer(&simState))
}

// The synchronization points that were passed since the process was last idle.
var simSteps uint32

// The host never blocks. It answers EAGAIN, and resumes the process when there is something to poll.
func poll_oneoff(in *subscription, out *event, n size, ready *size) errno {
	const again = 6
	for {
		if e := simPoll(in, out, n, ready); e != again {
			return e
		}
		simPark()
		simSteps = 0
		*(*uint32)(unsafe.Pointer(&getg().m.cheaprand)) = simRandom()
	}
}

func simRandom() uint32 {
	simState.random += 0x9e3779b9
	return simMix(simState.random)
}

func simMix(x uint32) uint32 {
	x = (x ^ x>>16) * 0x85ebca6b
	x = (x ^ x>>13) * 0xc2b2ae35
	return x ^ x>>16
}

// simSync runs before each lock and channel operation.
//
//go:linkname simSync sync.simSync
func simSync() {
	simSteps++
	r := simRandom()
	// Computing takes no virtual time, so a goroutine that spins would keep timers and sockets waiting forever.
	spins := simSteps > 20000
	gp := getg()
	// A site is a goroutine's function and the depth of its stack, which identify a call path without unwinding it.
	site := simMix(simMix(uint32(gp.startpc)) + uint32(gp.stack.hi-uintptr(unsafe.Pointer(&r))))
	stalls := r < simState.stallBelow && site-simState.firstSite <= simState.siteCount
	if !stalls && ^r >= simState.yieldBelow && !spins {
		return
	}
	if gp != gp.m.curg || !canPreemptM(gp.m) || isSystemGoroutine(gp, false) {
		return
	}
	switch {
	case spins:
		simSteps = 0
		timeSleep(1e6)
	case stalls:
		if simIsNewSite(site) != 0 {
			simPrintSite()
		}
		timeSleep(simStall())
	default:
		goyield()
	}
}

// simPrintSite prints the callers of simSync on one line.
func simPrintSite() {
	pcs := make([]uintptr, 12)
	frames := CallersFrames(pcs[:callers(2, pcs)])
	print("${stallMarker}")
	for more := true; more; {
		var frame Frame
		frame, more = frames.Next()
		print(" ", frame.Function, " ", frame.File, ":", frame.Line)
	}
	print("\\n")
}

// simShuffle moves a random runnable goroutine to the front.
func simShuffle(pp *p) {
	n := pp.runqtail - pp.runqhead
	if n == 0 {
		return
	}
	first := &pp.runq[pp.runqhead%uint32(len(pp.runq))]
	if pp.runnext != 0 {
		first = &pp.runnext
		n++
	}
	if i := simRandom() % n; i < pp.runqtail-pp.runqhead {
		other := &pp.runq[(pp.runqhead+i)%uint32(len(pp.runq))]
		*first, *other = *other, *first
	}
}

// The host stops a busy loop by making the next stack check of its goroutine fail.
func simCheckInterrupt() {
	if gp := getg().m.curg; simState.interrupted != 0 && gp != nil {
		traceback(gp.sched.pc, gp.sched.sp, gp.sched.lr, gp)
		exit(2)
	}
}

// The goroutine of os/signal, while it waits.
var simReceiver guintptr

//go:linkname simSleep syscall.simSleep
func simSleep(ns int64) { timeSleep(ns) }

//go:linkname simAlloc syscall.simAlloc
func simAlloc(n uintptr) unsafe.Pointer { return sysAllocOS(n, "mmap") }
`;

/**
 * Goroutine stacks are in linear memory, so two globals are all that a parked process has to save.
 */
export const parkSource = `#include "textflag.h"

TEXT runtime·simPark(SB), NOSPLIT, $0-0
	MOVD $runtime·simState(SB), R0
	Get R0
	I32WrapI64
	Get SP
	I64ExtendI32U
	I64Const $8
	I64Add
	I64Store $0
	MOVD g, 8(R0)
	I32Const $1
	Set PAUSE
	RETUNWIND
`;

/** Runs first in `_start`. */
export const resumeSource = `
	MOVD $runtime·simState(SB), RET0
	I64Load 0(RET0)
	I64Eqz
	I32Eqz
	If
		MOVD 0(RET0), SP
		MOVD 8(RET0), g
		Call wasm_pc_f_loop(SB)
		Return
	End`;

export const syncSource = `package sync

import _ "unsafe"

//go:linkname simSync
func simSync()
`;

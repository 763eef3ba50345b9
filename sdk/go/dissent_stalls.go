// Stalls the goroutines of an async node, so that races inside it can occur; see docs/sdk-go.md#stalls.
// It needs dissent_async.go and no edits.
package main

import (
	"encoding/json"
	"hash/crc32"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"
)

// dissentSchedule is the body of the input "schedule": the simulator option `goroutines`.
type dissentSchedule struct {
	Yields, Stalls float64
	StallMs        struct{ Min, Mean float64 }
	Sites          struct{ From, To float64 }
	Groups         []int // Nil means all.
	Fifo           bool  // Handlers of messages must not overtake each other.
}

const (
	dissentStallGroups       = 256 // Each stall draws a group, so that shrinking can omit it.
	dissentSitesPerGoroutine = 4   // A goroutine stalls at most as often as this many sites.
	dissentGoroutineMemory   = 10  // In mean stalls. A stall must not make a busy goroutine look quiet.
	dissentSendRanges        = 64  // The first of this many ranges of sites has the sends and the state machine.
	dissentUsualSites        = 25  // A larger program stalls less at each site.
)

// These two types are shared with the runtime overlay.
type (
	dissentCallPath = [8]uintptr
	// dissentLoad is a decaying count of visits, as of a time in Unix nanoseconds.
	dissentLoad = struct {
		Visits float64
		At     int64
	}
)

// dissentPreemptible is the goroutineGroup of the runtime overlay.
type dissentPreemptible interface {
	Watch(decide func(path dissentCallPath, load *dissentLoad, hasLock bool) (stall func(), yields bool), join func(_, _ func()) func())
	Point()
}

// dissentScheduler decides where the goroutines of one incarnation yield and stall.
type dissentScheduler struct {
	dissentSchedule
	driver *asyncDriver
	visits map[uint32]*dissentVisits // By the hash of a site.
}

type dissentVisits struct {
	load dissentLoad
	// Each site has its own sequence, so that the removal of other sites changes little.
	random *rand.Rand
}

// schedule ends the present stalls, and applies new rates.
func (d *asyncDriver) schedule(body json.RawMessage) {
	group, ok := d.group.(dissentPreemptible)
	if !ok {
		return
	}
	for _, timer := range d.stalls {
		d.wakeups = append(d.wakeups, func() { timer.Reset(0) })
	}
	s := &dissentScheduler{driver: d, visits: map[uint32]*dissentVisits{}}
	s.Sites.To = 1
	Check(json.Unmarshal(body, &s.dissentSchedule))
	if d.isFifo = s.Fifo; s.Yields > 0 || s.Stalls > 0 {
		group.Watch(s.decide, func(stall, start func()) func() { return func() { stall(); start() } })
	} else {
		group.Watch(nil, nil)
	}
}

// Applied reports a log entry. It may then stall, as a slow state machine does.
func (a *Async) Applied(index uint64, value string) {
	a.IO.Applied(index, value)
	if d, ok := a.node.(*asyncDriver); ok {
		if group, ok := d.group.(dissentPreemptible); ok {
			group.Point()
		}
	}
}

// Role ignores a leader's higher term in a Report during a stall: the leader may be stepping down.
func (a *Async) Role(role string, term uint64) {
	if d, ok := a.node.(*asyncDriver); !ok || !d.isReporting || len(d.stalls) == 0 || role != "leader" || a.role != role {
		a.IO.Role(role, term)
	}
}

// decide runs at each lock, unlock, channel operation and go statement.
//
// The probability of a stall is divided by the recent visits of the site or of the goroutine, and by
// the size of the program. Rare code therefore stalls often, and an event loop seldom.
func (s *dissentScheduler) decide(path dissentCallPath, goroutine *dissentLoad, hasLock bool) (func(), bool) {
	site := dissentSiteAt(path)
	if site == nil {
		return nil, false
	}
	visits := s.visits[site.hash]
	if visits == nil {
		visits = &dissentVisits{random: rand.New(rand.NewPCG(s.driver.seed, uint64(site.hash)))}
		s.visits[site.hash] = visits
	}
	random := visits.random
	// Only the holder of a lock yields. Other goroutines stall instead, which the evidence can name.
	yields := random.Float64() < s.Yields && hasLock && !s.Fifo
	chance, length, group := random.Float64(), min(3, random.ExpFloat64()), random.IntN(dissentStallGroups)
	load := s.visit(&visits.load, 1)
	if site != dissentStateMachine {
		load = max(load, s.visit(goroutine, dissentGoroutineMemory)/dissentSitesPerGoroutine)
		load *= max(1, float64(len(s.visits))/dissentUsualSites)
	}
	// A stall with a lock would only pause the node, or all nodes if they share the lock.
	if hasLock || chance*load >= s.Stalls || !s.includes(site, group) {
		return nil, yields
	}
	// The conversion prevents a fused multiply-add, whose result differs between processors.
	ms := uint64(s.StallMs.Min+float64((s.StallMs.Mean-s.StallMs.Min)*length)) + 1
	return func() { s.driver.stall(site, ms) }, false
}

func (s *dissentSchedule) includes(site *dissentSite, group int) bool {
	position := float64(site.hash) / (1 << 32)
	return position >= s.Sites.From && position < s.Sites.To && (s.Groups == nil || slices.Contains(s.Groups, group))
}

// visit counts one, and returns about the number of visits within memory, which is in mean stalls.
func (s *dissentScheduler) visit(load *dissentLoad, memory float64) float64 {
	elapsed := float64(s.driver.clock-load.At) / 1e6 / max(1, memory*s.StallMs.Mean)
	load.Visits, load.At = load.Visits/(1+elapsed)+1, s.driver.clock
	return load.Visits
}

func (d *asyncDriver) stall(site *dissentSite, ms uint64) {
	d.io.emit("stall", "site", site.text, "ms", ms)
	timer := time.NewTimer(time.Duration(ms) * time.Millisecond)
	d.stalls = append(d.stalls, timer)
	<-timer.C
	d.stalls = slices.DeleteFunc(d.stalls, func(other *time.Timer) bool { return other == timer })
}

// dissentSite is a line of the tested code, with that of its caller.
type dissentSite struct {
	text string
	// The hash covers only file names and lines, because function names depend on inlining.
	hash uint32
}

var (
	dissentSites        = map[dissentCallPath]*dissentSite{}
	dissentStateMachine = &dissentSite{text: "the state machine"}
	dissentPrimitive    = regexp.MustCompile(`^(runtime\.|sync\.\(\*(Mutex|RWMutex|Cond|rlocker)\))|\.(defer|go)wrap\d+$`)
	dissentFramework    = regexp.MustCompile(`^(dissent\w*|persister|labgob|labrpc)\.go$`)
	dissentModules      = dissentTestedModules()
)

// dissentSiteAt returns the site of decide's caller, or nil outside the tested code.
func dissentSiteAt(path dissentCallPath) *dissentSite {
	site, isKnown := dissentSites[path]
	if !isKnown {
		callers := make([]uintptr, 16)
		site = dissentSiteOf(callers[:runtime.Callers(3, callers)]) // Skips Callers, this function and decide.
		dissentSites[path] = site
	}
	return site
}

func dissentSiteOf(callers []uintptr) *dissentSite {
	var places, texts []string
	isSend := false
	for frames, more := runtime.CallersFrames(callers), true; more && len(places) < 2; {
		var frame runtime.Frame
		if frame, more = frames.Next(); frame.Function == "main.(*Async).Applied" && places == nil {
			return dissentStateMachine
		} else if dissentPrimitive.MatchString(frame.Function) {
			isSend = isSend || frame.Function == "runtime.chansend"
			continue
		} else if !dissentIsTested(frame) {
			break
		}
		place := filepath.Base(frame.File) + ":" + strconv.Itoa(frame.Line)
		_, name, _ := strings.Cut(filepath.Base(frame.Function), ".")
		name = strings.NewReplacer("(*", "", ")", "").Replace(name)
		places, texts = append(places, place), append(texts, name+" ("+place+")")
	}
	if places == nil {
		return nil
	}
	hash := crc32.ChecksumIEEE([]byte(strings.Join(places, " ")))
	if isSend {
		hash /= dissentSendRanges
	}
	return &dissentSite{strings.Join(texts, " ← "), hash}
}

func dissentIsTested(frame runtime.Frame) bool {
	name := strings.ReplaceAll(frame.Function, "%2e", ".")
	return !dissentFramework.MatchString(filepath.Base(frame.File)) &&
		slices.ContainsFunc(dissentModules, func(module string) bool {
			return strings.HasPrefix(name, module+".") || strings.HasPrefix(name, module+"/")
		})
}

// dissentTestedModules returns the project's modules and its consensus libraries. Codecs, loggers and
// Go's library fill caches once per process, so their use of locks differs between runs of a test.
func dissentTestedModules() []string {
	modules := []string{"main"}
	if info, ok := debug.ReadBuildInfo(); ok {
		isLocal := func(m *debug.Module) bool { return m != nil && (m.Version == "" || m.Version == "(devel)") }
		consensus := regexp.MustCompile(`(?i)raft|paxos|consensus`)
		modules = append(modules, info.Main.Path)
		for _, m := range info.Deps {
			if isLocal(m) || isLocal(m.Replace) || consensus.MatchString(m.Path) {
				modules = append(modules, m.Path)
			}
		}
	}
	return modules
}

// The schedules that screen mutants.

package main

import (
	"bufio"
	cryptorand "crypto/rand"
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/raft/v3"
	"server/switches"
)

const faultTicks, faultFreeTicks, recoveryTicks = 300, 60, 900

// Does not format the lines that it discards.
type quiet struct{ raft.Logger }

func (quiet) Infof(string, ...any) {}

func newCluster(seed uint64) *cluster {
	c := &cluster{random: rand.New(rand.NewPCG(seed, 0)), rates: rates{request: 0.6}}
	c.oracle = oracle{digests: map[uint64]uint32{}, indexes: map[string]uint64{}}
	logger := quiet{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}
	c.settings = settings{[]uint64{1, 2, 3}, 5, pick[uint64](c, 1, 1<<20), c.happens(0.5), logger}
	// The library draws its election timeouts from this reader.
	var key [32]byte
	binary.LittleEndian.PutUint64(key[:], seed)
	cryptorand.Reader = rand.NewChaCha8(key)
	if seed == 0 {
		return c
	}
	c.members = pick(c, c.members, []uint64{1, 2, 3, 4, 5})
	c.snapshotEntries = pick[uint64](c, 5, 10000)
	c.rates = rates{
		request: pick(c, 0.03, 0.1, 0.4), delay: pick(c, 0.1, 0.3, 0.6),
		partition: pick(c, 0.005, 0.02, 0.1), restart: pick(c, 0, 0.003, 0.01, 0.03),
		reset: pick(c, 0, 0.01, 0.05), transfer: pick(c, 0, 0.02, 0.1),
		interruption: pick(c, 0, 0.7, 1), coalescing: pick(c, 0, 0.5, 1),
	}
	return c
}

// Under steady load, a new read and a new write must succeed, and every node must apply it.
func (c *cluster) heal() harm {
	c.rates, c.victim, c.isHealed = rates{request: 0.4}, 0, true
	c.split(0)
	lags := func(id uint64) bool { return c.replicas[id].applied < c.firstWrite }
	found := harm("no progress")
	for range recoveryTicks {
		if c.tick(); c.hasRead && c.firstWrite > 0 {
			if !slices.ContainsFunc(c.members, lags) {
				return ""
			}
			found = "no catch-up"
		}
	}
	return found
}

func (c *cluster) outcome(ticks int) (found harm) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case harm:
			found = cause
		default:
			found = "panic"
		}
	}()
	for _, id := range c.members {
		c.restart(id)
	}
	for range ticks {
		c.tick()
	}
	return c.heal()
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// Ends the process if a mutant loops.
func await(done <-chan harm) harm {
	for start := cpuTime(); cpuTime()-start < 300*time.Millisecond; {
		select {
		case found := <-done:
			return found
		case <-time.After(tick):
		}
	}
	panic("runaway")
}

// Speaks the protocol of mutants/scheduler.ts.
func serveTrials() {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(400)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		seed, mutants := must(strconv.ParseUint(words[1], 10, 64)), words[2:]
		switches.Select(mutants...)
		c, ticks, done := newCluster(seed), faultTicks, make(chan harm)
		if seed == 0 {
			ticks = faultFreeTicks
		}
		go func() { done <- c.outcome(ticks) }()
		found, reached := await(done), ""
		if len(mutants) == 0 {
			reached = strings.Join(switches.Reached(), " ")
		}
		fmt.Printf("%s,%d,%s\n", found, c.trace, reached)
	}
}

// A seeded message scheduler like that of ../server, without storage faults or membership changes.

package main

import (
	"hash/crc32"
	"math/rand/v2"
	"net/http"
	"strconv"
)

type link struct {
	queue     [][]byte
	isBlocked bool
}

// Probabilities for each tick, and for each node or link where that applies.
type rates struct {
	request, delay, partition, restart, reset, transfer float64
	// That a new leader is isolated, and that a message is handled without a flush of its own.
	interruption, coalescing float64
}

type cluster struct {
	oracle
	settings
	rates    rates
	random   *rand.Rand
	running  uint64
	replicas [6]*replica
	disks    [6][][]byte
	links    [6][6]link
	// A new leader that is about to be isolated.
	victim uint64
	trace  uint32
}

func (c *cluster) send(to uint64, message []byte) {
	c.trace = crc32.Update(c.trace, crc32.IEEETable, message)
	c.links[c.running][to].queue = append(c.links[c.running][to].queue, message)
}

func (c *cluster) append(record []byte)      { c.disks[c.running] = append(c.disks[c.running], record) }
func (c *cluster) checkpoint(record []byte)  { c.disks[c.running] = [][]byte{record} }
func (c *cluster) happens(rate float64) bool { return c.random.Float64() < rate }

func pick[T any](c *cluster, choices ...T) T { return choices[c.random.IntN(len(choices))] }

func (c *cluster) restart(id uint64) {
	c.replicas[id] = recoverReplica(id, c.settings, c.disks[id], c)
	for _, from := range c.members {
		c.links[from][id].queue = nil
	}
}

func (c *cluster) block(isBlocked func(from, to uint64) bool) {
	for _, from := range c.members {
		for _, to := range c.members {
			one := &c.links[from][to]
			if one.isBlocked && c.happens(0.5) {
				one.queue = nil
			}
			one.isBlocked = isBlocked(from, to)
		}
	}
}

// Each node's side is one bit.
func (c *cluster) split(sides uint64) {
	c.block(func(from, to uint64) bool { return (sides>>from^sides>>to)&1 == 1 })
}

func (c *cluster) deliver(one *link, to *replica) {
	if c.happens(c.rates.reset) {
		one.queue = nil
	}
	if one.isBlocked || c.happens(c.rates.delay) {
		return
	}
	for ; len(one.queue) > 0 && !c.happens(c.rates.delay/4); one.queue = one.queue[1:] {
		to.receive(one.queue[0])
		if !c.happens(c.rates.coalescing) {
			to.flush()
		}
	}
}

func (c *cluster) step(id uint64) {
	c.running = id
	if c.happens(c.rates.restart) {
		c.restart(id)
	}
	r := c.replicas[id]
	hasLed := r.leads()
	r.Tick()
	r.flush()
	for _, from := range c.members {
		c.deliver(&c.links[from][id], r)
	}
	if r.leads() && c.happens(c.rates.request) {
		name := strconv.FormatUint(c.random.Uint64(), 36)
		request := command{name, pick(c, http.MethodGet, http.MethodPut), "", name}
		r.submit(request, c.invoked(request))
	}
	if r.leads() && c.happens(c.rates.transfer) {
		r.TransferLeader(pick(c, c.members...))
	}
	r.flush()
	if !hasLed && r.leads() && c.happens(c.rates.interruption) {
		c.victim = id
	}
}

func (c *cluster) tick() {
	if c.happens(c.rates.partition / 2) {
		c.split(c.random.Uint64())
	} else if c.happens(c.rates.partition / 2) {
		c.block(func(_, _ uint64) bool { return c.happens(0.3) })
	}
	for _, id := range c.members {
		c.step(id)
		if c.victim == id && c.happens(0.35) {
			c.split(1<<id | 1<<pick(c, id, pick(c, c.members...)))
			c.victim = 0
		}
	}
}

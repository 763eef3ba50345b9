package main

import (
	"encoding/json"
	"time"
)

type syncClient struct {
	*IO
	id uint64
}

func (c *syncClient) Tick()                                  {}
func (c *syncClient) Receive(_ string, body json.RawMessage) { c.Respond(c.id, body) }

func (c *syncClient) Request(r Request) {
	c.id = r.ID
	c.Send("n2", "ping")
}

func (c *syncClient) Disconnected(node string) {
	if node == "n2" {
		c.Indeterminate(c.id, "disconnected")
	}
}

type asyncClient struct{ *Async }

func (c asyncClient) Request(r Request) {
	var reply string
	c.CallTimeout = time.Hour
	if err := c.Call("n2", "Ping", "ping", &reply); err == ErrDisconnected {
		c.Indeterminate(r.ID, "disconnected")
	} else {
		c.Respond(r.ID, reply)
	}
}

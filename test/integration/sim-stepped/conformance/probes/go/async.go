package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand"
	"net"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"
)

type asyncProbe struct {
	*probe
	async *Async
	mutex sync.Mutex
}

func (p *asyncProbe) Handle(_, method string, body json.RawMessage) any {
	switch {
	case method == "Ping":
		return "pong"
	case string(body) == `"bad"`:
		return errors.New("bad call")
	case method == "Echo":
		return body
	case !p.logBytes(body):
		p.act(Decode[string](body), func(body any) { p.async.Send("n2", method, body) }, p.wait)
	}
	return nil
}

func (p *asyncProbe) wait(action string) (text string) {
	p.async.CallTimeout = 100 * time.Millisecond
	switch verb, body, _ := strings.Cut(action, " "); verb {
	case "call":
		if p.async.Call("n2", "Ping", "ping", &text) == ErrTimeout {
			return "timeout"
		}
		return text
	case "echo":
		var response json.RawMessage
		if err := p.async.Call("n2", "Echo", json.RawMessage(body), &response); err != nil {
			return err.Error()
		}
		return string(response)
	case "write":
		p.mutex.Lock()
		defer p.mutex.Unlock()
		p.async.Write(1)
		return "durable"
	}
	return actInRuntime(action)
}

var shared, neverReady = make(chan bool), make(chan bool)

// actInRuntime performs the actions that need the node's scheduler, and returns what to log.
func actInRuntime(action string) string {
	switch action {
	case "idioms":
		return idioms()
	case "choices":
		return fmt.Sprint(choices())
	case "goroutines":
		return fmt.Sprint(runtime.NumGoroutine())
	case "panic":
		go actAnywhere(action)
	case "fatal":
		log.Fatal("boom")
	case "unlock":
		new(sync.Mutex).Unlock()
	case "socket":
		Must(net.Listen("tcp", "127.0.0.1:0"))
	case "file":
		Must(os.Create("state"))
	case "assertions":
		return Must(os.Create(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"))).Name()
	case "process":
		Must(os.StartProcess("/usr/bin/true", nil, &os.ProcAttr{}))
	case "stdin":
		Must(fmt.Scanln())
	case "wait globally":
		go func() { <-neverReady }()
		select {
		case <-neverReady:
		case <-time.After(time.Hour):
		}
	case "thread":
		select {
		case <-shared:
		case shared <- true:
		}
	default:
		return actInTime(action)
	}
	return ""
}

func actInTime(action string) string {
	var mutex sync.Mutex
	switch action {
	case "sleep":
		start := time.Now()
		for range 5 {
			time.Sleep(10 * time.Millisecond)
		}
		return fmt.Sprint(time.Since(start).Milliseconds(), time.Now().UnixMilli()-start.UnixMilli())
	case "date":
		return fmt.Sprint(time.Now().UnixMilli())
	case "abandon":
		time.AfterFunc(time.Second, func() {}).Stop()
		time.After(time.Second)
	case "tick":
		for range time.Tick(10 * time.Millisecond) {
			log.Print("tick")
		}
	case "poll":
		for start := time.Now(); time.Since(start) < 50*time.Millisecond; mutex.Unlock() {
			mutex.Lock()
		}
	case "nap":
		naps := 0
		for start := time.Now(); time.Since(start) < 5*time.Millisecond; naps++ {
			time.Sleep(50 * time.Nanosecond)
		}
		return fmt.Sprint(naps)
	case "yield":
		for start := time.Now(); time.Since(start) < 50*time.Millisecond; {
			runtime.Gosched()
		}
	default:
		return actAnywhere(action)
	}
	return action
}

func choices() (seen [4]string) {
	var group sync.WaitGroup
	numbers, closed := map[int]bool{}, make(chan bool)
	close(closed)
	for i := range 20 {
		numbers[i] = true
		group.Go(func() { seen[0] += fmt.Sprint(i) })
		select {
		case <-closed:
			seen[1] += "a"
		case <-closed:
			seen[1] += "b"
		}
	}
	for i := range numbers {
		seen[2] += fmt.Sprint(i)
	}
	group.Wait()
	seen[3] = fmt.Sprint(rand.Int())
	return seen
}

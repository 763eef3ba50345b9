package main

import (
	"fmt"
	"net"
	"os"
	"os/signal"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

func init() {
	cases["waiting"] = func() {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGTERM)
		var done atomic.Bool
		time.AfterFunc(5*time.Millisecond, func() { done.Store(true) })
		for !done.Load() {
			runtime.Gosched()
		}
		for start := time.Now(); time.Since(start) < 5*time.Millisecond; {
		}
		select {
		case <-time.After(time.Millisecond):
			fmt.Println("first")
		case <-time.After(time.Minute):
		}
		runtime.GC()
		fmt.Print("no newline")
		os.Exit(3)
	}

	cases["panic"] = func() {
		var counts map[string]int
		counts["key"]++
	}

	cases["deadlock"] = func() {
		var mutex sync.Mutex
		mutex.Lock()
		mutex.Lock()
	}

	// The cases below differ from Linux, or from run to run.

	cases["orders"] = func() {
		time.Sleep(time.Millisecond)
		var mutex sync.Mutex
		var group sync.WaitGroup
		for _, name := range "abc" {
			group.Go(func() {
				for range 2 {
					mutex.Lock()
					fmt.Print(string(name))
					mutex.Unlock()
				}
			})
		}
		group.Wait()
	}

	cases["polling"] = func() {
		var mutex sync.Mutex
		var ticks atomic.Int32
		go func() {
			for range time.Tick(10 * time.Millisecond) {
				ticks.Add(1)
			}
		}()
		rounds := 0
		for start := time.Now(); time.Since(start) < time.Second; rounds++ {
			for range 2 {
				mutex.Lock()
				mutex.Unlock()
			}
		}
		fmt.Print(rounds, ticks.Load())
	}

	cases["cwd"] = func() {
		os.Chdir(startDirectory)
		_, err := os.Stat("../go.mod")
		fmt.Println(startDirectory, err, must(os.ReadDir("."))[0].Name())
	}

	cases["outside"] = func() { net.LookupHost("outside.invalid") }

	cases["writable-mmap"] = func() {
		f := must(os.Create("mapped"))
		syscall.Mmap(int(f.Fd()), 0, 4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	}
}

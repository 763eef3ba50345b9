package main

import (
	"context"
	"fmt"
	"iter"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const pause = 3 * time.Millisecond

// idioms returns results that are the same in a node and in an ordinary program.
func idioms() (text string) {
	for _, idiom := range []struct {
		name string
		run  func() any
	}{
		{"GOMAXPROCS", processors}, {"context", contexts}, {"timers", timers},
		{"Cond", condition}, {"spin", spin}, {"Pull", pull},
	} {
		text += fmt.Sprintf("%s: %v\n", idiom.name, idiom.run())
	}
	return text + "done"
}

func processors() any {
	runtime.SetDefaultGOMAXPROCS()
	runtime.GOMAXPROCS(4)
	var group sync.WaitGroup
	var count atomic.Int32
	for range 50 {
		group.Go(func() { time.Sleep(pause); count.Add(1) })
	}
	group.Wait()
	return count.Load()
}

func contexts() any {
	signal.Ignore(os.Interrupt)
	signal.Reset()
	parent, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	child, cancel := context.WithTimeout(parent, pause)
	defer cancel()
	<-child.Done()
	return []error{parent.Err(), child.Err()}
}

func timers() any {
	start, timer, ticker := time.Now(), time.NewTimer(time.Hour), time.NewTicker(pause)
	defer ticker.Stop()
	wasActive := timer.Reset(pause)
	<-timer.C
	<-ticker.C
	<-ticker.C
	return []bool{wasActive, timer.Stop(), time.Since(start) >= 2*pause}
}

func condition() any {
	changed, isSet := sync.NewCond(&sync.Mutex{}), false
	changed.L.Lock()
	time.AfterFunc(pause, func() {
		changed.L.Lock()
		defer changed.L.Unlock()
		isSet = true
		changed.Broadcast()
	})
	changed.Wait()
	return isSet
}

func spin() any {
	start := time.Now()
	for time.Since(start) < pause {
	}
	return time.Now().After(start)
}

func pull() any {
	next, stop := iter.Pull(slices.Values([]int{7}))
	defer stop()
	runtime.GC()
	return fmt.Sprint(next())
}

//go:build signals

package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// n1 handles SIGTERM, n2 ignores it, and n3 has removed its handler.
func init() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	switch os.Getenv("HOSTNAME") {
	case "n1":
		context.AfterFunc(ctx, func() {
			stop()
			time.Sleep(100 * time.Millisecond)
			os.Exit(3)
		})
	case "n2":
		signal.Ignore(syscall.SIGTERM)
	default:
		stop()
	}
}

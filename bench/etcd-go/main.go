// Sends puts in a closed loop with etcd's own client, and prints their rate: etcd-go [flags] ENDPOINT...
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"strconv"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func main() {
	clients := flag.Int("clients", 32, "concurrent requests")
	keys := flag.Int("keys", 100, "distinct keys")
	duration := flag.Duration("time", 10*time.Second, "length of the measurement")
	flag.Parse()
	client, err := clientv3.New(clientv3.Config{Endpoints: flag.Args()})
	if err != nil {
		log.Fatal(err)
	}
	var puts atomic.Int64
	for range *clients {
		go func() {
			for value := 0; ; value++ {
				key := strconv.Itoa(rand.IntN(*keys))
				if _, err := client.Put(context.Background(), key, strconv.Itoa(value)); err != nil {
					log.Fatal(err)
				}
				puts.Add(1)
			}
		}()
	}
	time.Sleep(*duration)
	fmt.Println(float64(puts.Load()) / duration.Seconds())
}

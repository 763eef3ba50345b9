// Messages between nodes, over one TCP connection for each direction. The receiver acknowledges
// each with a byte, so that the sender detects a half-open connection.

package main

import (
	"bufio"
	"io"
	"net"
	"time"
)

const peerTimeout = 3 * time.Second

func sendTo(address string, queue <-chan []byte) {
	var connection net.Conn
	for first := range queue {
		frames, count := frame(first), 1+len(queue)
		for range count - 1 {
			frames = append(frames, frame(<-queue)...)
		}
		if connection == nil {
			if connection, _ = net.DialTimeout("tcp", address, peerTimeout); connection == nil {
				time.Sleep(2 * tick)
				continue
			}
		}
		connection.SetDeadline(time.Now().Add(peerTimeout))
		// The read reports a failure.
		connection.Write(frames)
		if _, err := io.ReadFull(connection, make([]byte, count)); err != nil {
			connection.Close()
			connection = nil
		}
	}
}

func acceptPeers(listener net.Listener, deliver func([]byte)) {
	for {
		connection := must(listener.Accept())
		go func() {
			defer connection.Close()
			input, output := bufio.NewReader(connection), bufio.NewWriter(connection)
			for message := readFrame(input); message != nil; message = readFrame(input) {
				deliver(message)
				output.WriteByte(0)
				if input.Buffered() == 0 {
					output.Flush()
				}
			}
		}()
	}
}

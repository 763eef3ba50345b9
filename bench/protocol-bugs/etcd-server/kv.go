// The replicated state machine. Its strings are JSON or URL-encoded, and so contain no NUL.

package main

import (
	"cmp"
	"hash/crc32"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

type command struct{ id, method, key, body string }

type response struct {
	status int
	body   string
}

type state struct {
	// Covers all applied entries.
	digest uint32
	values map[string]string
}

func pack(fields ...string) []byte { return []byte(strings.Join(fields, "\x00")) }
func unpack(data []byte) []string  { return strings.Split(string(data), "\x00") }

func (s state) encode() []byte {
	fields := []string{strconv.Itoa(int(s.digest))}
	for _, key := range slices.Sorted(maps.Keys(s.values)) {
		fields = append(fields, key, s.values[key])
	}
	return pack(fields...)
}

func decodeState(data []byte) state {
	fields := unpack(data)
	s := state{uint32(must(strconv.Atoi(fields[0]))), map[string]string{}}
	for pair := range slices.Chunk(fields[1:], 2) {
		s.values[pair[0]] = pair[1]
	}
	return s
}

func (s state) read(key string) response {
	if value, found := s.values[key]; found {
		return response{http.StatusOK, value}
	}
	return response{status: http.StatusNotFound}
}

func (s *state) apply(c command) response {
	s.digest = crc32.Update(s.digest, crc32.IEEETable, []byte(c.id))
	switch c.method {
	case http.MethodPut:
		s.values[c.key] = c.body
	case http.MethodPost:
		from, to, _ := strings.Cut(c.body, "\n")
		if from != cmp.Or(s.values[c.key], "null") {
			return response{status: http.StatusConflict}
		}
		s.values[c.key] = to
	}
	return response{status: http.StatusOK}
}

package main

import "os"

// The portable fallback of a library that calls fdatasync on Linux.
func fdatasync(file *os.File) error { return file.Sync() }

func init() {
	cases["syncs"] = func() {
		file := must(os.Create("db"))
		show("fsync", file.Sync())
		show("fdatasync", fdatasync(file))
	}
}

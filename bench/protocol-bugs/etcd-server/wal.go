// A write-ahead log. A frame is a record's length, its CRC-32 and its bytes.

package main

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"
	"os"
)

const headerBytes = 8

func frame(record []byte) []byte {
	header := binary.LittleEndian.AppendUint32(nil, uint32(len(record)))
	return append(binary.LittleEndian.AppendUint32(header, crc32.ChecksumIEEE(record)), record...)
}

// Returns nil at the end or at a torn frame. A block of zeros would pass for empty records.
func readFrame(from io.Reader) []byte {
	var header [headerBytes]byte
	if _, err := io.ReadFull(from, header[:]); err != nil {
		return nil
	}
	record, _ := io.ReadAll(io.LimitReader(from, int64(binary.LittleEndian.Uint32(header[:]))))
	if len(record) == 0 || crc32.ChecksumIEEE(record) != binary.LittleEndian.Uint32(header[4:]) {
		return nil
	}
	return record
}

type wal struct{ dir, file *os.File }

func openWal(dir string) (w *wal, records [][]byte) {
	w = &wal{must(os.Open(dir)), must(os.OpenFile(dir+"/wal", os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o644))}
	content, end := bytes.NewReader(must(io.ReadAll(w.file))), 0
	for record := readFrame(content); record != nil; record = readFrame(content) {
		records = append(records, record)
		end += headerBytes + len(record)
	}
	check(w.file.Truncate(int64(end)))
	// After a process crash, what we have read may be only in the page cache.
	check(w.file.Sync())
	check(w.dir.Sync())
	return w, records
}

func (w *wal) append(record []byte) {
	must(w.file.Write(frame(record)))
	check(w.file.Sync())
}

func (w *wal) checkpoint(record []byte) {
	check(w.file.Close())
	w.file = must(os.Create(w.dir.Name() + "/wal.new"))
	w.append(record)
	check(os.Rename(w.file.Name(), w.dir.Name()+"/wal"))
	check(w.dir.Sync())
}

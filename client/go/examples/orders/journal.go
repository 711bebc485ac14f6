package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"time"
)

// A step is written to the journal twice: before it is sent, and when it is done.
type step struct {
	ID     string    `json:"id"` // the request id, the same for all attempts
	At     time.Time `json:"at"`
	Words  []string  `json:"words"`
	IsDone bool      `json:"is_done,omitempty"`
}

type journal struct{ file *os.File }

// openJournal opens the journal and returns its unfinished steps, in order.
func openJournal(path string) (*journal, []step, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, nil, err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, nil, err
	}
	// An incomplete last line was being written during a crash, so its step was never sent.
	whole := bytes.LastIndexByte(text, '\n') + 1
	if err := file.Truncate(int64(whole)); err != nil {
		return nil, nil, err
	}
	var left []step
	for number, line := range bytes.Split(bytes.TrimSpace(text[:whole]), []byte("\n")) {
		var next step
		if len(line) == 0 {
			continue
		}
		if err := json.Unmarshal(line, &next); err != nil {
			return nil, nil, fmt.Errorf("%s:%d: %w", path, number+1, err)
		}
		if next.IsDone { // steps are done one after the other
			left = left[:0]
		} else {
			left = append(left, next)
		}
	}
	return &journal{file: file}, left, nil
}

// write returns once the step is on disk.
func (journal *journal) write(step step) error {
	line, err := json.Marshal(step)
	if err != nil {
		return err
	}
	if _, err := journal.file.Write(append(line, '\n')); err != nil {
		return err
	}
	return journal.file.Sync()
}

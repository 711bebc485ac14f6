// A stand-in for your SQL database: a directory for each table, and a JSON file for each row. It serves one process.

package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"sync"
)

var validID = regexp.MustCompile(`^[\w-]{1,64}$`)

type database struct {
	directory string
	locks     [256]sync.Mutex
}

func openDatabase(directory string) (*database, error) {
	for _, table := range []string{"sales", "orders", "refunds", "differences"} {
		if err := os.MkdirAll(filepath.Join(directory, table), 0o700); err != nil {
			return nil, err
		}
	}
	return &database{directory: directory}, nil
}

func checkID(id string) error {
	if !validID.MatchString(id) {
		return fmt.Errorf("%w: the id %q must be 1 to 64 letters, digits, hyphens or underscores", errBadRequest, id)
	}
	return nil
}

// lock locks a row, like SELECT FOR UPDATE.
func (db *database) lock(id string) (unlock func()) {
	lock := &db.locks[uint8(crc32.ChecksumIEEE([]byte(id)))]
	lock.Lock()
	return lock.Unlock
}

// load returns fs.ErrNotExist if there is no such row.
func (db *database) load(table, id string, row any) error {
	if err := checkID(id); err != nil {
		return err
	}
	text, err := os.ReadFile(filepath.Join(db.directory, table, id))
	if err != nil {
		return err
	}
	return json.Unmarshal(text, row)
}

// save replaces a row atomically. The row survives a crash of the process, but not a power failure.
func (db *database) save(table, id string, row any) error {
	if err := checkID(id); err != nil {
		return err
	}
	text, err := json.Marshal(row)
	if err != nil {
		return err
	}
	temporary := filepath.Join(db.directory, table+"."+id)
	if err := os.WriteFile(temporary, text, 0o600); err != nil {
		return err
	}
	return os.Rename(temporary, filepath.Join(db.directory, table, id))
}

func (db *database) list(table string) (ids []string, err error) {
	files, err := os.ReadDir(filepath.Join(db.directory, table))
	for _, file := range files {
		ids = append(ids, file.Name())
	}
	return ids, err
}

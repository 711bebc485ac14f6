package main

import (
	"bufio"
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"log"
	"net"
	"strconv"
	"strings"
	"time"
)

//go:embed checkout.lua
var redisLibrary string

const (
	sweepInterval = 100 * time.Millisecond
	syncTimeout   = 5 * time.Second
)

// A connection of its own for each caller, as a pool provides.
type redisShop struct{ *bufio.ReadWriter }

func dialRedis() (redisShop, error) {
	connection, err := net.Dial("tcp", *redis)
	if err != nil {
		return redisShop{}, err
	}
	return redisShop{bufio.NewReadWriter(bufio.NewReader(connection), bufio.NewWriter(connection))}, nil
}

// Also starts the sweeper, which expires holds for as long as the program runs.
func openRedis(callers int) ([]shop, error) {
	sweeper, err := dialRedis()
	if err != nil {
		return nil, err
	}
	if err := sweeper.call("FUNCTION", "LOAD", "REPLACE", redisLibrary); err != nil {
		return nil, err
	}
	shops := make([]shop, callers)
	for i := range shops {
		if shops[i], err = dialRedis(); err != nil {
			return nil, err
		}
	}
	go func() {
		for range time.Tick(sweepInterval) {
			if err := sweeper.call("FCALL", "sweep", "0", milliseconds(*retention)); err != nil {
				log.Fatal("cannot expire holds: ", err)
			}
		}
	}()
	return shops, nil
}

func milliseconds(duration time.Duration) string {
	return strconv.FormatInt(duration.Milliseconds(), 10)
}

func (s redisShop) send(words ...string) {
	fmt.Fprintf(s, "*%d\r\n", len(words))
	for _, word := range words {
		fmt.Fprintf(s, "$%d\r\n%s\r\n", len(word), word)
	}
}

// Returns the first line of a reply. That must be all of it, unless it is a string of one line or an array.
func (s redisShop) receive() (string, error) {
	reply, err := s.ReadString('\n')
	switch {
	case err != nil:
		return "", err
	case reply[0] == '-':
		return "", errors.New(strings.TrimSpace(reply[1:]))
	case reply[0] == '$':
		_, err = s.ReadString('\n')
	}
	return reply, err
}

func (s redisShop) call(words ...string) error {
	s.send(words...)
	if err := s.Flush(); err != nil {
		return err
	}
	_, err := s.receive()
	return err
}

// Sends the commands in one pipeline. If there are replicas, WAITAOF follows in the same pipeline.
//
// A replica reports its synced offset when it is asked, and otherwise once a second. WAITAOF alone asks before the
// replica has synced, so a lone caller would wait for that second. WAIT delays the question until the write has arrived.
func (s redisShop) write(commands ...[]string) error {
	for _, words := range commands {
		s.send(words...)
	}
	if *replicas > 0 {
		s.send("WAIT", strconv.Itoa(*replicas), milliseconds(syncTimeout))
		s.send("WAITAOF", "1", strconv.Itoa(*replicas), milliseconds(syncTimeout))
	}
	err := s.Flush()
	if err != nil {
		return err
	}
	for range commands {
		_, refusal := s.receive()
		err = cmp.Or(err, refusal)
	}
	if *replicas > 0 {
		err = cmp.Or(err, s.checkSynced())
	}
	return err
}

// WAITAOF also succeeds when it times out, so only its counts show whether the writes are durable.
func (s redisShop) checkSynced() error {
	_, waitErr := s.receive()
	_, syncErr := s.receive()
	if err := cmp.Or(waitErr, syncErr); err != nil {
		return err
	}
	var local, remote int
	if _, err := fmt.Fscanf(s, ":%d\n:%d\n", &local, &remote); err != nil {
		return fmt.Errorf("cannot read the reply to WAITAOF: %w", err)
	}
	if local < 1 || remote < *replicas {
		return fmt.Errorf("only %d primary and %d replicas synced the write within %v", local, remote, syncTimeout)
	}
	return nil
}

func reserveCommand(order string, skus []string) []string {
	return append([]string{"FCALL", "reserve", "0", order, milliseconds(*ttl)}, skus...)
}

func (s redisShop) reserve(order string, skus []string) error {
	return s.write(reserveCommand(order, skus))
}

func (s redisShop) deduct(order string) error {
	return s.write([]string{"FCALL", "close", "0", order, "deducted", milliseconds(*retention)})
}

func (s redisShop) release(order string) error {
	return s.write([]string{"FCALL", "close", "0", order, "released", milliseconds(*retention)})
}

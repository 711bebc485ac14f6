package main

import (
	"bufio"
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

const sweepInterval = 100 * time.Millisecond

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

// The reply must be a status, a number or a string of one line.
func (s redisShop) call(words ...string) error {
	fmt.Fprintf(s, "*%d\r\n", len(words))
	for _, word := range words {
		fmt.Fprintf(s, "$%d\r\n%s\r\n", len(word), word)
	}
	if err := s.Flush(); err != nil {
		return err
	}
	reply, err := s.ReadString('\n')
	switch {
	case err != nil:
		return err
	case reply[0] == '-':
		return errors.New(strings.TrimSpace(reply[1:]))
	case reply[0] == '$':
		_, err = s.ReadString('\n')
	}
	return err
}

func (s redisShop) reserve(order string, skus []string) error {
	return s.call(append([]string{"FCALL", "reserve", "0", order, milliseconds(*ttl)}, skus...)...)
}

func (s redisShop) deduct(order string) error {
	return s.call("FCALL", "close", "0", order, "deducted", milliseconds(*retention))
}

func (s redisShop) release(order string) error {
	return s.call("FCALL", "close", "0", order, "released", milliseconds(*retention))
}

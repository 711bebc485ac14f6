// Package holdfasttest starts a throwaway Holdfast node for a test:
//
//	func TestCheckout(t *testing.T) {
//		client := holdfasttest.NewClient(t)
//		…
//	}
//
// It runs the program that the environment variable HOLDFASTD names, or else holdfastd from PATH.
package holdfasttest

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	holdfast "holdfast/client/go"
)

// Both allow for a busy test machine.
const (
	startTimeout = time.Minute
	callTimeout  = time.Minute
)

// Node is a cluster of one node with an empty ledger, on a free port.
type Node struct {
	Address string // host:port, for holdfast.Open

	command *exec.Cmd
	input   io.Closer // the node exits when this is closed, so it cannot outlive the test process
	stop    sync.Once
	stopped error
}

// NewClient starts a node and returns a client for it. Both are closed when the test ends.
func NewClient(t testing.TB) *holdfast.Client {
	t.Helper()
	client, err := holdfast.Open(StartNode(t).Address, holdfast.Options{Timeout: callTimeout})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

// StartNode starts a node that stops when the test ends. The options are passed to holdfastd.
func StartNode(t testing.TB, options ...string) *Node {
	t.Helper()
	node, err := Start(options...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := node.Stop(); err != nil {
			t.Error(err)
		}
	})
	return node
}

// Start starts a node and waits until it serves. Use it in TestMain to share one node among tests.
func Start(options ...string) (*Node, error) {
	program := os.Getenv("HOLDFASTD")
	if program == "" {
		program = "holdfastd"
	}
	node := &Node{command: exec.Command(program, append([]string{"--ephemeral"}, options...)...)}
	node.command.Stderr = os.Stderr
	output, err := node.command.StdoutPipe()
	if err == nil {
		node.input, err = node.command.StdinPipe()
	}
	if err == nil {
		err = node.command.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("holdfasttest: %w; install holdfastd on PATH, or set HOLDFASTD to its path", err)
	}
	timeout := time.AfterFunc(startTimeout, func() { output.Close() })
	line, err := bufio.NewReader(output).ReadString('\n')
	if !timeout.Stop() {
		return nil, fmt.Errorf("holdfasttest: %s did not start within %v (%v)", program, startTimeout, node.Stop())
	}
	if err != nil {
		node.input.Close()
		return nil, fmt.Errorf("holdfasttest: %s ended before it was ready (%v); see its error output", program, node.command.Wait())
	}
	node.Address = strings.TrimSpace(line)
	return node, nil
}

// Stop stops the node, which removes its data. It returns an error if the node has crashed. It may be called again.
func (node *Node) Stop() error {
	node.stop.Do(func() {
		node.input.Close()
		_ = node.command.Process.Signal(syscall.SIGTERM) // it may have exited already; Wait reports how
		if err := node.command.Wait(); err != nil {
			node.stopped = fmt.Errorf("holdfasttest: the node failed: %w", err)
		}
	})
	return node.stopped
}

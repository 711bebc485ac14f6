package main

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"log"
	"math"
	"net"
	"strconv"
	"sync"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

const (
	maxStreams    = 1024
	maxFrameBytes = 16384
	defaultWindow = 65535
)

var errTimeout = errors.New("no answer in time")

// A grpcConnection makes unary gRPC calls. It replaces grpc-go, which needs most of the core that the buyers share with
// the gateway. It ignores the server's flow-control windows, which exceed the sockets' buffers. Any failure of the
// connection ends the run.
type grpcConnection struct {
	slots     chan struct{} // one for each open stream
	hasOutput chan struct{}
	metadata  []hpack.HeaderField

	sync.Mutex // protects the rest
	output     bytes.Buffer
	writer     *http2.Framer // into output
	block      bytes.Buffer
	encoder    *hpack.Encoder // into block
	nextStream uint32
	calls      map[uint32]*grpcCall
}

type grpcCall struct {
	reply []byte
	done  chan error
}

func dialGRPC(from net.IP, address, token string) *grpcConnection {
	socket, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: from}}).Dial("tcp", address)
	must(err)
	c := &grpcConnection{
		slots:      make(chan struct{}, maxStreams),
		hasOutput:  make(chan struct{}, 1),
		nextStream: 1,
		calls:      map[uint32]*grpcCall{},
		metadata: []hpack.HeaderField{
			{Name: ":method", Value: "POST"}, {Name: ":scheme", Value: "http"}, {Name: ":authority", Value: address},
			{Name: "content-type", Value: "application/grpc"}, {Name: "te", Value: "trailers"},
		},
	}
	if token != "" {
		c.metadata = append(c.metadata, hpack.HeaderField{Name: "authorization", Value: "Bearer " + token})
	}
	c.writer, c.encoder = http2.NewFramer(&c.output, nil), hpack.NewEncoder(&c.block)
	c.write(func() {
		c.output.WriteString(http2.ClientPreface)
		must(c.writer.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: math.MaxInt32}))
		must(c.writer.WriteWindowUpdate(0, math.MaxInt32-defaultWindow))
	})
	go c.send(socket)
	go c.receive(socket)
	return c
}

// write runs add with the lock held, and has its output sent.
func (c *grpcConnection) write(add func()) {
	c.Lock()
	add()
	c.Unlock()
	select {
	case c.hasOutput <- struct{}{}:
	default:
	}
}

func (c *grpcConnection) send(socket net.Conn) {
	var output []byte
	for range c.hasOutput {
		c.Lock()
		output = append(output[:0], c.output.Bytes()...)
		c.output.Reset()
		c.Unlock()
		_, err := socket.Write(output)
		must(err)
	}
}

// end ends the call on a stream, unless it has already ended. The lock must be held.
func (c *grpcConnection) end(stream uint32, err error) bool {
	call := c.calls[stream]
	if call != nil {
		delete(c.calls, stream)
		<-c.slots
		call.done <- err
	}
	return call != nil
}

func statusOf(trailers *http2.MetaHeadersFrame) error {
	for _, field := range trailers.Fields {
		if field.Name == "grpc-status" && field.Value != "0" {
			return errors.New("gRPC status " + field.Value)
		}
	}
	return nil
}

func (c *grpcConnection) receive(socket net.Conn) {
	reader := http2.NewFramer(nil, bufio.NewReaderSize(socket, 1<<16))
	reader.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	for {
		frame, err := reader.ReadFrame()
		must(err)
		switch frame := frame.(type) {
		case *http2.SettingsFrame:
			if !frame.IsAck() {
				c.write(func() { must(c.writer.WriteSettingsAck()) })
			}
		case *http2.PingFrame:
			c.write(func() { must(c.writer.WritePing(true, frame.Data)) })
		case *http2.GoAwayFrame:
			log.Fatalf("the server closed a connection: %v %s", frame.ErrCode, frame.DebugData())
		default:
			c.receiveOnStream(frame)
		}
	}
}

func (c *grpcConnection) receiveOnStream(frame http2.Frame) {
	c.Lock()
	defer c.Unlock()
	switch frame := frame.(type) {
	case *http2.DataFrame:
		if call := c.calls[frame.StreamID]; call != nil {
			call.reply = append(call.reply, frame.Data()...)
		}
	case *http2.MetaHeadersFrame:
		if frame.StreamEnded() {
			c.end(frame.StreamID, statusOf(frame))
		}
	case *http2.RSTStreamFrame:
		c.end(frame.StreamID, http2.StreamError{StreamID: frame.StreamID, Code: frame.ErrCode})
	}
}

// start writes a request, and returns its stream. The lock must be held.
func (c *grpcConnection) start(call *grpcCall, method string, message []byte, deadline time.Time) uint32 {
	stream := c.nextStream
	c.nextStream += 2
	c.calls[stream] = call
	c.block.Reset()
	must(c.encoder.WriteField(hpack.HeaderField{Name: ":path", Value: method}))
	for _, field := range c.metadata {
		must(c.encoder.WriteField(field))
	}
	left := strconv.FormatInt(int64(math.Max(1, float64(time.Until(deadline).Microseconds()))), 10)
	must(c.encoder.WriteField(hpack.HeaderField{Name: "grpc-timeout", Value: left + "u", Sensitive: true}))
	must(c.writer.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: c.block.Bytes(), EndHeaders: true}))
	data := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
	for ; len(data) > maxFrameBytes; data = data[maxFrameBytes:] {
		must(c.writer.WriteData(stream, false, data[:maxFrameBytes]))
	}
	must(c.writer.WriteData(stream, true, data))
	return stream
}

// call returns the reply, including its prefix of five bytes. It cancels a call that times out, as gRPC libraries do.
func (c *grpcConnection) call(method string, message []byte, timeout time.Duration) ([]byte, error) {
	deadline := time.Now().Add(timeout)
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case c.slots <- struct{}{}:
	case <-timer.C:
		return nil, errTimeout
	}
	call := &grpcCall{done: make(chan error, 1)}
	var stream uint32
	c.write(func() { stream = c.start(call, method, message, deadline) })
	select {
	case err := <-call.done:
		return call.reply, err
	case <-timer.C:
		c.write(func() {
			if c.end(stream, errTimeout) {
				must(c.writer.WriteRSTStream(stream, http2.ErrCodeCancel))
			}
		})
		return nil, errTimeout
	}
}

package main

import (
	"bytes"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
)

// A connection carries only 1,024 calls at once.
const grpcConnections = 24

// A grpcAPI names the methods of a node or of a gateway. In both, field 1 of a request is the order, and field 2 a line.
type grpcAPI struct {
	reserve, deduct string
	encodeLine      func(line) []byte
	hasDeductResult bool
}

var ledgerAPI = grpcAPI{
	reserve: "/holdfast.v1.Ledger/Reserve",
	deduct:  "/holdfast.v1.Ledger/Deduct",
	encodeLine: func(each line) []byte {
		return appendNumber(appendBytes(nil, 1, []byte(strconv.Itoa(each.Product))), 3, each.Quantity)
	},
	hasDeductResult: true,
}

var gatewayAPI = grpcAPI{
	reserve:    "/inventory.InventoryService/LockInventory",
	deduct:     "/inventory.InventoryService/ConfirmInventoryReduce",
	encodeLine: func(each line) []byte { return appendNumber(appendNumber(nil, 1, each.Product), 2, each.Quantity) },
}

func appendNumber(message []byte, field protowire.Number, value int) []byte {
	return protowire.AppendVarint(protowire.AppendTag(message, field, protowire.VarintType), uint64(value))
}

func appendBytes(message []byte, field protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(message, field, protowire.BytesType), value)
}

// grpcShop makes one gRPC call for each command, without retries, and spreads them over the targets.
type grpcShop struct {
	api         grpcAPI
	connections [grpcConnections]*grpcConnection
	calls       atomic.Int64
}

func openGRPC(api grpcAPI, token string) shop {
	s := &grpcShop{api: api}
	servers := strings.Split(*targets, ",")
	for i := range s.connections {
		s.connections[i] = dialGRPC(net.IPv4(127, 0, 0, byte(1+i%*addresses)), servers[i%len(servers)], token)
	}
	return s
}

// Field 1 of a result is 1 for the verdict OK, and for the gateway's `success`.
var success = appendNumber(nil, 1, 1)

func (s *grpcShop) call(method, order string, lines []byte, hasResult bool, timeout time.Duration) error {
	request := append(appendBytes(nil, 1, []byte(order)), lines...)
	reply, err := s.connections[s.calls.Add(1)%grpcConnections].call(method, request, timeout)
	if err == nil && hasResult && !bytes.HasPrefix(reply[5:], success) {
		return fmt.Errorf("%w: %s of %s has the result %q", errRefused, method, order, reply[5:])
	}
	return err
}

func (s *grpcShop) prepare(lines []line) reservation {
	var encoded []byte
	for _, each := range lines {
		encoded = appendBytes(encoded, 2, s.api.encodeLine(each))
	}
	return func(order string, timeout time.Duration) error {
		return s.call(s.api.reserve, order, encoded, true, timeout)
	}
}

func (s *grpcShop) deduct(order string, timeout time.Duration) error {
	return s.call(s.api.deduct, order, nil, s.api.hasDeductResult, timeout)
}

package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// gatewayShop calls a gateway's InventoryService, without retries. A connection carries only 1,024 calls at once.
//
// It needs no generated code: field 1 of each message is that of a well-known wrapper type, and the items are encoded
// here.
type gatewayShop struct {
	connections [32]*grpc.ClientConn
	calls       atomic.Int64
}

func openGateway() shop {
	s := &gatewayShop{}
	for i := range s.connections {
		connection, err := grpc.NewClient("passthrough:///"+*gateway, grpc.WithNoProxy(),
			grpc.WithTransportCredentials(insecure.NewCredentials()))
		must(err)
		connection.Connect()
		s.connections[i] = connection
	}
	return s
}

func (s *gatewayShop) call(method string, request, reply any, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	connection := s.connections[int(s.calls.Add(1))%len(s.connections)]
	return connection.Invoke(ctx, "/inventory.InventoryService/"+method, request, reply)
}

func appendNumber(message []byte, field protowire.Number, value int) []byte {
	return protowire.AppendVarint(protowire.AppendTag(message, field, protowire.VarintType), uint64(value))
}

func (s *gatewayShop) reserve(order string, lines []line, timeout time.Duration) error {
	var items []byte
	for _, each := range lines {
		item := appendNumber(appendNumber(nil, 1, each.Product), 2, each.Quantity)
		items = protowire.AppendBytes(protowire.AppendTag(items, 2, protowire.BytesType), item)
	}
	request := wrapperspb.String(order)
	request.ProtoReflect().SetUnknown(items)
	var success wrapperspb.BoolValue
	err := s.call("LockInventory", request, &success, timeout)
	if err == nil && !success.Value {
		return fmt.Errorf("%w: the gateway did not lock %s", errRefused, order)
	}
	return err
}

func (s *gatewayShop) deduct(order string, timeout time.Duration) error {
	return s.call("ConfirmInventoryReduce", wrapperspb.String(order), &emptypb.Empty{}, timeout)
}

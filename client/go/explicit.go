package holdfast

import (
	"context"
	"errors"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"holdfast/client/go/holdfastv1"
)

// In most commands, no lines means all lines, and an omitted on_hand is 0. These methods make the caller say what it means.

// SetOnHand is SetStock with the quantity as an argument, so that it cannot be forgotten. A warehouse of 0 means 1.
// `more` supplies the other fields, such as Reason or RequestId, and may be nil.
func (client *Client) SetOnHand(ctx context.Context, sku string, warehouse uint32, onHand int64, more *holdfastv1.SetStockRequest,
	options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	if more.GetSku() != "" || more.GetWarehouse() != 0 || more.GetOnHand() != 0 {
		return nil, invalid("SetOnHand", "the request sets Sku, Warehouse or OnHand; pass them only as arguments")
	}
	request := proto.Clone(orEmpty(more)).(*holdfastv1.SetStockRequest)
	request.Sku, request.Warehouse, request.OnHand = sku, warehouse, onHand
	return client.SetStock(ctx, request, options...)
}

// DeductAll sells all units that the order holds. It returns ErrInvalid if the request has lines.
func (client *Client) DeductAll(ctx context.Context, request *holdfastv1.DeductRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	return forAll(ctx, "Deduct", client.Deduct, request, options)
}

// DeductLines sells the given lines of the order. It returns ErrInvalid if the request has no lines.
func (client *Client) DeductLines(ctx context.Context, request *holdfastv1.DeductRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	return forLines(ctx, "Deduct", client.Deduct, request, options)
}

// ReleaseAll releases all units that the order holds. It returns ErrInvalid if the request has lines.
func (client *Client) ReleaseAll(ctx context.Context, request *holdfastv1.ReleaseRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	return forAll(ctx, "Release", client.Release, request, options)
}

// ReleaseLines releases the given lines of the order. It returns ErrInvalid if the request has no lines.
func (client *Client) ReleaseLines(ctx context.Context, request *holdfastv1.ReleaseRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	return forLines(ctx, "Release", client.Release, request, options)
}

// ReturnOrderAll returns all sold units of the order to stock. It returns ErrInvalid if the request has lines.
func (client *Client) ReturnOrderAll(ctx context.Context, request *holdfastv1.ReturnOrderRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	request = proto.Clone(orEmpty(request)).(*holdfastv1.ReturnOrderRequest)
	request.All = true
	return forAll(ctx, "ReturnOrder", client.ReturnOrder, request, options)
}

// ReturnOrderLines returns the given lines of the order to stock. It returns ErrInvalid if the request has no lines.
func (client *Client) ReturnOrderLines(ctx context.Context, request *holdfastv1.ReturnOrderRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	return forLines(ctx, "ReturnOrder", client.ReturnOrder, request, options)
}

// ReceiveTransferAll receives the rest of the transfer. It returns ErrInvalid if the request has lines.
func (client *Client) ReceiveTransferAll(ctx context.Context, request *holdfastv1.ReceiveTransferRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	return forAll(ctx, "ReceiveTransfer", client.ReceiveTransfer, request, options)
}

// ReceiveTransferLines receives the given lines of the transfer. It returns ErrInvalid if the request has no lines.
func (client *Client) ReceiveTransferLines(ctx context.Context, request *holdfastv1.ReceiveTransferRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	return forLines(ctx, "ReceiveTransfer", client.ReceiveTransfer, request, options)
}

// OpenCountAll opens a count of the whole warehouse. It returns ErrInvalid if the request has lines.
func (client *Client) OpenCountAll(ctx context.Context, request *holdfastv1.OpenCountRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	return forAll(ctx, "OpenCount", client.OpenCount, request, options)
}

// OpenCountLines opens a count of the given SKUs. It returns ErrInvalid if the request has no lines.
func (client *Client) OpenCountLines(ctx context.Context, request *holdfastv1.OpenCountRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	return forLines(ctx, "OpenCount", client.OpenCount, request, options)
}

// PostCountAll posts the counted lines, up to 10,000 in a call. It returns ErrInvalid if the request has lines.
func (client *Client) PostCountAll(ctx context.Context, request *holdfastv1.PostCountRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	return forAll(ctx, "PostCount", client.PostCount, request, options)
}

// PostCountLines posts the given SKUs of the count. It returns ErrInvalid if the request has no lines.
func (client *Client) PostCountLines(ctx context.Context, request *holdfastv1.PostCountRequest, options ...grpc.CallOption) (*holdfastv1.CommandResult, error) {
	return forLines(ctx, "PostCount", client.PostCount, request, options)
}

type withLines interface {
	proto.Message
	GetLines() []*holdfastv1.Line
}

type method[Q, R any] func(context.Context, Q, ...grpc.CallOption) (R, error)

func forAll[Q withLines](ctx context.Context, name string, send method[Q, *holdfastv1.CommandResult], request Q,
	options []grpc.CallOption) (*holdfastv1.CommandResult, error) {
	if len(request.GetLines()) > 0 {
		return nil, invalid(name+"All", "the request has lines; omit them, or call "+name+"Lines")
	}
	return send(ctx, request, options...)
}

func forLines[Q withLines](ctx context.Context, name string, send method[Q, *holdfastv1.CommandResult], request Q,
	options []grpc.CallOption) (*holdfastv1.CommandResult, error) {
	if len(request.GetLines()) == 0 {
		return nil, invalid(name+"Lines", "the request has no lines; to select all lines, call "+name+"All")
	}
	return send(ctx, request, options...)
}

// invalid has no Request in the error: sending it again with the plain method would make the very mistake.
func invalid(method, problem string) error {
	return &Error{Kind: ErrInvalid, Method: method, cause: errors.New(problem)}
}

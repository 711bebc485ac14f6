package holdfast

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	pb "holdfast/client/go/holdfastv1"
)

// mockConn records requests, and answers each with the next of its replies: a message or an error.
type mockConn struct {
	grpc.ClientConnInterface
	methods  []string
	requests []proto.Message
	replies  []any
}

func (m *mockConn) Invoke(_ context.Context, method string, request, reply any, _ ...grpc.CallOption) error {
	m.methods, m.requests = append(m.methods, method), append(m.requests, request.(proto.Message))
	if len(m.replies) == 0 {
		return nil
	}
	next := m.replies[0]
	m.replies = m.replies[1:]
	if err, ok := next.(error); ok {
		return err
	}
	proto.Merge(reply.(proto.Message), next.(proto.Message))
	return nil
}

func mock(t *testing.T, replies ...any) (*Client, *mockConn) {
	conn := &mockConn{replies: replies}
	client := &Client{LedgerClient: pb.NewLedgerClient(conn)}
	t.Cleanup(client.Close)
	return client, conn
}

func TestCheckFindsEveryRefusal(t *testing.T) {
	ok, short := &pb.CommandResult{Verdict: pb.Verdict_OK}, &pb.CommandResult{Verdict: pb.Verdict_INSUFFICIENT_STOCK, Message: "too few"}
	collateral := &pb.CommandResult{Verdict: pb.Verdict_BATCH_REFUSED}
	unknown := &pb.GetStockResponse{Verdict: pb.Verdict_SKU_NOT_FOUND}
	missing := []*pb.FailedLine{{Sku: "A", Requested: 2, Reason: pb.Verdict_SKU_NOT_FOUND}}
	for _, each := range []struct {
		reply   proto.Message
		refusal string
	}{
		{ok, ""},
		{short, "INSUFFICIENT_STOCK: too few"},
		{unknown, "SKU_NOT_FOUND"},
		{&pb.CommandResult{Verdict: 999}, "999"},
		{(*pb.ListStockResponse)(nil), "VERDICT_UNSPECIFIED: there is no reply"},
		{&pb.ListStockResponse{}, ""},
		{&pb.ExecuteResponse{Results: []*pb.CommandResult{ok, ok}}, ""},
		{&pb.ExecuteResponse{Results: []*pb.CommandResult{collateral, short, collateral}}, "INSUFFICIENT_STOCK: too few"},
		{&pb.BatchGetStockResponse{Stocks: []*pb.GetStockResponse{{Verdict: pb.Verdict_OK}, unknown}}, "SKU_NOT_FOUND"},
		{&pb.SumStockResponse{Sums: []*pb.StockSum{{Verdict: pb.Verdict_SKU_NOT_FOUND}}}, "SKU_NOT_FOUND"},
		{&pb.ListPastStockResponse{Stocks: []*pb.PastStock{{Verdict: pb.Verdict_SKU_NOT_FOUND}}}, "SKU_NOT_FOUND"},
		{&pb.CheckStockResponse{Available: true}, ""},
		{&pb.CheckStockResponse{FailedLines: missing}, "SKU_NOT_FOUND: A: 2 requested, 0 available"},
	} {
		reply, err := Check(each.reply, nil)
		if reply != each.reply || OK(reply) != (each.refusal == "") || (err == nil) != OK(reply) || (err != nil && err.Error() != each.refusal) {
			t.Errorf("%v: %v, expected %q", each.reply, err, each.refusal)
		}
		if verdict := VerdictOf(err); (err == nil) != (verdict == pb.Verdict_OK) || (err != nil && !strings.HasPrefix(each.refusal, verdict.String())) {
			t.Errorf("%v: %v", each.reply, verdict)
		}
	}
	if _, err := Check(ok, ErrDenied); err != ErrDenied || VerdictOf(err) != pb.Verdict_VERDICT_UNSPECIFIED {
		t.Errorf("%v", err)
	}
}

func TestExplicitFormsRejectTheOtherMeaning(t *testing.T) {
	for _, name := range []string{"Deduct", "Release", "ReturnOrder", "ReceiveTransfer", "OpenCount", "PostCount"} {
		for _, form := range []string{"All", "Lines"} {
			for _, lines := range [][]*pb.Line{nil, {{Sku: "A"}}} {
				client, conn := mock(t)
				method := reflect.ValueOf(client).MethodByName(name + form)
				request := reflect.New(method.Type().In(1).Elem())
				request.Elem().FieldByName("Lines").Set(reflect.ValueOf(lines))
				err, _ := method.Call([]reflect.Value{reflect.ValueOf(background), request})[1].Interface().(error)
				if (form == "All") == (lines == nil) {
					if err != nil || fmt.Sprint(conn.methods) != "[/holdfast.v1.Ledger/"+name+"]" {
						t.Errorf("%s%s(%v): %v, %v", name, form, lines, err, conn.methods)
					}
				} else if !errors.Is(err, ErrInvalid) || len(conn.methods) > 0 {
					t.Errorf("%s%s(%v): %v, %v", name, form, lines, err, conn.methods)
				}
			}
		}
	}
}

func TestReturnOrderAllSaysAll(t *testing.T) {
	client, conn := mock(t)
	request := &pb.ReturnOrderRequest{OrderId: "o"}
	if _, err := client.ReturnOrderAll(background, request); err != nil || request.All {
		t.Errorf("%v, %v", err, request)
	}
	if len(conn.requests) != 1 || !proto.Equal(conn.requests[0], &pb.ReturnOrderRequest{OrderId: "o", All: true}) {
		t.Errorf("%v", conn.requests)
	}
}

func TestSetOnHand(t *testing.T) {
	client, conn := mock(t)
	more := &pb.SetStockRequest{Reason: "COUNT"}
	if _, err := client.SetOnHand(background, "A", 2, 7, more); err != nil || more.Sku != "" {
		t.Errorf("%v, %v", err, more)
	}
	_, err := client.SetOnHand(background, "A", 2, 0, &pb.SetStockRequest{OnHand: 7})
	failed(t, err, ErrInvalid)
	if len(conn.requests) != 1 || !proto.Equal(conn.requests[0], &pb.SetStockRequest{Sku: "A", Warehouse: 2, OnHand: 7, Reason: "COUNT"}) {
		t.Errorf("%v", conn.requests)
	}
}

func TestAnIteratorFollowsPagesLazily(t *testing.T) {
	client, conn := mock(t,
		&pb.ListStockResponse{Stocks: []*pb.Stock{{Sku: "A"}, {Sku: "B"}}, NextPageToken: "1"},
		&pb.ListStockResponse{NextPageToken: "2"},
		&pb.ListStockResponse{Stocks: []*pb.Stock{{Sku: "C"}}})
	request := &pb.ListStockRequest{PageSize: 2}
	stocks := client.ListStockIter(background, request)
	var seen string
	for stocks.Next() {
		seen += fmt.Sprint(stocks.Item().Sku, len(conn.requests))
	}
	if seen != "A1B1C3" || stocks.Err() != nil || stocks.Next() || request.PageToken != "" {
		t.Errorf("%q, %v, %v", seen, stocks.Err(), request)
	}
	for i, token := range []string{"", "1", "2"} {
		if !proto.Equal(conn.requests[i], &pb.ListStockRequest{PageSize: 2, PageToken: token}) {
			t.Errorf("%v", conn.requests)
		}
	}
}

func TestAnIteratorReportsRefusalsAndErrors(t *testing.T) {
	first := &pb.ListHistoryResponse{Verdict: pb.Verdict_OK, Rows: []*pb.HistoryRow{{Sku: "A"}}, NextPageToken: "1"}
	for second, wanted := range map[any]string{&pb.ListHistoryResponse{Verdict: pb.Verdict_ORDER_NOT_FOUND}: "ORDER_NOT_FOUND", ErrDenied: "denied"} {
		client, _ := mock(t, first, second)
		var seen string
		for row, err := range client.ListHistoryIter(background, nil).All() {
			seen += fmt.Sprintf("%s %v;", row.GetSku(), err)
		}
		if seen != "A <nil>; "+wanted+";" {
			t.Errorf("%q", seen)
		}
	}
}

func TestEveryPagedMethodHasAnIterator(t *testing.T) {
	methods := pb.File_holdfast_v1_ledger_proto.Services().ByName("Ledger").Methods()
	for i := 0; i < methods.Len(); i++ {
		name := string(methods.Get(i).Name()) + "Iter"
		if _, has := reflect.TypeFor[*Client]().MethodByName(name); !has && methods.Get(i).Input().Fields().ByName("page_token") != nil {
			t.Errorf("add %s to pages.go", name)
		}
	}
}

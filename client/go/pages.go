package holdfast

import (
	"context"
	"iter"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"holdfast/client/go/holdfastv1"
)

// An Iterator yields the items of a list, and fetches each page when it is needed. It is not safe for concurrent use.
//
//	stocks := client.ListStockIter(ctx, request)
//	for stocks.Next() {
//		fmt.Println(stocks.Item().Sku)
//	}
//	err := stocks.Err()
type Iterator[T any] struct {
	fetch  func() (items []T, isLast bool, err error)
	page   []T
	item   T
	isLast bool
	err    error
}

// Next advances to the next item. It returns false at the end of the list, and after an error.
func (it *Iterator[T]) Next() bool {
	for len(it.page) == 0 { // any page may be empty
		if it.isLast || it.err != nil {
			return false
		}
		it.page, it.isLast, it.err = it.fetch()
	}
	it.item, it.page = it.page[0], it.page[1:]
	return true
}

// Item returns the item that Next advanced to.
func (it *Iterator[T]) Item() T { return it.item }

// Err returns the error that ended the iteration, if any. A refusal, such as SKU_NOT_FOUND, is a *VerdictError.
func (it *Iterator[T]) Err() error { return it.err }

// All returns the remaining items as a sequence. An error is its last element.
//
//	for stock, err := range client.ListStockIter(ctx, request).All() { … }
func (it *Iterator[T]) All() iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for it.Next() {
			if !yield(it.item, nil) {
				return
			}
		}
		if it.err != nil {
			var none T
			yield(none, it.err)
		}
	}
}

type page interface {
	proto.Message
	GetNextPageToken() string
}

func iterate[Q proto.Message, R page, T any](ctx context.Context, list method[Q, R], first Q, items func(R) []T,
	options []grpc.CallOption) *Iterator[T] {
	request := proto.Clone(orEmpty(first))
	return &Iterator[T]{fetch: func() ([]T, bool, error) {
		reply, err := list(ctx, request.(Q), options...)
		if _, ok := any(reply).(withVerdict); ok {
			_, err = Check(reply, err)
		}
		if err != nil {
			return nil, false, err
		}
		request = proto.Clone(request)
		next := request.ProtoReflect()
		next.Set(next.Descriptor().Fields().ByName("page_token"), protoreflect.ValueOfString(reply.GetNextPageToken()))
		return items(reply), reply.GetNextPageToken() == "", nil
	}}
}

// ListStockIter iterates over the stocks on all pages of ListStock.
func (client *Client) ListStockIter(ctx context.Context, request *holdfastv1.ListStockRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.Stock] {
	return iterate(ctx, client.ListStock, request, (*holdfastv1.ListStockResponse).GetStocks, options)
}

// ListWaitingAdjustmentsIter iterates over the adjustments on all pages of ListWaitingAdjustments.
func (client *Client) ListWaitingAdjustmentsIter(ctx context.Context, request *holdfastv1.ListWaitingAdjustmentsRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.WaitingAdjustment] {
	return iterate(ctx, client.ListWaitingAdjustments, request, (*holdfastv1.ListWaitingAdjustmentsResponse).GetAdjustments, options)
}

// SearchItemsIter iterates over the items on all pages of SearchItems.
func (client *Client) SearchItemsIter(ctx context.Context, request *holdfastv1.SearchItemsRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.Item] {
	return iterate(ctx, client.SearchItems, request, (*holdfastv1.SearchItemsResponse).GetItems, options)
}

// SearchSkusIter iterates over the SKUs on all pages of SearchSkus.
func (client *Client) SearchSkusIter(ctx context.Context, request *holdfastv1.SearchSkusRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.StockKey] {
	return iterate(ctx, client.SearchSkus, request, (*holdfastv1.SearchSkusResponse).GetKeys, options)
}

// ListWarehousesIter iterates over the warehouses on all pages of ListWarehouses.
func (client *Client) ListWarehousesIter(ctx context.Context, request *holdfastv1.ListWarehousesRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.Warehouse] {
	return iterate(ctx, client.ListWarehouses, request, (*holdfastv1.ListWarehousesResponse).GetWarehouses, options)
}

// ListQuotasIter iterates over the quotas on all pages of ListQuotas.
func (client *Client) ListQuotasIter(ctx context.Context, request *holdfastv1.ListQuotasRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.Quota] {
	return iterate(ctx, client.ListQuotas, request, (*holdfastv1.ListQuotasResponse).GetQuotas, options)
}

// ListLotsIter iterates over the lots on all pages of ListLots.
func (client *Client) ListLotsIter(ctx context.Context, request *holdfastv1.ListLotsRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.Lot] {
	return iterate(ctx, client.ListLots, request, (*holdfastv1.ListLotsResponse).GetLots, options)
}

// ListLotStockIter iterates over the rows on all pages of ListLotStock.
func (client *Client) ListLotStockIter(ctx context.Context, request *holdfastv1.ListLotStockRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.LotStock] {
	return iterate(ctx, client.ListLotStock, request, (*holdfastv1.ListLotStockResponse).GetRows, options)
}

// ListUnverifiedStockIter iterates over the stock levels on all pages of ListUnverifiedStock.
func (client *Client) ListUnverifiedStockIter(ctx context.Context, request *holdfastv1.ListUnverifiedStockRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.UnverifiedStock] {
	return iterate(ctx, client.ListUnverifiedStock, request, (*holdfastv1.ListUnverifiedStockResponse).GetRows, options)
}

// TraceLotIter iterates over the changes on all pages of TraceLot.
func (client *Client) TraceLotIter(ctx context.Context, request *holdfastv1.TraceLotRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.HistoryRow] {
	return iterate(ctx, client.TraceLot, request, (*holdfastv1.TraceLotResponse).GetRows, options)
}

// ListPoolsIter iterates over the pools on all pages of ListPools.
func (client *Client) ListPoolsIter(ctx context.Context, request *holdfastv1.ListPoolsRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.Pool] {
	return iterate(ctx, client.ListPools, request, (*holdfastv1.ListPoolsResponse).GetPools, options)
}

// ListTransfersIter iterates over the transfers on all pages of ListTransfers.
func (client *Client) ListTransfersIter(ctx context.Context, request *holdfastv1.ListTransfersRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.TransferOnItsWay] {
	return iterate(ctx, client.ListTransfers, request, (*holdfastv1.ListTransfersResponse).GetTransfers, options)
}

// ListCountsIter iterates over the counts on all pages of ListCounts.
func (client *Client) ListCountsIter(ctx context.Context, request *holdfastv1.ListCountsRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.Count] {
	return iterate(ctx, client.ListCounts, request, (*holdfastv1.ListCountsResponse).GetCounts, options)
}

// ListCountLinesIter iterates over the lines on all pages of ListCountLines.
func (client *Client) ListCountLinesIter(ctx context.Context, request *holdfastv1.ListCountLinesRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.CountedLine] {
	return iterate(ctx, client.ListCountLines, request, (*holdfastv1.ListCountLinesResponse).GetLines, options)
}

// ListUsersIter iterates over the users on all pages of ListUsers.
func (client *Client) ListUsersIter(ctx context.Context, request *holdfastv1.ListUsersRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.User] {
	return iterate(ctx, client.ListUsers, request, (*holdfastv1.ListUsersResponse).GetUsers, options)
}

// ListOrdersIter iterates over the orders on all pages of ListOrders.
func (client *Client) ListOrdersIter(ctx context.Context, request *holdfastv1.ListOrdersRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.Order] {
	return iterate(ctx, client.ListOrders, request, (*holdfastv1.ListOrdersResponse).GetOrders, options)
}

// ListHistoryIter iterates over the rows on all pages of ListHistory.
func (client *Client) ListHistoryIter(ctx context.Context, request *holdfastv1.ListHistoryRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.HistoryRow] {
	return iterate(ctx, client.ListHistory, request, (*holdfastv1.ListHistoryResponse).GetRows, options)
}

// SumHistoryIter iterates over the stocks on all pages of SumHistory.
func (client *Client) SumHistoryIter(ctx context.Context, request *holdfastv1.SumHistoryRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.StockMovements] {
	return iterate(ctx, client.SumHistory, request, (*holdfastv1.SumHistoryResponse).GetStocks, options)
}

// ListPastStockIter iterates over the stocks on all pages of ListPastStock.
func (client *Client) ListPastStockIter(ctx context.Context, request *holdfastv1.ListPastStockRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.PastStock] {
	return iterate(ctx, client.ListPastStock, request, (*holdfastv1.ListPastStockResponse).GetStocks, options)
}

// GetReportIter iterates over the rows on all pages of GetReport.
func (client *Client) GetReportIter(ctx context.Context, request *holdfastv1.GetReportRequest, options ...grpc.CallOption) *Iterator[*holdfastv1.ReportRow] {
	return iterate(ctx, client.GetReport, request, (*holdfastv1.GetReportResponse).GetRows, options)
}

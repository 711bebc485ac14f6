// A small order service that handles carts, payments, cancellations and refunds with Holdfast.
//
//	go run . 127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072 orders.journal <<END
//	cart order-1 TEAPOT=2 MUG=1
//	pay order-1
//	refund order-1
//	cart order-2 TEAPOT=1
//	cancel order-2
//	END
//
// Each step is written to a journal, with its request id, before it is sent. After a crash, restart the program with
// the same journal: it retries unfinished steps with the same ids, so nothing is executed twice.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	holdfast "holdfast/client/go"
	"holdfast/client/go/holdfastv1"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatalf("usage: %s HOST:PORT,HOST:PORT,... JOURNAL", os.Args[0])
	}
	client, err := holdfast.Open(os.Args[1], holdfast.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	journal, left, err := openJournal(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	shop := &shop{client: client, journal: journal}
	for _, step := range left {
		shop.finish(step)
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		if words := strings.Fields(lines.Text()); len(words) > 0 {
			shop.begin(words)
		}
	}
	if err := lines.Err(); err != nil {
		log.Fatal(err)
	}
}

type shop struct {
	client  *holdfast.Client
	journal *journal
}

// begin turns an input line into a step. Once it is in the journal, it will be executed exactly once.
func (shop *shop) begin(words []string) {
	if _, err := parse(words); err != nil {
		log.Print(err)
		return
	}
	step := step{ID: holdfast.NewRequestID(), At: time.Now(), Words: words}
	if err := shop.journal.write(step); err != nil {
		log.Fatal(err) // never send a step that is not in the journal
	}
	shop.finish(step)
}

func (shop *shop) finish(step step) {
	answer, err := shop.ask(step)
	if err != nil {
		log.Fatalf("%s: %v", strings.Join(step.Words, " "), err) // unexpected: the step stays in the journal
	}
	fmt.Printf("%s: %s\n", strings.Join(step.Words[:2], " "), answer)
	step.IsDone = true
	if err := shop.journal.write(step); err != nil {
		log.Fatal(err)
	}
}

// ask retries the same request until the ledger returns a verdict.
func (shop *shop) ask(step step) (string, error) {
	for {
		answer, err := shop.call(context.Background(), step)
		if errors.Is(err, holdfast.ErrInvalid) { // retrying cannot help, and would block later steps
			return "INVALID, " + err.Error(), nil
		}
		if !errors.Is(err, holdfast.ErrNotExecuted) && !errors.Is(err, holdfast.ErrOutcomeUnknown) {
			return answer, err
		}
		log.Printf("%v; retrying", err)
	}
}

func (shop *shop) call(ctx context.Context, step step) (string, error) {
	order, err := parse(step.Words)
	if err != nil {
		return "", err
	}
	at := timestamppb.New(step.At)
	var result *holdfastv1.CommandResult
	switch step.Words[0] {
	case "cart":
		// Advisory only: the Reserve decides.
		check, err := shop.client.CheckStock(ctx, &holdfastv1.CheckStockRequest{Lines: order.lines})
		if err != nil {
			return "", err
		}
		if !check.Available {
			log.Printf("%s: stock may be insufficient", order.id)
		}
		result, err = shop.client.Reserve(ctx, &holdfastv1.ReserveRequest{
			OrderId: order.id, Lines: order.lines, Ttl: durationpb.New(15 * time.Minute), RequestId: step.ID, RequestedAt: at,
		})
		return tell(result, err)
	case "pay":
		result, err = shop.client.Deduct(ctx, &holdfastv1.DeductRequest{OrderId: order.id, RequestId: step.ID, RequestedAt: at})
	case "cancel":
		result, err = shop.client.Release(ctx, &holdfastv1.ReleaseRequest{OrderId: order.id, RequestId: step.ID, RequestedAt: at})
	case "refund":
		result, err = shop.client.ReturnOrder(ctx, &holdfastv1.ReturnOrderRequest{OrderId: order.id, RequestId: step.ID, RequestedAt: at})
	}
	return tell(result, err)
}

// A refusal is a normal result: report its reason.
func tell(result *holdfastv1.CommandResult, err error) (string, error) {
	if err != nil {
		return "", err
	}
	answer := result.Verdict.String()
	for _, line := range result.FailedLines {
		answer += fmt.Sprintf(", %s: %d wanted, %d available", line.Sku, line.Requested, line.Available)
	}
	return answer, nil
}

type order struct {
	id    string
	lines []*holdfastv1.Line
}

// parse accepts "cart ORDER SKU=QUANTITY..." or "pay|cancel|refund ORDER".
func parse(words []string) (order, error) {
	text := strings.Join(words, " ")
	if len(words) < 2 {
		return order{}, fmt.Errorf("%s: missing order id", text)
	}
	parsed := order{id: words[1]}
	switch words[0] {
	case "cart":
		for _, word := range words[2:] {
			sku, number, _ := strings.Cut(word, "=")
			quantity, err := strconv.ParseInt(number, 10, 64)
			if err != nil || quantity < 1 {
				return order{}, fmt.Errorf("%s: %s is not SKU=QUANTITY", text, word)
			}
			parsed.lines = append(parsed.lines, &holdfastv1.Line{Sku: sku, Quantity: quantity})
		}
		if len(parsed.lines) == 0 {
			return order{}, fmt.Errorf("%s: the cart is empty", text)
		}
		return parsed, nil
	case "pay", "cancel", "refund":
		if len(words) == 2 {
			return parsed, nil
		}
	}
	return order{}, fmt.Errorf("%s: expected cart, pay, cancel or refund, followed by an order id", text)
}

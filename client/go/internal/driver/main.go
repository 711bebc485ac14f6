// The driver of the Go package, for the cases that every client passes: tests/clients/driver.py has the lines that it reads and writes.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"log"
	"os"
	"reflect"
	"sync"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	holdfast "holdfast/client/go"
	"holdfast/client/go/holdfastv1"
)

type line struct {
	ID   int
	Open *struct {
		Endpoints, Token string
		TokenFile        string
		LeaderHints      *bool
		TLS              *struct{ CAFile string }
	}
	Call string
	// Of a call.
	Request   json.RawMessage
	TimeoutMs int
	Watch     json.RawMessage
	Events    int
	Cancel    int
	Close     bool
}

type outcome struct {
	ID                  int               `json:"id"`
	Outcome             string            `json:"outcome"`
	Lacks               []string          `json:"lacks,omitempty"`
	Result              json.RawMessage   `json:"result,omitempty"`
	RequestID           string            `json:"requestId,omitempty"`
	Request             json.RawMessage   `json:"request,omitempty"`
	Events              []json.RawMessage `json:"events,omitempty"`
	Message             string            `json:"message,omitempty"`
	MayHaveBeenExecuted bool              `json:"mayHaveBeenExecuted"`
}

var names = map[holdfast.Kind]string{
	holdfast.ErrNotExecuted:    "notExecuted",
	holdfast.ErrOutcomeUnknown: "unknown",
	holdfast.ErrInvalid:        "invalid",
	holdfast.ErrDenied:         "denied",
	holdfast.ErrUnsupported:    "unsupported",
	holdfast.ErrRefused:        "refused",
	holdfast.ErrClosed:         "closed",
	holdfast.ErrCancelled:      "cancelled",
	holdfast.ErrOutOfRange:     "outOfRange",
}

type driver struct {
	client   *holdfast.Client
	underWay sync.WaitGroup

	lock    sync.Mutex
	cancels map[int]context.CancelFunc
	out     *json.Encoder
}

func main() {
	d := &driver{cancels: map[int]context.CancelFunc{}, out: json.NewEncoder(os.Stdout)}
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 64<<20)
	for lines.Scan() {
		var asked line
		if err := json.Unmarshal(lines.Bytes(), &asked); err != nil {
			log.Fatalf("%s: %v", lines.Text(), err)
		}
		d.do(asked)
	}
	if err := lines.Err(); err != nil {
		log.Fatal(err)
	}
}

func (d *driver) say(said outcome) {
	d.lock.Lock()
	defer d.lock.Unlock()
	if err := d.out.Encode(said); err != nil {
		log.Fatal(err)
	}
}

func (d *driver) do(asked line) {
	switch {
	case asked.Open != nil:
		d.open(asked)
	case asked.Call != "":
		d.begin(asked, d.call)
	case asked.Watch != nil:
		d.begin(asked, d.watch)
	case asked.Cancel != 0:
		d.lock.Lock()
		cancel := d.cancels[asked.Cancel]
		d.lock.Unlock()
		if cancel != nil { // else it has ended
			cancel()
		}
		d.say(outcome{ID: asked.ID, Outcome: "ok"})
	case asked.Close:
		d.client.Close()
		d.underWay.Wait()
		d.say(outcome{ID: asked.ID, Outcome: "ok"})
	default:
		log.Fatalf("request %d asks for nothing that there is", asked.ID)
	}
}

func (d *driver) open(asked line) {
	options := holdfast.Options{DisableLeaderHints: asked.Open.LeaderHints != nil && !*asked.Open.LeaderHints}
	if asked.Open.Token != "" {
		options.Token = holdfast.Token(asked.Open.Token)
	}
	if asked.Open.TokenFile != "" {
		options.Token = holdfast.TokenFile(asked.Open.TokenFile)
	}
	if asked.Open.TLS != nil {
		security, err := holdfast.TLSFiles(asked.Open.TLS.CAFile, "", "")
		if err != nil {
			log.Fatal(err)
		}
		options.TLS = security
	}
	client, err := holdfast.Open(asked.Open.Endpoints, options)
	if err != nil {
		d.say(outcome{ID: asked.ID, Outcome: "invalid", Message: err.Error()})
		return
	}
	d.client = client
	d.say(outcome{ID: asked.ID, Outcome: "ok", Lacks: []string{"absence"}}) // a number that is not there is 0 in Go
}

func (d *driver) begin(asked line, work func(context.Context, line) outcome) {
	ctx, cancel := context.WithCancel(context.Background())
	if asked.TimeoutMs != 0 {
		ctx, cancel = context.WithTimeout(context.Background(), time.Duration(asked.TimeoutMs)*time.Millisecond)
	}
	d.lock.Lock()
	d.cancels[asked.ID] = cancel
	d.lock.Unlock()
	d.underWay.Go(func() {
		said := work(ctx, asked)
		cancel()
		d.lock.Lock()
		delete(d.cancels, asked.ID)
		d.lock.Unlock()
		said.ID = asked.ID
		d.say(said)
	})
}

func failure(err error) outcome {
	failed, ok := errors.AsType[*holdfast.Error](err)
	if !ok {
		log.Fatalf("%T is none of the package's errors: %v", err, err)
	}
	said := outcome{Outcome: names[failed.Kind], Message: failed.Error(), MayHaveBeenExecuted: failed.MayHaveBeenExecuted}
	if failed.Request != nil {
		said.Request = toJSON(failed.Request)
	}
	return said
}

func toJSON(message proto.Message) json.RawMessage {
	text, err := protojson.Marshal(message)
	if err != nil {
		log.Fatal(err)
	}
	return text
}

func fromJSON(text json.RawMessage, message proto.Message) {
	if err := protojson.Unmarshal(text, message); err != nil {
		log.Fatalf("%s: %v", text, err)
	}
}

func newMessage(kind protoreflect.MessageDescriptor) proto.Message {
	found, err := protoregistry.GlobalTypes.FindMessageByName(kind.FullName())
	if err != nil {
		log.Fatal(err)
	}
	return found.New().Interface()
}

// call finds the client's method by its name, as a program has it in its text.
func (d *driver) call(ctx context.Context, asked line) outcome {
	method := holdfastv1.File_holdfast_v1_ledger_proto.Services().ByName("Ledger").Methods().ByName(protoreflect.Name(asked.Call))
	if method == nil {
		log.Fatalf("the ledger has no method %s", asked.Call)
	}
	request := newMessage(method.Input())
	fromJSON(asked.Request, request)
	var id string
	values := []reflect.Value{reflect.ValueOf(ctx), reflect.ValueOf(request), reflect.ValueOf(holdfast.SentAs(&id))}
	returned := reflect.ValueOf(d.client).MethodByName(asked.Call).Call(values)
	if err, failed := returned[1].Interface().(error); failed {
		return failure(err)
	}
	return outcome{Outcome: "answer", Result: toJSON(returned[0].Interface().(proto.Message)), RequestID: id}
}

func (d *driver) watch(ctx context.Context, asked line) outcome {
	request := &holdfastv1.WatchRequest{}
	fromJSON(asked.Watch, request)
	stream, err := d.client.Watch(ctx, request)
	if err != nil {
		return failure(err)
	}
	said := outcome{Outcome: "answer"}
	for len(said.Events) < asked.Events {
		event, err := stream.Recv()
		switch {
		case errors.Is(err, holdfast.ErrNotExecuted): // it goes on when a node is there
		case err != nil:
			return failure(err)
		case event.Change != nil || event.WarehouseChange != nil:
			said.Events = append(said.Events, toJSON(event))
		}
	}
	return said
}

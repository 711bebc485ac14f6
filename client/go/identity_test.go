package holdfast

import (
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"holdfast/client/go/holdfastv1"
)

func TestEveryMethodIsACommandOrARead(t *testing.T) {
	methods := holdfastv1.File_holdfast_v1_ledger_proto.Services().ByName("Ledger").Methods()
	for i := 0; i < methods.Len(); i++ {
		method := methods.Get(i)
		options := method.Options().(*descriptorpb.MethodOptions)
		isRead := options.GetIdempotencyLevel() == descriptorpb.MethodOptions_NO_SIDE_EFFECTS
		kind, err := protoregistry.GlobalTypes.FindMessageByName(method.Input().FullName())
		if err != nil {
			t.Fatal(err)
		}
		request := kind.New().Interface()
		if isCommand(request) == isRead {
			t.Errorf("%s: a command is what has the field resent, and a read has no side effects", method.Name())
		}
		if isRead {
			continue
		}
		sent := identified(request).ProtoReflect()
		for name, number := range map[protoreflect.Name]protoreflect.FieldNumber{
			"request_id": fieldRequestID, "requested_at": fieldRequestedAt, "resent": fieldResent,
		} {
			if method.Input().Fields().ByName(name).Number() != number {
				t.Errorf("%s: %s must be field %d", method.Name(), name, number)
			}
		}
		for _, name := range []protoreflect.Name{"request_id", "requested_at"} {
			if _, isExecute := request.(*holdfastv1.ExecuteRequest); !isExecute && !sent.Has(sent.Descriptor().Fields().ByName(name)) {
				t.Errorf("%s is sent without %s", method.Name(), name)
			}
		}
	}
}

func TestACommandGetsAnIdentity(t *testing.T) {
	given := &holdfastv1.ReserveRequest{OrderId: "order"}
	first := identified(given).(*holdfastv1.ReserveRequest)
	second := identified(given).(*holdfastv1.ReserveRequest)
	if first.RequestId == "" || first.RequestId == second.RequestId || first.RequestedAt == nil || first.Resent {
		t.Errorf("%v, then %v", first, second)
	}
	if given.RequestId != "" || given.RequestedAt != nil {
		t.Errorf("the program's own request was changed: another call with it would be the same request")
	}
	sayResent(first)
	if !first.Resent {
		t.Error("it does not say that it is sent again")
	}
}

func TestAnIdentityThatIsGivenStays(t *testing.T) {
	given := &holdfastv1.DeductRequest{OrderId: "order", RequestId: "mine", RequestedAt: &timestamppb.Timestamp{Seconds: 17}}
	sent := identified(given).(*holdfastv1.DeductRequest)
	if sent.RequestId != "mine" || sent.RequestedAt.Seconds != 17 || !sent.Resent {
		t.Errorf("%v: an earlier process may have sent it", sent)
	}
}

func TestExecute(t *testing.T) {
	commands := []*holdfastv1.Command{
		{Command: &holdfastv1.Command_Reserve{Reserve: &holdfastv1.ReserveRequest{OrderId: "a"}}},
		{Command: &holdfastv1.Command_Deduct{Deduct: &holdfastv1.DeductRequest{OrderId: "b", RequestId: "mine"}}},
		{},
	}
	alone := identified(&holdfastv1.ExecuteRequest{Commands: commands}).(*holdfastv1.ExecuteRequest)
	reserve, deduct := alone.Commands[0].GetReserve(), alone.Commands[1].GetDeduct()
	if alone.RequestId != "" || alone.Resent || reserve.RequestId == "" || reserve.Resent || deduct.RequestId != "mine" || !deduct.Resent {
		t.Errorf("each for itself: %v", alone)
	}
	together := identified(&holdfastv1.ExecuteRequest{Commands: commands[:1], Atomic: true}).(*holdfastv1.ExecuteRequest)
	if together.RequestId == "" || together.RequestedAt == nil || together.Commands[0].GetReserve().RequestId != "" {
		t.Errorf("all or none: %v", together)
	}
}

func TestTheIDIsTold(t *testing.T) {
	id := "old"
	for _, each := range []struct {
		request proto.Message
		wanted  string
	}{{&holdfastv1.ReserveRequest{RequestId: "mine"}, "mine"}, {&holdfastv1.GetStockRequest{}, ""}} {
		(&call{request: each.request}).tellID([]grpc.CallOption{SentAs(&id)})
		if id != each.wanted {
			t.Errorf("%q, not %q", id, each.wanted)
		}
	}
}

package holdfast

import (
	"crypto/rand"
	"encoding/hex"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"holdfast/client/go/holdfastv1"
)

// What tells the attempts at one command from another command: request_id and requested_at, the same in all of them, and `resent` in those
// that may not be the first. ledger.proto has the rules.

const (
	fieldRequestID   = "request_id"
	fieldRequestedAt = "requested_at"
	fieldResent      = "resent"
)

// NewRequestID generates a request id. To retry a command after a restart, store the id before the first call.
func NewRequestID() string {
	var random [16]byte
	if _, err := rand.Read(random[:]); err != nil {
		panic("cannot read random bytes: " + err.Error())
	}
	return hex.EncodeToString(random[:])
}

// SentAs is a call option that returns the request id with which a command was sent. The id is empty after a non-atomic
// Execute, whose commands have their own ids.
func SentAs(id *string) grpc.CallOption { return sentAs{id: id} }

type sentAs struct {
	grpc.EmptyCallOption
	id *string
}

func tellID(request proto.Message, options []grpc.CallOption) {
	for _, each := range options {
		if wanted, ok := each.(sentAs); ok {
			*wanted.id = ""
			if message, ok := request.(interface{ GetRequestId() string }); ok {
				*wanted.id = message.GetRequestId()
			}
		}
	}
}

// Only commands can say that they are sent again: reads need not.
func isCommand(request proto.Message) bool {
	return request.ProtoReflect().Descriptor().Fields().ByName(fieldResent) != nil
}

// identified returns a copy of the command that has an identity.
func identified(command proto.Message) proto.Message {
	command = proto.Clone(command)
	if execute, ok := command.(*holdfastv1.ExecuteRequest); ok && !execute.Atomic {
		for _, each := range execute.Commands {
			each.ProtoReflect().Range(func(_ protoreflect.FieldDescriptor, value protoreflect.Value) bool {
				identify(value.Message())
				return true
			})
		}
		return command
	}
	identify(command.ProtoReflect())
	return command
}

func identify(command protoreflect.Message) {
	fields := command.Descriptor().Fields()
	if id := fields.ByName(fieldRequestID); command.Has(id) {
		// Whoever has given it may have sent it before, and may have died since.
		command.Set(fields.ByName(fieldResent), protoreflect.ValueOfBool(true))
	} else {
		command.Set(id, protoreflect.ValueOfString(NewRequestID()))
	}
	if at := fields.ByName(fieldRequestedAt); !command.Has(at) {
		command.Set(at, protoreflect.ValueOfMessage(timestamppb.Now().ProtoReflect()))
	}
}

func sayResent(command proto.Message) {
	message := command.ProtoReflect()
	message.Set(message.Descriptor().Fields().ByName(fieldResent), protoreflect.ValueOfBool(true))
}

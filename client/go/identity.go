package holdfast

import (
	"crypto/rand"
	"encoding/hex"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	"holdfast/client/go/holdfastv1"
)

// This file makes commands idempotent. A command's identity is its request_id and requested_at, which stay the same in
// every attempt. An attempt that may be a duplicate also sets `resent`. The rules are in ledger.proto.

// The fields have the same numbers in every command.
const (
	fieldRequestID   = 11
	fieldRequestedAt = 12
	fieldResent      = 17

	maxIdentityBytes = 56 // the most that appendIdentity adds
)

type command interface {
	proto.Message
	GetRequestId() string
	GetRequestedAt() *timestamppb.Timestamp
	GetResent() bool
}

// NewRequestID generates a request id. To retry a command after a restart, store the id before the first call.
func NewRequestID() string {
	id := newRequestID()
	return string(id[:])
}

func newRequestID() (id [32]byte) {
	var random [16]byte
	rand.Read(random[:]) // never returns an error
	hex.Encode(id[:], random[:])
	return id
}

// SentAs is a call option that returns the request id with which a command was sent. The id is empty after a non-atomic
// Execute, whose commands have their own ids.
func SentAs(id *string) grpc.CallOption { return sentAs{id: id} }

type sentAs struct {
	grpc.EmptyCallOption
	id *string
}

func (call *call) tellID(options []grpc.CallOption) {
	for _, each := range options {
		if wanted, ok := each.(sentAs); ok {
			*wanted.id = ""
			if message, ok := call.sent().(interface{ GetRequestId() string }); ok {
				*wanted.id = message.GetRequestId()
			}
		}
	}
}

// isCommand reports whether the request changes the ledger. Only commands have an identity.
func isCommand(request proto.Message) bool {
	_, ok := request.(command)
	return ok
}

// identified returns a copy of the command that has an identity.
func identified(command proto.Message) proto.Message {
	command = proto.Clone(command)
	if execute, ok := command.(*holdfastv1.ExecuteRequest); ok && !execute.Atomic {
		for _, each := range execute.Commands {
			each.ProtoReflect().Range(func(_ protoreflect.FieldDescriptor, value protoreflect.Value) bool {
				identify(value.Message().Interface())
				return true
			})
		}
		return command
	}
	identify(command)
	return command
}

func identify(request proto.Message) {
	mergeIdentity(request, appendIdentity(make([]byte, 0, maxIdentityBytes), request.(command)))
}

func mergeIdentity(request proto.Message, identity []byte) {
	if err := (proto.UnmarshalOptions{Merge: true}).Unmarshal(identity, request); err != nil {
		panic("cannot decode the fields from appendIdentity: " + err.Error())
	}
}

// encodeIdentified encodes a single command with an identity, without copying it. It also returns the added bytes, which
// are never nil.
func encodeIdentified(request command) (encoded, identity []byte, err error) {
	buffer := make([]byte, 0, proto.Size(request)+maxIdentityBytes)
	own, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(buffer, request)
	if err != nil {
		own = buffer
	}
	encoded = appendIdentity(own, request)
	return encoded, encoded[len(own):], err
}

// appendIdentity appends the encoding of the fields that the command lacks.
func appendIdentity(encoded []byte, request command) []byte {
	if request.GetRequestId() == "" {
		id := newRequestID()
		encoded = appendBytesField(encoded, fieldRequestID, id[:])
	} else if !request.GetResent() { // a process that has died since may have sent this id
		encoded = appendNumberField(encoded, fieldResent, 1)
	}
	if request.GetRequestedAt() == nil {
		now := time.Now()
		timestamp := appendNumberField(make([]byte, 0, 17), 1, uint64(now.Unix()))
		timestamp = appendNumberField(timestamp, 2, uint64(now.Nanosecond()))
		encoded = appendBytesField(encoded, fieldRequestedAt, timestamp)
	}
	return encoded
}

func appendBytesField(encoded []byte, field protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(encoded, field, protowire.BytesType), value)
}

func appendNumberField(encoded []byte, field protowire.Number, value uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(encoded, field, protowire.VarintType), value)
}

func sayResent(command proto.Message) {
	message := command.ProtoReflect()
	message.Set(message.Descriptor().Fields().ByNumber(fieldResent), protoreflect.ValueOfBool(true))
}

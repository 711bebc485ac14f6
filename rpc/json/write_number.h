/*
 * write_number.h - writes protobuf numbers, enums and bools as JSON, given their wire
 * representation.
 */
#ifndef RPC_JSON_WRITE_NUMBER_H
#define RPC_JSON_WRITE_NUMBER_H

#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"

/* Appends the value whose wire representation is `bits`. Integers that a JSON parser might round
 * are quoted, unless `is_common_json` is set. "Common JSON" is the dialect of services that do not
 * use protobuf, and its clients expect plain numbers (message_json.h). */
void write_number(struct buffer *out, const ProtobufCFieldDescriptor *field, uint64_t bits,
                  bool is_common_json);

/* Appends the value as a map key, which is always quoted. */
void write_number_key(struct buffer *out, const ProtobufCFieldDescriptor *field, uint64_t bits);

#endif

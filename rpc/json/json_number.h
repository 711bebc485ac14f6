/*
 * json_number.h - converts a JSON number, or a string that contains one, to any numeric protobuf
 * type.
 */
#ifndef RPC_JSON_JSON_NUMBER_H
#define RPC_JSON_JSON_NUMBER_H

#include <protobuf-c/protobuf-c.h>

#include "json_input.h"

/* The largest integer that every JSON parser reads exactly, including those that use doubles. */
#define JSON_MAX_EXACT_INTEGER ((INT64_C(1) << 53) - 1)

/* Converts an integer or an enum number, and stores its wire representation in `bits`. Returns NULL
 * on success, or a description of the expected value. */
const char *json_to_integer(const struct json_value *value, ProtobufCType type, uint64_t *bits);

/* Like json_to_integer, for PROTOBUF_C_TYPE_DOUBLE and PROTOBUF_C_TYPE_FLOAT. */
const char *json_to_float(const struct json_value *value, ProtobufCType type, uint64_t *bits);

#endif

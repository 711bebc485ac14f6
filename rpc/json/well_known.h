/*
 * well_known.h - the JSON string forms of google.protobuf.Timestamp and Duration:
 * "2026-12-23T10:00:00.123456Z" (RFC 3339) and "1.500s".
 *
 * Both types consist of seconds and nanoseconds. A Timestamp lies in the years 1 to 9999, and its
 * nanoseconds are never negative. A Duration is at most 10,000 years long, and its two parts have
 * the same sign.
 */
#ifndef RPC_JSON_WELL_KNOWN_H
#define RPC_JSON_WELL_KNOWN_H

#include <protobuf-c/protobuf-c.h>

#include "base/bytes.h"

enum well_known {
    WELL_KNOWN_NONE, /* any other message */
    WELL_KNOWN_TIMESTAMP,
    WELL_KNOWN_DURATION,
};

enum well_known well_known_of(const ProtobufCMessageDescriptor *type);

struct instant {
    int64_t seconds;
    int64_t nanos;
};

/* Appends the string form, with 0, 3, 6 or 9 fractional digits. Returns false if the value is out
 * of range. */
bool well_known_append(enum well_known type, struct instant instant, struct buffer *out);

/* Parses the string form, with up to 9 fractional digits. A Timestamp ends in Z or a UTC offset.
 * Returns false if the text is invalid. */
bool well_known_parse(enum well_known type, struct bytes text, struct instant *instant);

/* Returns a description of the expected format, for error messages. */
const char *well_known_expected_format(enum well_known type);

#endif

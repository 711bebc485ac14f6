/* proto_time.h - converts between milliseconds and protobuf's Timestamp and Duration. */
#ifndef NODE_PROTO_TIME_H
#define NODE_PROTO_TIME_H

#include "base/error.h"
#include "google/protobuf/duration.pb-c.h"
#include "google/protobuf/timestamp.pb-c.h"

#include <stdint.h>

/* Convert the seconds and nanos of a Timestamp or Duration to milliseconds. Both functions return
 * false for a value that is out of range, such as a time before 1970 or after 9999, or a negative
 * duration. `field` is the name to use in the error message. */
[[nodiscard]] bool proto_time_from(int64_t seconds, int32_t nanos, const char *field, int64_t *ms,
                                   struct error *error);
[[nodiscard]] bool proto_duration_from(int64_t seconds, int32_t nanos, const char *field,
                                       int64_t *ms, struct error *error);
/* Fills `time` and returns it. Returns NULL if `ms` is not positive, so that the field is
 * omitted. */
Google__Protobuf__Timestamp *proto_time_to(Google__Protobuf__Timestamp *time, int64_t ms);
/* Fills `duration` and returns it, even if `ms` is 0. */
Google__Protobuf__Duration *proto_duration_to(Google__Protobuf__Duration *duration, uint64_t ms);

#endif

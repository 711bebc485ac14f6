/* event_time.h - the earliest time that a movement or an observation may have. */
#ifndef BASE_EVENT_TIME_H
#define BASE_EVENT_TIME_H

#include <stdint.h>

#define EARLIEST_EVENT_MS INT64_C(946684800000) /* 2000-01-01T00:00:00Z */

#endif

/* event_time.c - parses the times that shops report, and applies them to ledger requests. */
#include "event_time.h"

#include <stdlib.h>
#include <string.h>

#include "well_known.h"

/* The number of digits in a Unix time between the years 2001 and 2286. */
enum { SECONDS_DIGITS = 10, MILLISECONDS_DIGITS = 13 };

bool event_time_parse(const char *name, const char *text, int64_t *time_ms, struct error *error)
{
    size_t digits = strspn(text, "0123456789");
    struct instant instant;
    *time_ms = 0;
    if (text[digits] == '\0' && (digits == SECONDS_DIGITS || digits == MILLISECONDS_DIGITS)) {
        *time_ms = strtoll(text, NULL, 10) * (digits == SECONDS_DIGITS ? 1000 : 1);
    } else if (well_known_parse(WELL_KNOWN_TIMESTAMP, bytes_of_string(text), &instant)) {
        *time_ms = instant.seconds * 1000 + instant.nanos / 1000000;
    }
    return *time_ms > 0 ||
           error_set(error,
                     "%s is not a valid time. Use RFC 3339 with an offset, such as "
                     "2026-11-20T11:05:00+01:00, or a Unix time in seconds or milliseconds",
                     name);
}

bool event_time_set(hf_request *request, int64_t time_ms)
{
    switch ((int)request->command.kind) {
    case HF_SET_STOCK:
    case HF_COMPLETE_IMPORT:
        request->as_of_ms = time_ms;
        return true;
    case HF_ADJUST_STOCK:
    case HF_MARK_STOCK:
    case HF_DEDUCT:
    case HF_DEDUCT_NOW:
    case HF_RETURN_ORDER:
    case HF_CANCEL:
    case HF_RELEASE:
        request->occurred_at_ms = time_ms;
        return true;
    default:
        return false;
    }
}

/*
 * expiry_date.h - parses the date that is printed on a lot, and computes the instant at which that
 * day ends. The ledger has no time zone, so the client must supply that instant.
 */
#ifndef CLUSTER_EXPIRY_DATE_H
#define CLUSTER_EXPIRY_DATE_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/id_table.h"

#define EXPIRY_DATE_BYTES sizeof "YYYY-MM-DD"

struct expiry_date {
    char text[EXPIRY_DATE_BYTES]; /* YYYY-MM-DD: the API's `expires` */
    int64_t ends_at_ms;           /* the start of the next local day: the API's `expires_at` */
};

/* Parses a date without a time. The accepted formats, the time zone and the order of day and month
 * are those of cell_time.h. A month means its last day: 2027-03, 03/2027, 2027.03 or Mar 2027.
 *
 * If TZ is not a known zone, `ends_at_ms` is computed in UTC. A caller that sends it must first
 * call local_time_check_zone.
 *
 * An error message has no subject, as in "is not a valid date". The caller puts `text` in front of
 * it. */
[[nodiscard]] bool expiry_date_parse(struct bytes text, struct expiry_date *date,
                                     struct error *error);

/* The dates of one file that were parsed. Its rows repeat a few hundred dates, and parsing one is
 * slow. Must be zero-initialized. */
struct expiry_dates {
    struct id_table texts; /* each begins with the date order in effect */
    struct buffer dates;   /* struct expiry_date */
};
/* Like expiry_date_parse. The time zone must not change between calls. */
[[nodiscard]] bool expiry_dates_parse(struct expiry_dates *parsed, struct bytes text,
                                      struct expiry_date *date, struct error *error);
void expiry_dates_free(struct expiry_dates *parsed);

/* Also true for a date that has a time, or that cannot be parsed because it is ambiguous. */
bool looks_like_date(struct bytes text);

#endif

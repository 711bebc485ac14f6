/* expiry_date.c - parses the expiry date of a lot. See expiry_date.h. */
#include "expiry_date.h"

#include <stdio.h>
#include <time.h>

#include "cli/moment.h"
#include "files/cell_time.h"

#define MAX_TEXT_BYTES 40
#define FIRST_YEAR     1970
#define LAST_YEAR      9998

static bool refuse(struct error *error)
{
    return error_set(error, "is not a valid date; use a format such as 2027-03-31");
}

/* Finds the calendar day that the text names, by reading it as noon in UTC. A month, such as
 * 2027-03, means its last day. */
static bool parse_day(struct bytes text, struct tm *day, struct error *error)
{
    char timestamp[MAX_TEXT_BYTES + sizeof "-01 12:00Z"];
    int64_t noon_ms;
    if (text.len == 0 || text.len > MAX_TEXT_BYTES || memchr(text.data, 0, text.len) != NULL) {
        return refuse(error);
    }
    bool is_month = text.len == strlen("YYYY-MM") && text.data[4] == '-';
    snprintf(timestamp, sizeof timestamp, "%.*s%s 12:00Z", (int)text.len, (const char *)text.data,
             is_month ? "-01" : "");
    if (!cell_time(bytes_of_string(timestamp), &noon_ms, error)) {
        return error->kind == ERROR_PRECONDITION
                   ? error_refuse(error, ERROR_PRECONDITION,
                                  "is ambiguous (day or month first); write the year first, such "
                                  "as 2027-03-31")
                   : refuse(error);
    }
    time_t noon = (time_t)(noon_ms / 1000);
    gmtime_r(&noon, day);
    if (is_month) {
        /* timegm normalizes day 0 of the next month to the last day of this one. */
        day->tm_mon++;
        day->tm_mday = 0;
        timegm(day);
    }
    return true;
}

bool expiry_date_parse(struct bytes text, struct expiry_date *date, struct error *error)
{
    struct tm day = {0};
    int64_t first_ms;
    int64_t last_ms;
    if (!parse_day(text, &day, error)) {
        return false;
    }
    if (day.tm_year + 1900 < FIRST_YEAR || day.tm_year + 1900 > LAST_YEAR) {
        return error_set(error, "is not between the years %d and %d", FIRST_YEAR, LAST_YEAR);
    }
    if (strftime(date->text, sizeof date->text, "%Y-%m-%d", &day) == 0 ||
        !moment_parse_day(date->text, 0, &first_ms, &last_ms)) {
        return refuse(error);
    }
    date->ends_at_ms = last_ms + 1;
    return true;
}

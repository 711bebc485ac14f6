/*
 * lot_dates.c - the expiry date that is printed on a lot, and the instant at which the lot expires.
 *
 * A date is the decimal number YYYYMMDD, or 0 for none. `given_ms` is the instant that the client
 * specified (expires_at). If it is 0, the lot expires at the end of its date in UTC.
 */
#include <stdio.h>

#include "ledger/lot.h"

#define HOUR_MS INT64_C(3600000)
#define DAY_MS  (24 * HOUR_MS)

/* Returns the number of leap years from the year 1 up to and including `year`. */
static int64_t leap_years_until(int64_t year)
{
    return year / 4 - year / 100 + year / 400;
}

static int64_t days_in_month(int64_t year, int64_t month)
{
    static const int8_t days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    bool is_leap_year = leap_years_until(year) != leap_years_until(year - 1);
    return days[month - 1] + (month == 2 && is_leap_year);
}

static bool is_valid_date(int64_t date)
{
    int64_t year = date / 10000;
    int64_t month = date / 100 % 100;
    int64_t day = date % 100;
    return year >= 1970 && date <= LOT_DATE_MAX && month >= 1 && month <= 12 && day >= 1 &&
           day <= days_in_month(year, month);
}

bool lot_date_parse(const char *field, struct bytes text, int64_t *date, struct error *error)
{
    static const char pattern[] = "YYYY-MM-DD";
    bool matches = text.len == sizeof pattern - 1;
    *date = 0;
    for (size_t i = 0; matches && i < text.len; i++) {
        if (pattern[i] == '-') {
            matches = text.data[i] == '-';
        } else {
            matches = text.data[i] >= '0' && text.data[i] <= '9';
            *date = *date * 10 + (text.data[i] - '0');
        }
    }
    return text.len == 0 || (matches && is_valid_date(*date)) ||
           error_set(error, "%s must be a date from 1970 to 9998, written as YYYY-MM-DD", field);
}

const char *lot_date_format(int64_t date, char text[LOT_DATE_TEXT_BYTES])
{
    unsigned digits = (unsigned)date;
    text[0] = '\0';
    if (date != 0) {
        snprintf(text, LOT_DATE_TEXT_BYTES, "%04u-%02u-%02u", digits / 10000 % 10000,
                 digits / 100 % 100, digits % 100);
    }
    return text;
}

int64_t lot_expiry_ms(int64_t date, int64_t given_ms)
{
    if (date == 0 || given_ms != 0) {
        return given_ms;
    }
    int64_t year = date / 10000;
    int64_t days = (year - 1970) * 365 + leap_years_until(year - 1) - leap_years_until(1969);
    for (int64_t month = 1; month < date / 100 % 100; month++) {
        days += days_in_month(year, month);
    }
    return (days + date % 100) * DAY_MS;
}

bool lot_expiry_check(int64_t date, int64_t given_ms, struct error *error)
{
    if (date == 0) {
        return given_ms == 0 || error_set(error, "expires_at requires expires, the printed date");
    }
    if (!is_valid_date(date)) {
        return error_set(error, "expires is not a valid date");
    }
    /* Accept an instant that falls on the date in some time zone. The date begins first in UTC+14,
     * and ends last in UTC-12. */
    int64_t end_ms = lot_expiry_ms(date, 0);
    return given_ms == 0 ||
           (given_ms >= end_ms - DAY_MS - 14 * HOUR_MS && given_ms <= end_ms + 12 * HOUR_MS) ||
           error_set(error, "expires_at does not fall on the date in expires in any time zone");
}

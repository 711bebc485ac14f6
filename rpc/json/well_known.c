/*
 * well_known.c - formats and parses Timestamps and Durations. It uses the Gregorian calendar
 * without leap seconds. Internally a year starts in March, so that the leap day is its last day.
 * timegm and gmtime_r are not used, because they cost more than bench/instructions allows.
 */
#include "well_known.h"

#define FIRST_SECOND     INT64_C(-62135596800) /* 0001-01-01T00:00:00Z */
#define LAST_SECOND      INT64_C(253402300799) /* 9999-12-31T23:59:59Z */
#define LONGEST_SECONDS  INT64_C(315576000000) /* 10,000 years */
#define NANOS_PER_SECOND INT64_C(1000000000)
#define SECONDS_PER_DAY  86400
#define DAYS_BEFORE_1970 719468 /* days from 0000-03-01 to 1970-01-01 */

enum well_known well_known_of(const ProtobufCMessageDescriptor *type)
{
    if (strcmp(type->name, "google.protobuf.Timestamp") == 0) {
        return WELL_KNOWN_TIMESTAMP;
    }
    return strcmp(type->name, "google.protobuf.Duration") == 0 ? WELL_KNOWN_DURATION
                                                               : WELL_KNOWN_NONE;
}

const char *well_known_expected_format(enum well_known type)
{
    return type == WELL_KNOWN_TIMESTAMP ? "a timestamp such as \"2026-12-23T10:00:00Z\""
                                        : "a duration such as \"1800s\"";
}

/* ---- the calendar ---- */

struct date {
    int64_t year;
    int64_t month;
    int64_t day;
};

/* Returns the number of days from 0000-03-01 to March 1 of `year`. */
static int64_t days_before_year(int64_t year)
{
    return 365 * year + year / 4 - year / 100 + year / 400;
}

/* Returns the number of days from March 1 to the start of `month`, where March is 0. Month
 * lengths repeat the pattern 31, 30, 31, 30, 31, which is 153 days per 5 months. Adding 2 makes
 * the division round to the right day: 0, 31, 61, 92, 122, 153, ... */
static int64_t days_before_month(int64_t month)
{
    return (153 * month + 2) / 5;
}

/* Returns the number of days from 1970-01-01 to `date`. date_of_days is the inverse. */
static int64_t days_of_date(struct date date)
{
    bool is_jan_or_feb = date.month < 3; /* January and February belong to the previous year */
    int64_t year = is_jan_or_feb ? date.year - 1 : date.year;
    int64_t month = is_jan_or_feb ? date.month + 9 : date.month - 3; /* March is 0 */
    return days_before_year(year) + days_before_month(month) + date.day - 1 - DAYS_BEFORE_1970;
}

static struct date date_of_days(int64_t days)
{
    days += DAYS_BEFORE_1970;
    int64_t year = days * 400 / 146097; /* 146097 days per 400 years; off by at most one */
    if (days < days_before_year(year)) {
        year--;
    }
    if (days >= days_before_year(year + 1)) {
        year++;
    }
    int64_t day = days - days_before_year(year);
    int64_t month = (5 * day + 2) / 153; /* the inverse of days_before_month; March is 0 */
    int64_t day_of_month = day - days_before_month(month) + 1;
    bool is_jan_or_feb = month >= 10;
    if (is_jan_or_feb) {
        return (struct date){year + 1, month - 9, day_of_month};
    }
    return (struct date){year, month + 3, day_of_month};
}

/* ---- writing ---- */

static char *put_digits(char *at, int64_t value, int digits)
{
    for (int i = digits - 1; i >= 0; i--) {
        at[i] = (char)('0' + value % 10);
        value /= 10;
    }
    return at + digits;
}

/* Writes the fraction of a second with 3, 6 or 9 digits, whichever is the fewest that is exact.
 * Writes nothing for 0. */
static char *put_fraction(char *at, int64_t nanos)
{
    if (nanos == 0) {
        return at;
    }
    *at++ = '.';
    if (nanos % 1000000 == 0) {
        return put_digits(at, nanos / 1000000, 3);
    }
    return nanos % 1000 == 0 ? put_digits(at, nanos / 1000, 6) : put_digits(at, nanos, 9);
}

static bool append_timestamp(struct instant instant, struct buffer *out)
{
    if (instant.seconds < FIRST_SECOND || instant.seconds > LAST_SECOND || instant.nanos < 0 ||
        instant.nanos >= NANOS_PER_SECOND) {
        return false;
    }
    int64_t second = instant.seconds % SECONDS_PER_DAY;
    int64_t day = instant.seconds / SECONDS_PER_DAY;
    if (second < 0) { /* before 1970: round the day down, not toward zero */
        day--;
        second += SECONDS_PER_DAY;
    }
    struct date date = date_of_days(day);
    int64_t parts[] = {date.year,     date.month,       date.day,
                       second / 3600, second / 60 % 60, second % 60};
    char text[sizeof "2026-12-23T10:00:00.123456789Z"];
    char *at = text;
    for (int i = 0; i < 6; i++) {
        at = put_digits(at, parts[i], i == 0 ? 4 : 2);
        if (i < 5) {
            *at++ = "--T::"[i]; /* the separator after this part */
        }
    }
    at = put_fraction(at, instant.nanos);
    *at++ = 'Z';
    buffer_append(out, text, (size_t)(at - text));
    return true;
}

static bool append_duration(struct instant instant, struct buffer *out)
{
    bool is_negative = instant.seconds < 0 || instant.nanos < 0;
    /* Both parts must be in range, and must not have opposite signs. */
    if (instant.seconds < -LONGEST_SECONDS || instant.seconds > LONGEST_SECONDS ||
        instant.nanos <= -NANOS_PER_SECOND || instant.nanos >= NANOS_PER_SECOND ||
        (is_negative && (instant.seconds > 0 || instant.nanos > 0))) {
        return false;
    }
    int64_t seconds = is_negative ? -instant.seconds : instant.seconds;
    int64_t nanos = is_negative ? -instant.nanos : instant.nanos;
    char text[sizeof "-315576000000.123456789s"];
    char *at = text;
    if (is_negative) {
        *at++ = '-';
    }
    int digits = 1;
    for (int64_t rest = seconds / 10; rest > 0; rest /= 10) {
        digits++;
    }
    at = put_fraction(put_digits(at, seconds, digits), nanos);
    *at++ = 's';
    buffer_append(out, text, (size_t)(at - text));
    return true;
}

bool well_known_append(enum well_known type, struct instant instant, struct buffer *out)
{
    return type == WELL_KNOWN_TIMESTAMP ? append_timestamp(instant, out)
                                        : append_duration(instant, out);
}

/* ---- reading ---- */

static bool take(struct bytes *text, char c)
{
    if (text->len == 0 || text->data[0] != (uint8_t)c) {
        return false;
    }
    *text = bytes_of(text->data + 1, text->len - 1);
    return true;
}

/* Consumes a run of digits into `value`. Returns their count, or 0 if the count is not between
 * `min_digits` and `max_digits`. */
static int take_digits(struct bytes *text, int min_digits, int max_digits, int64_t *value)
{
    int digits = 0;
    for (*value = 0; text->len > 0 && text->data[0] >= '0' && text->data[0] <= '9'; digits++) {
        if (digits == max_digits) {
            return 0;
        }
        *value = *value * 10 + (text->data[0] - '0');
        *text = bytes_of(text->data + 1, text->len - 1);
    }
    return digits >= min_digits ? digits : 0;
}

static bool take_fraction(struct bytes *text, int64_t *nanos)
{
    *nanos = 0;
    if (!take(text, '.')) {
        return true;
    }
    int digits = take_digits(text, 1, 9, nanos);
    for (int i = digits; i < 9; i++) {
        *nanos *= 10;
    }
    return digits > 0;
}

/* Consumes "Z" or an offset such as "+01:00", and stores the number of seconds ahead of UTC. */
static bool take_offset(struct bytes *text, int64_t *offset)
{
    int64_t hours;
    int64_t minutes;
    *offset = 0;
    if (take(text, 'Z')) {
        return true;
    }
    bool is_behind_utc = take(text, '-');
    if ((!is_behind_utc && !take(text, '+')) || !take_digits(text, 2, 2, &hours) ||
        !take(text, ':') || !take_digits(text, 2, 2, &minutes) || hours > 23 || minutes > 59) {
        return false;
    }
    *offset = (hours * 3600 + minutes * 60) * (is_behind_utc ? -1 : 1);
    return true;
}

static bool parse_timestamp(struct bytes text, struct instant *instant)
{
    /* Year, month, day, hour, minute and second, with the separators "--T::" between them. */
    int64_t parts[6];
    int64_t offset;
    for (int i = 0; i < 6; i++) {
        int digits = i == 0 ? 4 : 2;
        if (!take_digits(&text, digits, digits, &parts[i]) || (i < 5 && !take(&text, "--T::"[i]))) {
            return false;
        }
    }
    if (!take_fraction(&text, &instant->nanos) || !take_offset(&text, &offset) || text.len > 0) {
        return false;
    }
    struct date date = {parts[0], parts[1], parts[2]};
    int64_t hour = parts[3];
    int64_t minute = parts[4];
    int64_t second = parts[5];
    if (date.year < 1 || date.month < 1 || date.month > 12 || date.day < 1 || hour > 23 ||
        minute > 59 || second > 59) {
        return false;
    }
    int64_t days = days_of_date(date);
    instant->seconds = days * SECONDS_PER_DAY + hour * 3600 + minute * 60 + second - offset;
    /* An invalid day, such as February 30, rolls over into the next month and fails this
     * comparison. */
    return date_of_days(days).day == date.day && instant->seconds >= FIRST_SECOND &&
           instant->seconds <= LAST_SECOND;
}

static bool parse_duration(struct bytes text, struct instant *instant)
{
    bool is_negative = take(&text, '-');
    /* LONGEST_SECONDS has 12 digits. */
    if (!take_digits(&text, 1, 12, &instant->seconds) || !take_fraction(&text, &instant->nanos) ||
        !take(&text, 's') || text.len > 0 || instant->seconds > LONGEST_SECONDS) {
        return false;
    }
    if (is_negative) {
        *instant = (struct instant){-instant->seconds, -instant->nanos};
    }
    return true;
}

bool well_known_parse(enum well_known type, struct bytes text, struct instant *instant)
{
    return type == WELL_KNOWN_TIMESTAMP ? parse_timestamp(text, instant)
                                        : parse_duration(text, instant);
}

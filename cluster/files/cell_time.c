/*
 * cell_time.c - parses a timestamp from left to right: date, time of day, zone. libc does the
 * calendar arithmetic.
 *
 * The take_* functions that return a pointer return the rest of the text, or NULL if the text does
 * not match.
 */
#include "cell_time.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

#include "base/amount.h"
#include "base/limits.h"

/* The size of a buffer that fits every accepted format. */
#define TEXT_BYTES 64

static bool refuse(struct error *error)
{
    return error_set(error, "is not a valid time; use a format such as 2026-11-20 07:35");
}

/* Copies the cell to a NUL-terminated string. Returns false if it is too long to be a time. */
static bool copy_to_string(struct bytes cell, char out[TEXT_BYTES])
{
    bool fits = cell.len < TEXT_BYTES;
    snprintf(out, TEXT_BYTES, "%.*s", fits ? (int)cell.len : 0, (const char *)cell.data);
    return fits;
}

static const char *skip_blanks(const char *text)
{
    return text + strspn(text, " ");
}

/* Parses exactly `digits` digits. */
static const char *take_number(const char *text, int digits, int *number)
{
    *number = 0;
    for (int i = 0; i < digits; i++) {
        if (!isdigit((unsigned char)text[i])) {
            return NULL;
        }
        *number = *number * 10 + (text[i] - '0');
    }
    return text + digits;
}

/* Parses one or two digits, because spreadsheets write days, months and hours as either 7 or 07. */
static const char *take_short_number(const char *text, int *number)
{
    bool is_short = isdigit((unsigned char)text[0]) && !isdigit((unsigned char)text[1]);
    return take_number(text, is_short ? 1 : 2, number);
}

/* Parses the optional ":SS" and the optional fraction that follow the minutes. */
static const char *take_seconds(const char *text, int *seconds, int *ms)
{
    if (*text != ':') {
        return text;
    }
    text = take_number(text + 1, 2, seconds);
    if (text == NULL || (*text != '.' && *text != ',')) {
        return text;
    }
    text++;
    if (!isdigit((unsigned char)*text)) {
        return NULL;
    }
    for (int scale = 100; isdigit((unsigned char)*text); text++, scale /= 10) {
        *ms += (*text - '0') * scale;
    }
    return text;
}

/* Parses a zone such as Z, +01:00, +0100 or +01. Returns false unless the whole text is a zone. */
static bool take_zone(const char *text, int64_t *offset_s)
{
    int hours;
    int minutes = 0;
    if (strcmp(text, "Z") == 0 || strcmp(text, "z") == 0 || strcmp(text, "UTC") == 0 ||
        strcmp(text, "GMT") == 0) {
        *offset_s = 0;
        return true;
    }
    if (*text != '+' && *text != '-') {
        return false;
    }
    const char *end = take_number(text + 1, 2, &hours);
    if (end != NULL && *end != '\0') {
        end = take_number(*end == ':' ? end + 1 : end, 2, &minutes);
    }
    *offset_s = (hours * INT64_C(3600) + minutes * INT64_C(60)) * (*text == '-' ? -1 : 1);
    return end != NULL && *end == '\0' && hours <= 14 && minutes < 60;
}

/* Converts a time in UTC to Unix time. Returns false if the date or the time of day does not exist.
 * A date such as February 30 is detected because timegm moves it into the next month, which changes
 * tm_mday. */
static bool to_seconds(const struct tm *given, time_t *seconds)
{
    struct tm tm = *given;
    struct tm day = {.tm_year = tm.tm_year, .tm_mon = tm.tm_mon, .tm_mday = tm.tm_mday};
    bool exists = tm.tm_mon >= 0 && tm.tm_mon < 12 && timegm(&day) != -1 &&
                  day.tm_mday == given->tm_mday && tm.tm_hour < 24 && tm.tm_min < 60 &&
                  tm.tm_sec < 60;
    *seconds = timegm(&tm);
    return exists;
}

static enum date_order date_order;

void cell_time_set_date_order(enum date_order order)
{
    date_order = order;
}

enum date_order cell_time_date_order(void)
{
    return date_order;
}

/* Parses a month name, such as Nov or November. */
static const char *take_month_name(const char *text, int *month)
{
    static const char *const names[] = {"january",   "february", "march",    "april",
                                        "may",       "june",     "july",     "august",
                                        "september", "october",  "november", "december"};
    size_t len = 0;
    while (isalpha((unsigned char)text[len])) {
        len++;
    }
    for (int i = 0; len >= 3 && i < 12; i++) {
        if (strncasecmp(text, names[i], len) == 0) {
            *month = i + 1;
            return text + len;
        }
    }
    return NULL;
}

/* Parses a date that ends with the year: 20.11.2026, 20 Nov 2026, 20/11/2026 or 11/20/2026. With
 * dots, the day always comes first. */
static const char *take_date_with_year_last(const char *text, struct tm *tm, bool *is_ambiguous)
{
    const char *at = take_short_number(text, &tm->tm_mday);
    if (at == NULL || *at == '\0' || strchr("./- ", *at) == NULL) {
        return NULL;
    }
    char separator = *at;
    const char *after_month_name = take_month_name(at + 1, &tm->tm_mon);
    at = after_month_name != NULL ? after_month_name : take_short_number(at + 1, &tm->tm_mon);
    if (after_month_name == NULL && separator != '.') {
        /* The first number was stored as the day, and the second as the month. Swap them if
         * date_order puts the month first. If date_order is unknown, swap them if the second number
         * is above 12. */
        int first = tm->tm_mday;
        bool is_known = date_order != DATE_ORDER_UNKNOWN;
        *is_ambiguous = !is_known && first <= 12 && tm->tm_mon <= 12 && first != tm->tm_mon;
        bool is_month_first = is_known ? date_order == DATE_ORDER_MONTH_FIRST : tm->tm_mon > 12;
        if (is_month_first) {
            tm->tm_mday = tm->tm_mon;
            tm->tm_mon = first;
        }
    }
    return at != NULL && *at == separator ? take_number(at + 1, 4, &tm->tm_year) : NULL;
}

/* Parses a date in any of the formats that cell_time.h lists. */
static const char *take_date(const char *text, struct tm *tm, bool *is_ambiguous)
{
    const char *at = take_month_name(text, &tm->tm_mon);
    if (at != NULL) {
        at = take_short_number(skip_blanks(at), &tm->tm_mday);
        if (at == NULL) {
            return NULL;
        }
        if (*at == ',') {
            at++;
        }
        return take_number(skip_blanks(at), 4, &tm->tm_year);
    }
    at = take_number(text, 4, &tm->tm_year);
    if (at == NULL || (*at != '-' && *at != '/' && *at != '.')) {
        return take_date_with_year_last(text, tm, is_ambiguous);
    }
    char separator = *at;
    at = take_short_number(at + 1, &tm->tm_mon);
    return at != NULL && *at == separator ? take_short_number(at + 1, &tm->tm_mday) : NULL;
}

/* Parses an optional AM or PM, and converts *hour to 24-hour time. Returns NULL if the hour is not
 * valid in 12-hour time. */
static const char *take_am_pm(const char *text, int *hour)
{
    bool is_pm = strncasecmp(text, "PM", 2) == 0;
    if (!is_pm && strncasecmp(text, "AM", 2) != 0) {
        return text;
    }
    bool is_valid = *hour >= 1 && *hour <= 12;
    *hour = *hour % 12 + (is_pm ? 12 : 0);
    return is_valid ? text + 2 : NULL;
}

static bool parse_calendar(const char *text, struct time_readings *out, bool *is_ambiguous)
{
    struct tm tm = {0};
    int ms = 0;
    int64_t offset_s = 0;
    const char *at = take_date(text, &tm, is_ambiguous);
    if (at == NULL || (*at != ' ' && *at != ',' && *at != 'T' && *at != 't')) {
        return false;
    }
    at = take_short_number(skip_blanks(at + 1), &tm.tm_hour);
    at = at != NULL && *at == ':' ? take_number(at + 1, 2, &tm.tm_min) : NULL;
    at = at != NULL ? take_seconds(at, &tm.tm_sec, &ms) : NULL;
    at = at != NULL ? take_am_pm(skip_blanks(at), &tm.tm_hour) : NULL;
    if (at == NULL) {
        return false;
    }
    at = skip_blanks(at);
    bool has_zone = *at != '\0';
    if (has_zone && !take_zone(at, &offset_s)) {
        return false;
    }
    time_t seconds;
    tm.tm_year -= 1900;
    tm.tm_mon -= 1;
    if (!to_seconds(&tm, &seconds)) {
        return false;
    }
    int64_t zoned_ms = ((int64_t)seconds - offset_s) * 1000;
    *out = has_zone ? (struct time_readings){.earlier_ms = zoned_ms, .later_ms = zoned_ms}
                    : local_time_readings(seconds);
    out->earlier_ms += ms;
    out->later_ms += ms;
    return true;
}

/* The size of a buffer that fits a text and a suffix such as " PM". */
#define PLAIN_BYTES (TEXT_BYTES + 4)

/* Rewrites a time such as 2026年12月26日 下午8时15分 as "2026-12-26  8:15 PM". Any other text is
 * copied unchanged. */
static void translate_chinese(const char *text, char plain[PLAIN_BYTES])
{
    static const struct word {
        const char *chinese;
        /* Replaces the word. A '-' or ':' is written only if a digit follows. */
        char separator;
        const char *suffix; /* goes to the end of the text; may be NULL */
    } words[] = {{"年", '-', NULL}, {"月", '-', NULL},    {"日", ' ', NULL},    {"时", ':', NULL},
                 {"時", ':', NULL}, {"点", ':', NULL},    {"：", ':', NULL},    {"分", ':', NULL},
                 {"秒", ' ', NULL}, {"上午", ' ', " AM"}, {"下午", ' ', " PM"}, {NULL, 0, NULL}};
    const char *suffix = "";
    size_t len = 0;
    while (*text != '\0') {
        if ((unsigned char)*text < 0x80) {
            plain[len++] = *text++;
            continue;
        }
        const struct word *word = words;
        while (word->chinese != NULL && strncmp(text, word->chinese, strlen(word->chinese)) != 0) {
            word++;
        }
        if (word->chinese == NULL) {
            plain[len++] = *text++;
            continue;
        }
        text += strlen(word->chinese);
        if (word->separator == ' ' || isdigit((unsigned char)*text)) {
            plain[len++] = word->separator;
        }
        if (word->suffix != NULL) {
            suffix = word->suffix;
        }
    }
    snprintf(plain + len, PLAIN_BYTES - len, "%s", suffix);
}

bool cell_time_readings(struct bytes cell, struct time_readings *out, struct error *error)
{
    char text[TEXT_BYTES];
    if (!copy_to_string(cell, text)) {
        return refuse(error);
    }
    size_t digits = strspn(text, "0123456789");
    /* Unix time has 10 digits in seconds, and 13 digits in milliseconds. */
    if (text[digits] == '\0' && (digits == 10 || digits == 13)) {
        int64_t time_ms = strtoll(text, NULL, 10) * (digits == 10 ? 1000 : 1);
        *out = (struct time_readings){.earlier_ms = time_ms, .later_ms = time_ms};
        return true;
    }
    bool is_ambiguous = false;
    char plain[PLAIN_BYTES];
    /* 12 digits are YYYYMMDDhhmm, and 14 digits are YYYYMMDDhhmmss. */
    if (text[digits] == '\0' && (digits == 12 || digits == 14)) {
        snprintf(plain, sizeof plain, "%.4s-%.2s-%.2s %.2s:%.2s%s%.2s", text, text + 4, text + 6,
                 text + 8, text + 10, digits == 14 ? ":" : "", text + 12);
    } else {
        translate_chinese(text, plain);
    }
    if (!parse_calendar(plain, out, &is_ambiguous)) {
        return refuse(error);
    }
    return !is_ambiguous || error_refuse(error, ERROR_PRECONDITION,
                                         "is ambiguous (day or month first); write the year "
                                         "first, such as 2026-11-20 07:35");
}

bool cell_time(struct bytes cell, int64_t *time_ms, struct error *error)
{
    struct time_readings readings = {0};
    char text[TEXT_BYTES];
    if (!cell_time_readings(cell, &readings, error)) {
        return false;
    }
    *time_ms = readings.earlier_ms;
    copy_to_string(cell, text);
    return local_time_check(&readings, text, error);
}

/* Paths are refused, because the zone may come from a request to a node. */
static bool is_zone_name(const char *zone)
{
    return isalpha((unsigned char)zone[0]) && strstr(zone, "..") == NULL &&
           local_time_is_zone(zone);
}

bool cell_time_set_zone(const char *zone, struct error *error)
{
    char rule[TEXT_BYTES];
    int64_t offset_s;
    bool is_offset = take_zone(zone, &offset_s);
    if (is_offset) {
        /* The offset in a POSIX TZ rule is positive west of UTC, so its sign is reversed. */
        int minutes = (int)(llabs(offset_s) / 60);
        snprintf(rule, sizeof rule, "<%c%02d%02d>%c%02d:%02d", offset_s < 0 ? '-' : '+',
                 minutes / 60, minutes % 60, offset_s < 0 ? '+' : '-', minutes / 60, minutes % 60);
    } else if (!is_zone_name(zone)) {
        return error_set(error,
                         "unknown time zone '%s'; use UTC, an offset such as +08:00, or a name "
                         "such as Asia/Shanghai",
                         zone);
    }
    bool is_set = setenv("TZ", is_offset ? rule : zone, 1) == 0;
    tzset();
    return is_set || error_set(error, "cannot set the time zone: out of memory");
}

bool cell_duration(struct bytes cell, int64_t *span_ms, struct error *error)
{
    char text[TEXT_BYTES];
    uint64_t ms;
    if (!copy_to_string(cell, text) || !amount_parse(text, amount_ms, 1000, &ms) || ms == 0 ||
        ms > (uint64_t)LIMIT_TIME_MS) {
        return error_set(error, "is not a duration such as 30m, 2h or 7d");
    }
    *span_ms = (int64_t)ms;
    return true;
}

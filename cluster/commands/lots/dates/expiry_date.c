/* expiry_date.c - parses the expiry date of a lot. See expiry_date.h. */
#include "expiry_date.h"

#include <stdio.h>
#include <time.h>

#include "cli/moment.h"
#include "files/cell_time.h"

#define MAX_TEXT_BYTES 40
#define FIRST_YEAR     1970
#define LAST_YEAR      9998

constexpr uint32_t MAX_PARSED_DATES = 10000;

static bool refuse(struct error *error)
{
    return error_set(error, "is not a valid date; use a format such as 2027-03-31");
}

/* Returns whether all of the text has one of the strptime formats. */
static bool has_format(const char *text, const char *const *formats, struct tm *day)
{
    for (; *formats != NULL; formats++) {
        const char *end = strptime(text, *formats, day);
        if (end != NULL && *end == '\0' && day->tm_year + 1900 >= FIRST_YEAR) {
            return true;
        }
    }
    return false;
}

static bool parse_month(const char *text, struct tm *day)
{
    static const char *const formats[] = {"%Y-%m", "%Y/%m", "%Y.%m", "%Y年%m月", "%m/%Y",
                                          "%m.%Y", "%m-%Y", "%b %Y", "%b-%Y",    NULL};
    /* A spreadsheet turns 2027.10 into 2027.1, which is not January. */
    if ((strlen(text) == strlen("YYYY.M") && text[4] == '.') || !has_format(text, formats, day)) {
        return false;
    }
    /* timegm normalizes day 0 of the next month to the last day of this one. */
    *day = (struct tm){.tm_year = day->tm_year, .tm_mon = day->tm_mon + 1};
    timegm(day);
    return true;
}

/* Writes out the year of a date such as 31.03.27; `text` has space for that. Some countries put the
 * year first, so without a date order this fails if that reading would expire earlier. */
static bool add_century(char *text, struct error *error)
{
    static const char *const formats[] = {"%d.%m.%y", NULL};
    struct tm day = {0};
    if (strlen(text) != strlen("DD.MM.YY") || !has_format(text, formats, &day)) {
        return true;
    }
    day.tm_year = 100 + day.tm_year % 100; /* strptime reads 99 as 1999 */
    if (day.tm_mday < day.tm_year % 100 && cell_time_date_order() != DATE_ORDER_DAY_FIRST) {
        return error_refuse(
            error, ERROR_PRECONDITION,
            "is ambiguous (day or year first); write the year in full, such as 2027-03-31");
    }
    return strftime(text, EXPIRY_DATE_BYTES, "%d.%m.%Y", &day) != 0 || refuse(error);
}

/* Finds the calendar day that the text names, by reading it as noon in UTC. A month, such as
 * 2027-03, means its last day. */
static bool parse_day(struct bytes text, struct tm *day, struct error *error)
{
    char timestamp[MAX_TEXT_BYTES + sizeof " 12:00Z"];
    int64_t noon_ms;
    if (text.len == 0 || text.len > MAX_TEXT_BYTES || memchr(text.data, 0, text.len) != NULL) {
        return refuse(error);
    }
    snprintf(timestamp, sizeof timestamp, "%.*s", (int)text.len, (const char *)text.data);
    if (parse_month(timestamp, day)) {
        return true;
    }
    if (!add_century(timestamp, error)) {
        return false;
    }
    size_t len = strlen(timestamp);
    snprintf(timestamp + len, sizeof timestamp - len, " 12:00Z");
    if (!cell_time(bytes_of_string(timestamp), &noon_ms, error)) {
        return error->kind == ERROR_PRECONDITION
                   ? error_refuse(error, ERROR_PRECONDITION,
                                  "is ambiguous (day or month first); write the year first, such "
                                  "as 2027-03-31")
                   : refuse(error);
    }
    time_t noon = (time_t)(noon_ms / 1000);
    gmtime_r(&noon, day);
    return true;
}

bool looks_like_date(struct bytes text)
{
    static const char *const formats[] = {"%Y-%m-%d", "%Y/%m/%d", "%d/%m/%Y", "%m/%d/%Y",
                                          "%d.%m.%Y", "%d/%m/%y", "%m/%d/%y", "%d.%m.%y",
                                          "%d-%b-%y", "%b-%y",    NULL};
    static const char *const compact[] = {"20%y%m%d", NULL};
    char word[MAX_TEXT_BYTES];
    struct tm day = {0};
    struct error why = {0};
    if (parse_day(text, &day, &why) || why.kind == ERROR_PRECONDITION) {
        return true;
    }
    snprintf(word, sizeof word, "%.*s", (int)text.len, (const char *)text.data);
    word[strcspn(word, strchr(word, ':') != NULL ? " T" : "")] = '\0';
    return has_format(word, formats, &day) ||
           (strlen(word) == strlen("YYYYMMDD") && has_format(word, compact, &day));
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

bool expiry_dates_parse(struct expiry_dates *parsed, struct bytes text, struct expiry_date *date,
                        struct error *error)
{
    if (text.len == 0 || text.len > MAX_TEXT_BYTES) {
        return refuse(error);
    }
    uint8_t key[1 + MAX_TEXT_BYTES] = {(uint8_t)cell_time_date_order()};
    uint32_t number;
    memcpy(key + 1, text.data, text.len);
    if (id_table_find(&parsed->texts, bytes_of(key, 1 + text.len), &number)) {
        memcpy(date, parsed->dates.data + number * sizeof *date, sizeof *date);
        return true;
    }
    bool is_valid = expiry_date_parse(text, date, error);
    if (is_valid && parsed->texts.count < MAX_PARSED_DATES) {
        id_table_add(&parsed->texts, bytes_of(key, 1 + text.len));
        buffer_append(&parsed->dates, date, sizeof *date);
    }
    return is_valid;
}

void expiry_dates_free(struct expiry_dates *parsed)
{
    id_table_free(&parsed->texts);
    buffer_free(&parsed->dates);
}

/* altered_id.c - see altered_id.h. */
#include "altered_id.h"

#include <ctype.h>
#include <math.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

#include "base/limits.h"
#include "table_columns.h"

static struct bytes without_padding(struct bytes id)
{
    id = bytes_trim(id);
    while (id.len > 1 && id.data[0] == '0') {
        id = bytes_of(id.data + 1, id.len - 1);
    }
    return id;
}

static bool begins_ignoring_case(struct bytes text, struct bytes prefix)
{
    return prefix.len <= text.len &&
           strncasecmp((const char *)text.data, (const char *)prefix.data, prefix.len) == 0;
}

/* ---- numbers ---- */

/* A spreadsheet keeps 15 digits of a number, and may show as few as three with an exponent. */
constexpr double STORED_ERROR = 1e-14;
constexpr double EXPONENT_ERROR = 0.01;

struct number {
    double magnitude;
    bool has_exponent;
    bool is_plain; /* has no exponent, currency, percent sign or thousands separator */
};

/* Returns false unless the whole id is a number, which may be a price or a percentage. */
static bool parse_number(struct bytes id, bool has_decimal_comma, struct number *number)
{
    char text[LIMIT_ID_BYTES + 1];
    size_t len = 0;
    for (size_t i = 0; i < id.len && len < LIMIT_ID_BYTES; i++) {
        char byte = (char)id.data[i];
        if (strchr(has_decimal_comma ? "$%() ." : "$%() ,", byte) == nullptr) {
            text[len++] = (char)(byte == ',' ? '.' : byte);
        }
    }
    text[len] = '\0';
    char *end;
    bool has_exponent = strpbrk(text, "eE") != nullptr;
    *number =
        (struct number){fabs(strtod(text, &end)), has_exponent, !has_exponent && len == id.len};
    return end > text && *end == '\0' && strspn(text, "0123456789.+-eE") == len;
}

static bool is_same_number(struct bytes id, struct bytes original, bool has_decimal_comma)
{
    struct number shown;
    struct number exact;
    if (!parse_number(id, has_decimal_comma, &shown) ||
        !parse_number(original, has_decimal_comma, &exact)) {
        return false;
    }
    if (shown.is_plain && exact.is_plain && id.len > original.len) {
        return false; /* only a number format adds zeros */
    }
    /* Lost digits are shown as zeros. Any other long number is a neighbor of the original. */
    bool may_be_rounded = id.data[id.len - 1] == '0';
    if (!shown.has_exponent && !may_be_rounded && shown.magnitude * STORED_ERROR >= 1) {
        return false;
    }
    return fabs(shown.magnitude - exact.magnitude) <=
           exact.magnitude * (shown.has_exponent ? EXPONENT_ERROR : STORED_ERROR);
}

/* ---- dates and times ---- */

constexpr size_t FIELDS_MAX = 6;
constexpr int MONTHS = 12;
constexpr int DAYS_MAX = 31;
constexpr int FIRST_YEAR = 1900;
constexpr int FIRST_CURRENT_YEAR = 25; /* of the century */
constexpr time_t DAY_NUMBER_OF_1970 = 25'569;
constexpr time_t DAY_SECONDS = 86'400;

/* The numbers of a date or a time. Their order depends on the locale. */
struct fields {
    int each[FIELDS_MAX];
    size_t count;
    bool has_words;
};

/* Returns the number of the month whose name begins with the word, or 0. */
static int month_of(struct bytes word)
{
    const char *const *const names[] = {
        COLUMN_NAMES("january", "januar", "jänner", "janvier", "enero", "gennaio"),
        COLUMN_NAMES("february", "février", "fevereiro"),
        COLUMN_NAMES("march", "märz", "mrz", "mars", "marzo", "mrt"),
        COLUMN_NAMES("april", "avril", "abril"),
        COLUMN_NAMES("mayo", "maio", "maggio", "mei", "maj"),
        COLUMN_NAMES("june", "juni", "juin", "giugno"),
        COLUMN_NAMES("july", "juli", "juillet", "luglio"),
        COLUMN_NAMES("august", "août", "agosto"),
        COLUMN_NAMES("september", "settembre"),
        COLUMN_NAMES("october", "oktober", "ottobre", "outubro"),
        COLUMN_NAMES("november"),
        COLUMN_NAMES("december", "dezember", "décembre", "dicembre"),
    };
    for (int month = 0; word.len >= 3 && month < MONTHS; month++) {
        for (const char *const *name = names[month]; *name != nullptr; name++) {
            if (begins_ignoring_case(bytes_of_string(*name), word)) {
                return month + 1;
            }
        }
    }
    return 0;
}

static bool is_letter(uint8_t byte)
{
    return byte >= 0x80 || isalpha(byte);
}

/* Returns the digits, the letters or the one other byte with which the text begins. */
static struct bytes first_token(struct bytes text)
{
    size_t len = 1;
    while (len < text.len && ((isdigit(text.data[0]) && isdigit(text.data[len])) ||
                              (is_letter(text.data[0]) && is_letter(text.data[len])))) {
        len++;
    }
    return bytes_of(text.data, len);
}

static bool is_separator(struct bytes token, struct bytes rest)
{
    if (!is_letter(token.data[0])) {
        return strchr(" -/.,:", token.data[0]) != nullptr;
    }
    return column_matches(token, COLUMN_NAMES("am", "pm", "年", "月", "日", "년", "월", "일")) ||
           (column_is_named(token, "t") && rest.len > 0);
}

/* Returns the token as a field of a date, or -1. */
static int field_of(struct bytes token)
{
    if (!isdigit(token.data[0])) {
        return month_of(token) != 0 ? month_of(token) : -1;
    }
    int value = 0;
    for (size_t i = 0; i < token.len && i < 4; i++) {
        value = value * 10 + (token.data[i] - '0');
    }
    return token.len <= 2 || (token.len == 4 && value >= FIRST_YEAR) ? value : -1;
}

/* Returns false unless the id has at least two fields, of which one can be a month. */
static bool parse_date(struct bytes id, struct fields *fields)
{
    bool has_month = false;
    *fields = (struct fields){};
    while (id.len > 0) {
        struct bytes token = first_token(id);
        id = bytes_of(id.data + token.len, id.len - token.len);
        fields->has_words = fields->has_words || is_letter(token.data[0]);
        if (is_separator(token, id)) {
            continue;
        }
        int field = field_of(token);
        if (field < 0 || fields->count == FIELDS_MAX) {
            return false;
        }
        fields->each[fields->count++] = field;
        has_month = has_month || (field >= 1 && field <= MONTHS);
    }
    return fields->count >= 2 && has_month;
}

/* Removes the field, of which a year may be written with two digits. */
static bool take_field(struct fields *fields, int field)
{
    for (size_t i = 0; i < fields->count; i++) {
        int other = fields->each[i];
        if (other == field || other % 100 == field || other == field % 100) {
            fields->each[i] = fields->each[--fields->count];
            return true;
        }
    }
    return false;
}

/* Without its format, a date is shown as a number of days since 1900. */
static bool parse_day_number(struct bytes id, struct fields *fields)
{
    if (id.len != strlen("46366") || !isdigit(id.data[0]) || first_token(id).len != id.len) {
        return false;
    }
    time_t days = 0;
    for (size_t i = 0; i < id.len; i++) {
        days = days * 10 + (id.data[i] - '0');
    }
    time_t seconds = (days - DAY_NUMBER_OF_1970) * DAY_SECONDS;
    struct tm date;
    if (gmtime_r(&seconds, &date) == nullptr) {
        return false;
    }
    *fields = (struct fields){.each = {FIRST_YEAR + date.tm_year, date.tm_mon + 1, date.tm_mday},
                              .count = 3};
    return true;
}

/* A spreadsheet reorders a date only if it names the month or shows a year. The year is first with
 * four digits, or last with at least two. */
static bool is_date_format(struct bytes id, const struct fields *shown,
                           const struct fields *entered)
{
    if (shown->count == 2) {
        return shown->has_words || shown->each[0] == entered->each[0];
    }
    return shown->each[0] >= FIRST_YEAR || !isdigit(id.data[id.len - 1]) ||
           isdigit(id.data[id.len - 2]);
}

/* A spreadsheet completes two fields with the first day of the month or with the current year, and
 * a time with zeros. */
static bool is_completion(const struct fields *added, const struct fields *entered)
{
    bool is_complete = entered->count > 2;
    bool has_year = entered->each[0] > DAYS_MAX || entered->each[1] > DAYS_MAX;
    for (size_t i = 0; i < added->count; i++) {
        int field = added->each[i];
        if (field == 0) {
            continue;
        }
        if (is_complete || (field != 1 && (has_year || field % 100 < FIRST_CURRENT_YEAR))) {
            return false;
        }
        is_complete = true;
    }
    return true;
}

static bool is_same_date(struct bytes id, struct bytes original)
{
    struct fields entered;
    struct fields shown;
    bool is_same = parse_date(original, &entered) &&
                   (parse_day_number(id, &shown) ||
                    (parse_date(id, &shown) && is_date_format(id, &shown, &entered)));
    for (size_t i = 0; is_same && i < entered.count; i++) {
        is_same = take_field(&shown, entered.each[i]);
    }
    return is_same && is_completion(&shown, &entered);
}

bool id_is_altered_form(struct bytes id, struct bytes original)
{
    struct bytes stem = without_padding(id);
    struct bytes original_stem = without_padding(original);
    if (stem.len == 0 || original_stem.len == 0) {
        return stem.len == original_stem.len;
    }
    return (stem.len == original_stem.len && begins_ignoring_case(stem, original_stem)) ||
           is_same_number(stem, original_stem, false) ||
           is_same_number(stem, original_stem, true) || is_same_date(id, original);
}

/*
 * value_fuzz.c - what people type and cells hold: numbers, times, amounts, addresses, words that
 * are nearly known. Each is refused in one line, or has one meaning, which our own form of it has,
 * too.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/address.h"
#include "base/amount.h"
#include "base/first_bytes.h"
#include "base/limits.h"
#include "cli/moment.h"
#include "cli/spelling.h"
#include "files/cell.h"
#include "files/cell_time.h"
#include "output/json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* 2026-12-23, in a zone with summer time. */
#define NOW_MS INT64_C(1766500000000)
#define ZONE   "CET-1CEST,M3.5.0,M10.5.0/3"

/* moment.c's own way of saying so is not used here, nor is the clock. */
bool cli_usage_error(struct cli *cli, const char *text)
{
    (void)cli;
    (void)text;
    return false;
}

int64_t clock_wall_ms(void)
{
    return NOW_MS;
}

static void fail(const char *what, const char *text)
{
    fprintf(stderr, "%s: \"%s\"\n", what, text);
    abort();
}

/* ---- numbers ---- */

static void take_number(const char *text)
{
    struct error error;
    int64_t number;
    int64_t again;
    char plain[32];
    bool taken =
        cell_number(bytes_of_string(text), -LIMIT_QUANTITY, LIMIT_QUANTITY, &number, &error);
    if (taken) {
        snprintf(plain, sizeof plain, "%" PRId64, number);
        if (number < -LIMIT_QUANTITY || number > LIMIT_QUANTITY ||
            !cell_number(bytes_of_string(plain), -LIMIT_QUANTITY, LIMIT_QUANTITY, &again, &error) ||
            again != number) {
            fail("a number", text);
        }
    }
    /* Digits are what C takes them for. */
    size_t sign = *text == '-';
    if (text[sign] != '\0' && text[sign + strspn(text + sign, "0123456789")] == '\0') {
        errno = 0;
        long long known = strtoll(text, NULL, 10);
        bool fits = errno == 0 && known >= -LIMIT_QUANTITY && known <= LIMIT_QUANTITY;
        if (fits != taken || (taken && known != number)) {
            fail("digits", text);
        }
    }
}

static void take_amount(const char *text, const struct amount_unit *units)
{
    char plain[32];
    uint64_t amount;
    uint64_t again;
    if (amount_parse(text, units, 1, &amount)) {
        amount_print(amount, units, plain, sizeof plain);
        if (!amount_parse(plain, units, 1, &again) || again != amount) {
            fail("an amount", text);
        }
    }
}

/* ---- times ---- */

static void take_time(const char *text)
{
    struct error error;
    char plain[TIME_TEXT_BYTES];
    int64_t time_ms;
    int64_t again;
    if (cell_time(bytes_of_string(text), &time_ms, &error) && time_ms >= 0 &&
        time_ms <= LIMIT_TIME_MS) {
        time_text(time_ms, plain);
        if (!cell_time(bytes_of_string(plain), &again, &error) || again != time_ms) {
            fail("a time", text);
        }
    }
    if (cell_duration(bytes_of_string(text), &time_ms, &error) && time_ms <= 0) {
        fail("a span of time", text);
    }
}

static void take_moments(const char *text, const char *other)
{
    struct error error;
    int64_t past_ms;
    int64_t end_ms;
    if (moment_parse(text, MOMENT_PAST, NOW_MS, &past_ms, &error) &&
        (past_ms <= 0 || past_ms > NOW_MS + 3600000)) {
        fail("a time that has been", text);
    }
    if (moment_parse(text, MOMENT_FUTURE, NOW_MS, &end_ms, &error) && end_ms <= 0) {
        fail("a time ahead", text);
    }
    const struct period period = {.since = text, .until = other};
    if (period_parse(&period, NOW_MS, &past_ms, &end_ms, &error) && end_ms <= past_ms) {
        fail("from here until there", text);
    }
}

/* ---- places ---- */

static void take_address(const char *text)
{
    struct address address;
    struct address again;
    struct error error;
    char plain[LIMIT_ADDRESS_BYTES + 1];
    for (enum address_use use = ADDRESS_TO_LISTEN; use <= ADDRESS_TO_ADVERTISE; use++) {
        if (!address_parse(text, use, &address, &error)) {
            continue;
        }
        address_format(&address, plain);
        if (!address_parse(plain, use, &again, &error) || again.kind != address.kind ||
            again.port != address.port || strcmp(again.host, address.host) != 0) {
            fail("an address", text);
        }
    }
}

/* What the first bytes have told, the next ones don't change. */
static void take_first_bytes(struct bytes input)
{
    enum first_bytes known = FIRST_BYTES_TOO_FEW;
    for (size_t len = 0; len <= input.len && len < 100; len++) {
        enum first_bytes now = first_bytes_classify(bytes_of(input.data, len));
        if (known != FIRST_BYTES_TOO_FEW && now != known) {
            abort();
        }
        known = now;
    }
}

static void take_word(const char *text, const char *other)
{
    struct spelling spelling = spelling_of(text);
    if (*text != '\0' && !spelling_try_word(&spelling, text) && strlen(text) <= 64) {
        fail("not near to itself", text);
    }
    spelling = spelling_of(text);
    (void)spelling_try_word(&spelling, other);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (getenv("TZ") == NULL) {
        setenv("TZ", ZONE, 1);
    }
    char *text = memory_zalloc(size + 1);
    memcpy(text, data, size);
    /* Two of them, if a line break stands between. */
    char *other = strchr(text, '\n');
    if (other != NULL) {
        *other++ = '\0';
    }
    other = other != NULL ? other : text;
    take_number(text);
    take_amount(text, amount_bytes);
    take_amount(text, amount_ms);
    take_time(text);
    take_moments(text, other);
    take_address(text);
    take_word(text, other);
    take_first_bytes(bytes_of(data, size));
    free(text);
    return 0;
}

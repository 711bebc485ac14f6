/* trace_options.c - parses the collector's address and the sampling fraction. */
#include "daemon/trace_options.h"

#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "base/bytes.h"

#define MAX_FRACTION_DIGITS 18

/* Parses a decimal fraction from 0 to 1, such as "0.05", independently of the locale. */
static bool parse_fraction(const char *text, double *fraction)
{
    static const char digits[] = "0123456789";
    double digit_weight = 1;
    size_t integer_digits = strspn(text, digits);
    const char *decimals = text + integer_digits;
    if (*decimals == '.') {
        decimals++;
    }
    size_t decimal_digits = strspn(decimals, digits);
    size_t digit_count = integer_digits + decimal_digits;
    *fraction = 0;
    if (digit_count == 0 || digit_count > MAX_FRACTION_DIGITS || decimals[decimal_digits] != '\0') {
        return false;
    }
    for (size_t i = 0; i < integer_digits; i++) {
        *fraction = *fraction * 10 + (text[i] - '0');
    }
    for (size_t i = 0; i < decimal_digits; i++) {
        digit_weight /= 10;
        *fraction += digit_weight * (decimals[i] - '0');
    }
    return *fraction <= 1;
}

bool trace_options_parse(struct raw_options *raw_options, int to_option, int sample_option,
                         char **to, double *sample, struct error *error)
{
    struct address address;
    const char *collector = raw_options->value[to_option];
    raw_options_set_default(raw_options, sample_option, DEFAULT_TRACE_SAMPLE, "default");
    if (!parse_fraction(raw_options->value[sample_option], sample)) {
        return error_set(
            error, "%s: '%.100s' is not a fraction from 0 to 1, such as 0.01 for one call in 100",
            raw_options->where[sample_option], raw_options->value[sample_option]);
    }
    if (collector == NULL || collector[0] == '\0') {
        return true;
    }
    *to = memory_strdup(collector);
    return address_parse(collector, ADDRESS_TO_CONNECT, &address, error) ||
           error_wrap(error, "%s", raw_options->where[to_option]);
}

/* trace_options.c - parses the collector's address and the sampling fraction. */
#include "daemon/trace_options.h"

#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "base/bytes.h"

/* Parses a decimal fraction from 0 to 1, such as "0.05", independently of the locale. */
static bool parse_share(const char *text, double *share)
{
    static const char digits[] = "0123456789";
    double part = 1;
    size_t whole = strspn(text, digits);
    size_t parts = text[whole] == '.' ? strspn(text + whole + 1, digits) : 0;
    *share = 0;
    if (whole + parts == 0 || whole + parts > 18 ||
        text[whole + parts + (text[whole] == '.')] != '\0') {
        return false;
    }
    for (size_t i = 0; i < whole; i++) {
        *share = *share * 10 + (text[i] - '0');
    }
    for (size_t i = 0; i < parts; i++) {
        part /= 10;
        *share += part * (text[whole + 1 + i] - '0');
    }
    return *share <= 1;
}

bool trace_options_take(struct raw_options *raw_options, int to_option, int sample_option,
                        char **to, double *sample, struct error *error)
{
    struct address address;
    const char *collector = raw_options->value[to_option];
    raw_options_set_default(raw_options, sample_option, DEFAULT_TRACE_SAMPLE, "default");
    if (!parse_share(raw_options->value[sample_option], sample)) {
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

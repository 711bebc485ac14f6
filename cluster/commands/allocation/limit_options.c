/* limit_options.c - parses --limit and --limit-until, which set an order's purchase limits. */
#include "limit_options.h"

#include "cli/moment.h"

/* Parses --limit-until, which must be an absolute time, that is, one with a date. Text without a
 * date is rejected here, so that the error can ask for an absolute time. Text with a date is passed
 * to parse_time_argument, which reports any other error. */
static bool parse_until(struct cli *cli, const char *text, int64_t *until_ms)
{
    struct error ignored;
    bool is_time = moment_parse(text, MOMENT_FUTURE, clock_wall_ms(), until_ms, &ignored);
    if (is_time && !moment_is_absolute(text)) {
        return cli_fail(cli, EXIT_CODE_USAGE,
                        "--limit-until: '%s' is relative to now. The ledger keeps a counter for "
                        "each key and end time, so a later order could start a new counter. Use an "
                        "absolute time, such as 2026-11-20 or 2026-11-20T18:00Z",
                        text);
    }
    if (!is_time && !moment_is_absolute(text)) {
        return cli_fail(cli, EXIT_CODE_USAGE,
                        "--limit-until: '%s' is not a valid time; use a value such as 2026-11-20 "
                        "or 2026-11-20T18:00Z",
                        text);
    }
    return parse_time_argument(cli, "--limit-until", text, MOMENT_FUTURE, until_ms);
}

/* Returns the '=' that ends the key, or NULL. A key may itself contain '=', as base64 does, so this
 * is the first '=' that is followed by a number and then by ':' or the end of the text. */
static char *find_end_of_key(char *text)
{
    for (char *equals = strchr(text, '='); equals != NULL; equals = strchr(equals + 1, '=')) {
        size_t digits = strspn(equals + 1, "0123456789");
        char next = equals[1 + digits];
        if (digits > 0 && (next == ':' || next == '\0')) {
            return equals;
        }
    }
    return NULL;
}

/* Parses KEY=MAX[:SKU], and overwrites the separators with NULs. */
static bool parse_limit(char *text, hf_purchase_limit *limit, struct error *error)
{
    char *equals = find_end_of_key(text);
    if (equals == NULL) {
        return error_set(error,
                         "--limit: \"%.200s\" is not of the form KEY=MAX or KEY=MAX:SKU, such as "
                         "c-17=2",
                         text);
    }
    char *rest = equals + 1;
    *equals = '\0';
    const char *maximum = strsep(&rest, ":");
    limit->key = text;
    limit->sku = rest;
    return check_id("the key of --limit", bytes_of_string(text), error) &&
           parse_number("--limit", maximum, 0, LIMIT_QUANTITY, &limit->maximum, error) &&
           (rest == NULL || check_id("the SKU of --limit", bytes_of_string(rest), error));
}

static bool has_sku(const hf_command *command, const char *sku)
{
    for (size_t i = 0; i < command->line_count; i++) {
        if (strcmp(command->lines[i].sku, sku) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns whether a limit with this key applies to a line. A limit without a SKU applies to all. */
static bool key_matches_line(const struct limit_options *options, const char *key,
                             const hf_command *command)
{
    for (size_t i = 0; i < options->count; i++) {
        const hf_purchase_limit *limit = &options->parsed[i];
        /* NOLINTNEXTLINE(clang-analyzer-core.NonNullParamChecker): parse_limit has set each key */
        if (strcmp(limit->key, key) == 0 && (limit->sku == NULL || has_sku(command, limit->sku))) {
            return true;
        }
    }
    return false;
}

bool limit_options_apply(struct cli *cli, struct limit_options *options, hf_request *order)
{
    int64_t until_ms;
    if (options->count == 0) {
        return true;
    }
    if (!parse_until(cli, options->until, &until_ms)) {
        return false;
    }
    for (size_t i = 0; i < options->count; i++) {
        struct error error;
        hf_purchase_limit *limit = &options->parsed[i];
        *limit = (hf_purchase_limit){.until_ms = until_ms};
        /* Casting away const is safe: the text points into argv, which is writable. */
        if (!parse_limit((char *)options->texts[i], limit, &error)) {
            return cli_usage_error(cli, error.text);
        }
    }
    /* A limit may name a SKU that is not in the order, because a later edit may add that SKU, or
     * because its key caps several SKUs together. If nothing matches the key, it may be a typo. */
    for (size_t i = 0; i < options->count; i++) {
        const hf_purchase_limit *limit = &options->parsed[i];
        if (limit->sku != NULL && !key_matches_line(options, limit->key, &order->command)) {
            cli_note(cli, "--limit names the SKU %s, which is in none of these lines", limit->sku);
        }
    }
    order->purchase_limits = options->parsed;
    order->purchase_limits_count = options->count;
    return true;
}

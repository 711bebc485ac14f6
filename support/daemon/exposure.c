/* exposure.c - see exposure.h. */
#include "daemon/exposure.h"

#include "base/bytes.h"
#include "base/listening.h"
#include "base/manual_page.h"
#include "daemon/log.h"

static bool check_single_value(const struct raw_options *raw_options, int option,
                               struct error *error)
{
    unsigned line = raw_options->conflicting_line[option];
    return line == 0 ||
           error_set(error,
                     "%s:%u: %s has another value earlier in the file; keep only one of them",
                     raw_options->value[raw_options->list->config], line,
                     raw_options->list->rows[option].name);
}

/* Sets the error for the broken rules, whose bits are set in `broken`. */
static void describe(const struct option_list *list, const struct exposure_rule *rules,
                     size_t count, unsigned broken, struct error *error)
{
    const struct exposure_rule *first = &rules[__builtin_ctz(broken)];
    struct buffer secure = {0};
    struct buffer open = {0};
    for (size_t i = 0; i < count; i++) {
        if ((broken >> i & 1) != 0) {
            const char *name = list->rows[rules[i].option].name;
            buffer_printf(&secure, "%s`%s = %s`", secure.len > 0 ? " and " : "", name,
                          rules[i].secure);
            buffer_printf(&open, "%s`%s = off`", open.len > 0 ? " and " : "", name);
        }
    }
    error_set(error,
              "other machines can reach %s, and the option %s is not set, so anyone could %s. Set "
              "%.*s (see %s). To stay unprotected on a network that you "
              "trust, set %.*s",
              first->address, list->rows[first->option].name, first->risk, (int)secure.len,
              (const char *)secure.data, manual_page("docs/operating/security.md").text,
              (int)open.len, (const char *)open.data);
    buffer_free(&secure);
    buffer_free(&open);
}

enum exposure_outcome exposure_check(const struct raw_options *raw_options,
                                     const struct exposure_rule *rules, size_t count,
                                     struct error *error)
{
    unsigned broken = 0;
    for (size_t i = 0; i < count; i++) {
        const struct exposure_rule *rule = &rules[i];
        bool is_loopback;
        if (!check_single_value(raw_options, rule->option, error)) {
            return EXPOSURE_REFUSED;
        }
        if (rule->address == NULL || raw_options->value[rule->option] != NULL) {
            continue;
        }
        if (!listening_is_loopback(rule->address, &is_loopback, error)) {
            return EXPOSURE_UNRESOLVED;
        }
        if (!is_loopback) {
            broken |= 1u << i;
        }
    }
    if (broken == 0) {
        return EXPOSURE_ALLOWED;
    }
    describe(raw_options->list, rules, count, broken, error);
    return EXPOSURE_REFUSED;
}

void exposure_warn(const char *address, const char *message)
{
    struct error reported_by_listen;
    bool is_loopback;
    if (listening_is_loopback(address, &is_loopback, &reported_by_listen) && !is_loopback) {
        log_warning("access", LOG_TEXT("message", message), LOG_TEXT("address", address));
    }
}

/* option_list.c - finds options by name, parses numeric values, and formats the help text. */
#include "daemon/option_list.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/amount.h"

/* ---- names ---- */

/* Returns the length of the leading dashes, plus that of `prefix` if it follows them. */
static size_t prefix_len(const char *prefix, const char *name, size_t len)
{
    size_t prefix_bytes = strlen(prefix);
    size_t dashes = 0;
    while (dashes < len && name[dashes] == '-') {
        dashes++;
    }
    bool has_prefix =
        len - dashes > prefix_bytes && strncasecmp(name + dashes, prefix, prefix_bytes) == 0;
    return dashes + (has_prefix ? prefix_bytes : 0);
}

static bool is_name(const char *name, size_t len, const char *row)
{
    for (size_t i = 0; i < len; i++) {
        char normalized = name[i] == '_' ? '-' : (char)tolower((unsigned char)name[i]);
        if (row[i] != normalized) {
            return false; /* also stops at the end of the row's name */
        }
    }
    return row[len] == '\0';
}

int option_find(const struct option_list *list, const char *name, size_t len)
{
    size_t skipped = prefix_len(list->environment, name, len);
    for (int i = 0; i < list->count; i++) {
        if (is_name(name + skipped, len - skipped, list->rows[i].name)) {
            return i;
        }
    }
    return -1;
}

/* ---- numbers ---- */

/* An upper bound of this size or more is effectively unlimited, and is not displayed. */
#define UNLIMITED_THRESHOLD (UINT64_C(1) << 40)

void option_print_number(const struct option_row *row, uint64_t number, char *out, size_t size)
{
    if (row->kind == OPTION_BYTES && number > 0) {
        amount_print(number, amount_bytes, out, size);
    } else {
        snprintf(out, size, "%" PRIu64, number);
    }
}

static void print_range(const struct option_row *row, char *out, size_t size)
{
    char low[32];
    char high[32];
    option_print_number(row, row->low, low, sizeof low);
    option_print_number(row, row->high, high, sizeof high);
    const char *zero = row->or_zero ? ", or 0" : "";
    if (row->high >= UNLIMITED_THRESHOLD) {
        snprintf(out, size, "%s or more%s", low, zero);
    } else {
        snprintf(out, size, "%s to %s%s", low, high, zero);
    }
}

bool option_number(const struct option_row *row, const char *text, uint64_t *number,
                   struct error *why)
{
    static const struct amount_unit none[] = {{NULL, 0}};
    const struct amount_unit *units = none;
    const char *malformed = "not a number";
    if (row->kind == OPTION_BYTES) {
        units = amount_bytes;
        malformed = "not a number or a size such as 64MiB";
    } else if (row->kind == OPTION_MS) {
        units = amount_ms;
        malformed = "not a number or a duration such as 500ms";
    }
    bool is_number = amount_parse(text, units, 1, number);
    if (is_number &&
        ((*number >= row->low && *number <= row->high) || (*number == 0 && row->or_zero))) {
        return true;
    }
    char range[96];
    print_range(row, range, sizeof range);
    return error_set(why, "'%.100s' is %s (allowed: %s)", text,
                     is_number ? "out of range" : malformed, range);
}

void option_print_bounds(const struct option_row *row, char *out, size_t size)
{
    char initial[96] = "";
    char range[96] = "";
    if (row->default_text != NULL) {
        snprintf(initial, sizeof initial, "default: %s", row->default_text);
    } else if (row->initial > 0) {
        char number[32];
        option_print_number(row, row->initial, number, sizeof number);
        snprintf(initial, sizeof initial, "default: %s", number);
    }
    /* Only numeric options have an upper bound. A range that excludes nothing is not shown. */
    if (row->high > 0 && (row->low > 0 || row->high < UNLIMITED_THRESHOLD)) {
        print_range(row, range, sizeof range);
    }
    snprintf(out, size, "%s%s%s", initial, *initial != '\0' && *range != '\0' ? "; " : "", range);
}

void option_list_print(const struct option_list *list)
{
    for (int i = 0; i < list->count; i++) {
        const struct option_row *row = &list->rows[i];
        char left[48];
        char bounds[192];
        snprintf(left, sizeof left, "--%s %s", row->name, row->value);
        option_print_bounds(row, bounds, sizeof bounds);
        printf("  %-36s %s%s%s%s\n", left, row->help, *bounds != '\0' ? " (" : "", bounds,
               *bounds != '\0' ? ")" : "");
    }
    printf("  %-36s %s\n  %-36s %s\n  %-36s %s\n\n", "--check-config",
           "validate and print the configuration, then exit", "--help", "print this help",
           "--version", "print the version");
    printf("Each option can also be set in the environment as %sNAME or in the --config file.\n"
           "Flags override the environment, which overrides the file.\n"
           "SIGHUP reloads the configuration. These options apply immediately; the others need a "
           "restart:\n",
           list->environment);
    /* The first name is preceded by an indent, and each later one by a comma. */
    const char *separator = "   ";
    for (int i = 0; i < list->count; i++) {
        if (list->rows[i].reloads) {
            printf("%s %s", separator, list->rows[i].name);
            separator = ",";
        }
    }
    printf("\n\n");
}

/*
 * arguments.c - the command-line parser, which is driven by a subcommand's table of options.
 *
 * Each argument is an operand, an option or `--`. An option's value is in the same argument or in
 * the next one. Operands are moved to the front of argv in order.
 *
 * Parsing stops at the first error: an unknown option, a value that is missing, out of range or not
 * UTF-8, or the wrong number of operands.
 */
#include "arguments.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/amount.h"
#include "base/limits.h"
#include "kept_text.h"
#include "moment.h"
#include "spelling.h"

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* ---- values ---- */

bool parse_number(const char *what, const char *text, int64_t min, int64_t max, int64_t *out,
                  struct error *error)
{
    bool has_sign = *text == '-' || *text == '+';
    const char *digits = has_sign ? text + 1 : text;
    /* Check the syntax first, because strtoll also accepts leading spaces. */
    bool well_formed = *digits != '\0' && digits[strspn(digits, "0123456789")] == '\0';
    if (!well_formed) {
        /* Recognize digits with separators, such as 1,000 or 1_000, to give a hint. */
        bool grouped =
            strpbrk(text, ",._' ") != NULL && strspn(text, "0123456789,._' ") == strlen(text);
        return error_set(error, "%s: \"%.64s\" is not a whole number%s", what, text,
                         grouped ? "; use digits only, without separators" : "");
    }
    errno = 0;
    long long value = strtoll(text, NULL, 10);
    if (errno == ERANGE || value < min || value > max) {
        return error_set(error, "%s: %.64s is not between %" PRId64 " and %" PRId64, what, text,
                         min, max);
    }
    *out = value;
    return true;
}

bool parse_duration_ms(const char *what, const char *text, int64_t min_ms, int64_t max_ms,
                       int64_t *out_ms, struct error *error)
{
    uint64_t ms;
    /* A number without a unit is in seconds, so it is multiplied by 1000. */
    if (!amount_parse(text, amount_ms, 1000, &ms)) {
        return error_set(error, "%s: \"%.64s\" is not a duration such as 500ms, 10s or 1h30m", what,
                         text);
    }
    if (ms < (uint64_t)min_ms || ms > (uint64_t)max_ms) {
        char min[32];
        char max[32];
        amount_print((uint64_t)min_ms, amount_ms, min, sizeof min);
        amount_print((uint64_t)max_ms, amount_ms, max, sizeof max);
        return error_set(error, "%s: %.64s is not between %s and %s", what, text, min, max);
    }
    *out_ms = (int64_t)ms;
    return true;
}

bool parse_host(const char *host, uint16_t port, struct address *out, struct error *error)
{
    char text[LIMIT_ADDRESS_BYTES + 1];
    struct error why;
    /* A host with a colon is an IPv6 address, which needs brackets before the port. */
    int len =
        snprintf(text, sizeof text, strchr(host, ':') != NULL ? "[%s]:%u" : "%s:%u", host, port);
    return (len < (int)sizeof text && address_parse(text, ADDRESS_TO_ADVERTISE, out, &why)) ||
           error_set(error, "'%.100s' is not a valid host name or IP address (omit the port)",
                     host);
}

static bool check_text(const char *what, struct bytes text, size_t max_bytes, struct error *error)
{
    if (text.len == 0) {
        return error_set(error, "%s is empty", what);
    }
    if (text.len > max_bytes) {
        return error_set(error, "%s is %zu bytes long; the maximum is %zu", what, text.len,
                         max_bytes);
    }
    if (!bytes_is_utf8(text)) {
        return error_set(error, "%s is not valid UTF-8", what);
    }
    return true;
}

bool check_id(const char *what, struct bytes id, struct error *error)
{
    return check_text(what, id, LIMIT_ID_BYTES, error);
}

/* Parses the QUANTITY[@WAREHOUSE] part of an order line. */
static bool parse_quantity(const char *text, struct line_argument *out, struct error *error)
{
    char *quantity = memory_strdup(text);
    quantity[strcspn(quantity, "@")] = '\0';
    bool is_valid =
        parse_number("the quantity", quantity, 1, LIMIT_QUANTITY, &out->quantity, error);
    free(quantity);
    if (!is_valid) {
        return false;
    }
    const char *at = strchr(text, '@');
    out->warehouse = at != NULL ? at + 1 : NULL;
    return at == NULL || check_id("the warehouse", bytes_of_string(at + 1), error);
}

bool parse_line(char *text, struct line_argument *out, struct error *error)
{
    char *equals = strrchr(text, '=');
    if (equals == NULL) {
        return error_set(error, "\"%.300s\" is not of the form SKU=QUANTITY[@WAREHOUSE]", text);
    }
    if (!check_id("the SKU", bytes_of(text, (size_t)(equals - text)), error) ||
        !parse_quantity(equals + 1, out, error)) {
        return error_wrap(error, "\"%.300s\"", text);
    }
    *equals = '\0';
    out->sku = text;
    return true;
}

/* ---- options ---- */

const struct command_option builtin_options[] = {
    {.kind = OPTION_FLAG, .name = "help", .letter = 'h', .help = "Show this help"},
    {.kind = OPTION_FLAG, .name = "version", .letter = 'V', .help = "Show the version"},
    {.kind = OPTION_END},
};

/* Finds an option by long name or by letter. To search by name, pass the name as the first `len`
 * bytes of `name`, and '\0' as `letter`. To search by letter, pass NULL as `name`. */
static const struct command_option *option_in(const struct command_option *table, const char *name,
                                              size_t len, char letter)
{
    for (const struct command_option *option = table; option->kind != OPTION_END; option++) {
        bool by_name =
            name != NULL && strlen(option->name) == len && memcmp(option->name, name, len) == 0;
        bool by_letter = letter != '\0' && option->letter == letter;
        if (by_name || by_letter) {
            return option;
        }
    }
    return NULL;
}

static const struct command_option *option_find(const struct command_syntax *syntax,
                                                const char *name, size_t len, char letter)
{
    const struct command_option *option = option_in(syntax->options, name, len, letter);
    return option != NULL ? option : option_in(syntax->common, name, len, letter);
}

const struct command_option *syntax_find_option(const struct command_syntax *syntax,
                                                const char *name)
{
    return option_find(syntax, name, strlen(name), '\0');
}

/* Returns true if `word` is one of the option's choices, such as "json" for --output. */
static bool is_choice_of(const struct command_option *option, const char *word)
{
    if (option->kind != OPTION_CHOICE || option->choices == NULL) {
        return false;
    }
    for (const char *const *choice = option->choices; *choice != NULL; choice++) {
        if (strcmp(*choice, word) == 0) {
            return true;
        }
    }
    return false;
}

/* Sets the error for an unknown option. For a long option, the error includes a suggestion:
 * - If the unknown name is one of an option's choices, the error suggests that option with that
 *   choice. For example, --json leads to "--output json".
 * - Otherwise the error suggests the option with the closest name. */
static bool refuse_unknown(const struct command_syntax *syntax, const char *word,
                           struct error *error)
{
    const struct command_option *const tables[] = {syntax->options, syntax->common,
                                                   builtin_options};
    const char *nearest = NULL;
    char name[64];
    snprintf(name, sizeof name, "%.*s", (int)strcspn(word, "="), word);
    struct spelling spelling = spelling_of(name + strspn(name, "-"));
    if (word[1] != '-') {
        return error_set(error, "unknown option %s", name);
    }
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        for (const struct command_option *option = tables[i]; option->kind != OPTION_END;
             option++) {
            if (is_choice_of(option, name + 2)) {
                return error_set(error, "unknown option %s; did you mean --%s %s?", name,
                                 option->name, name + 2);
            }
            if (spelling_try_word(&spelling, option->name)) {
                nearest = option->name;
            }
        }
    }
    return nearest != NULL
               ? error_set(error, "unknown option %s; did you mean --%s?", name, nearest)
               : error_set(error, "unknown option %s", name);
}

static bool option_choose(const struct command_option *option, const char *what, const char *value,
                          struct error *error)
{
    struct error choice_list = {0};
    for (int i = 0; option->choices[i] != NULL; i++) {
        /* Ignore case, because users may copy a value from a table that prints it in upper case. */
        if (strcasecmp(option->choices[i], value) == 0) {
            *(int *)option->target = i;
            return true;
        }
        size_t len = strlen(choice_list.text);
        snprintf(choice_list.text + len, sizeof choice_list.text - len, "%s%s", i > 0 ? ", " : "",
                 option->choices[i]);
    }
    return error_set(error, "%s: invalid value \"%.64s\"; expected one of %s%s%s", what, value,
                     choice_list.text, option->choice_hint != NULL ? ". " : "",
                     option->choice_hint != NULL ? option->choice_hint : "");
}

/* Saves a warehouse option for the caller to resolve. A repeated option reuses its entry. */
static void defer_warehouse(struct arguments *out, const struct command_option *option,
                            const char *text)
{
    size_t at = 0;
    while (out->warehouses[at].option != NULL && out->warehouses[at].option != option) {
        at++;
        assert(at < MAX_WAREHOUSE_OPTIONS);
    }
    out->warehouses[at].option = option;
    out->warehouses[at].text = text;
}

static bool append_value(const struct command_option *option, const char *what, const char *value,
                         struct error *error)
{
    size_t *count = option->target;
    if (*count == option->values_max) {
        return error_set(error, "%s is given more than %zu times", what, option->values_max);
    }
    option->values[(*count)++] = value;
    return check_text(what, bytes_of_string(value), (size_t)option->max, error);
}

void list_keep_all(struct buffer *kept, const char *earlier, const char *)
{
    buffer_printf(kept, "%s,", earlier);
}

static bool set_text(const struct command_option *option, const char *what, const char *value,
                     struct error *error)
{
    const char **target = option->target;
    if (option->merge != NULL && *target != NULL && *value != '\0') {
        struct buffer list = {0};
        option->merge(&list, *target, value);
        buffer_append(&list, value, strlen(value) + 1);
        value = kept_text((const char *)list.data);
        buffer_free(&list);
    }
    if (!check_text(what, bytes_of_string(value), (size_t)option->max, error)) {
        return false;
    }
    *target = value;
    return true;
}

static bool option_set(const struct command_option *option, const char *value,
                       struct arguments *out, struct error *error)
{
    char what[64];
    snprintf(what, sizeof what, "--%s", option->name);
    if (option->given != NULL) {
        *option->given = true;
    }
    switch (option->kind) {
    case OPTION_FLAG:
        *(bool *)option->target = true;
        return true;
    case OPTION_ANY_TEXT:
        if (*value == '\0') {
            *(const char **)option->target = value;
            return true;
        }
        /* fallthrough */
    case OPTION_TEXT:
        return set_text(option, what, value, error);
    case OPTION_NUMBER:
        return parse_number(what, value, option->min, option->max, option->target, error);
    case OPTION_TIME:
        if (option->needs_unit && is_digit(*value) && value[strspn(value, "0123456789")] == '\0') {
            return error_set(error,
                             "%s: %.20s has no unit; write %.20sd for days or %.20sh for hours",
                             what, value, value, value);
        }
        return parse_duration_ms(what, value, option->min, option->max, option->target, error);
    case OPTION_CHOICE:
        return option_choose(option, what, value, error);
    case OPTION_PAST:
    case OPTION_FUTURE:
        return moment_parse_option(what, value,
                                   option->kind == OPTION_PAST ? MOMENT_PAST : MOMENT_FUTURE,
                                   clock_wall_ms(), option->target, error);
    case OPTION_WAREHOUSE:
        defer_warehouse(out, option, value);
        return check_id(what, bytes_of_string(value), error);
    case OPTION_LIST:
        return append_value(option, what, value, error);
    case OPTION_END:
        break;
    }
    assert(false); /* unknown option kind */
    return false;
}

/* Like option_set, but also records the value of one of the subcommand's own options. */
static bool set_and_record(const struct command_syntax *syntax, const struct command_option *option,
                           const char *value, struct arguments *out, struct error *error)
{
    int64_t before = 0;
    memcpy(&before, option->target, option_size(option));
    if (!option_set(option, value, out, error)) {
        return false;
    }
    bool is_own = option_in(syntax->options, option->name, strlen(option->name), '\0') == option;
    if (!is_own || option->kind == OPTION_FLAG || option->kind == OPTION_LIST ||
        option->merge != NULL) {
        return true;
    }
    assert(option - syntax->options < MAX_OPTIONS);
    struct given_value *given = &out->values[option - syntax->options];
    /* Different texts can have the same value, such as 1m and 60s. A warehouse has none yet. */
    bool is_same_value = option->kind != OPTION_WAREHOUSE &&
                         memcmp(&before, option->target, option_size(option)) == 0;
    /* Wrapper scripts set a default --actor, as they do with global options. */
    bool may_override = strcmp(option->name, "actor") == 0;
    if (given->text != NULL && strcmp(given->text, value) != 0 && !is_same_value && !may_override) {
        return error_set(error,
                         "--%s is given twice, as \"%.64s\" and \"%.64s\"; give it only once",
                         option->name, given->text, value);
    }
    given->text = value;
    return true;
}

/* Returns the option that `word` would set if it is of the form --NAME or --NAME=VALUE, or NULL. */
static const struct command_option *long_option_of(const struct command_syntax *syntax,
                                                   const char *word)
{
    if (strncmp(word, "--", 2) != 0) {
        return NULL;
    }
    const struct command_option *option =
        option_find(syntax, word + 2, strcspn(word + 2, "="), '\0');
    return option != NULL && option->kind == OPTION_FLAG && strchr(word, '=') != NULL ? NULL
                                                                                      : option;
}

/* Parses the option at argv[*at]. Advances *at if the option's value is the next argument. */
static bool parse_option(const struct command_syntax *syntax, int argc, char **argv, int *at,
                         struct arguments *out, struct error *error)
{
    const char *word = argv[*at];
    const struct command_option *option;
    const char *value = NULL;
    if (word[1] == '-') {
        const char *name = word + 2;
        size_t len = strcspn(name, "=");
        option = option_find(syntax, name, len, '\0');
        value = name[len] == '=' ? name + len + 1 : NULL;
    } else {
        option = option_find(syntax, NULL, 0, word[1]);
        value = word[2] != '\0' ? word + 2 : NULL;
    }
    if (option == NULL) {
        return refuse_unknown(syntax, word, error);
    }
    if (option->kind == OPTION_FLAG) {
        if (value != NULL) {
            return error_set(error, "--%s takes no value", option->name);
        }
    } else if (value == NULL) {
        if (*at + 1 == argc) {
            return error_set(error, "--%s requires a value", option->name);
        }
        value = argv[++*at];
        const struct command_option *next = long_option_of(syntax, value);
        if (next != NULL) {
            return error_set(error,
                             "--%s requires a value, but is followed by the option --%s. Check for "
                             "an empty shell variable; if that is the value, write --%s=VALUE",
                             option->name, next->name, option->name);
        }
    }
    return set_and_record(syntax, option, value, out, error);
}

static bool is_flag(const char *word, const char *name, const char *letter)
{
    return strcmp(word, name) == 0 || strcmp(word, letter) == 0;
}

static bool is_like_line(const char *word)
{
    char copy[LIMIT_ID_BYTES + 1];
    struct line_argument line;
    struct error ignored;
    snprintf(copy, sizeof copy, "%s", word);
    return parse_line(copy, &line, &ignored);
}

static bool check_operand_count(const struct command_syntax *syntax, int count, char **operands,
                                struct error *error)
{
    if (count < syntax->operands_min) {
        if (count == 1 && strstr(syntax->operands, " SKU=") != NULL && is_like_line(operands[0])) {
            return error_set(
                error, "missing arguments: expected %s, but %.*s is missing before \"%.300s\"",
                syntax->operands, (int)strcspn(syntax->operands, " "), syntax->operands,
                operands[0]);
        }
        return count == 0
                   ? error_set(error, "missing arguments: expected %s", syntax->operands)
                   : error_set(error,
                               "missing arguments: expected %s, but nothing follows \"%.300s\"",
                               syntax->operands, operands[count - 1]);
    }
    if (syntax->operands_max >= 0 && count > syntax->operands_max) {
        return strstr(syntax->operands, "...") != NULL
                   ? error_set(error, "too many arguments: %d were given, and the maximum is %d",
                               count, syntax->operands_max)
                   : error_set(error, "unexpected argument \"%.300s\"",
                               operands[syntax->operands_max]);
    }
    return true;
}

bool argument_is_option(const char *word)
{
    return word[0] == '-' && word[1] != '\0' && !is_digit(word[1]);
}

bool arguments_parse(const struct command_syntax *syntax, int argc, char **argv,
                     struct arguments *out, struct error *error)
{
    *out = (struct arguments){.operands = argv};
    /* --help and --version work even if the rest of the command line is invalid. */
    for (int i = 0; i < argc && strcmp(argv[i], "--") != 0; i++) {
        out->help = out->help || is_flag(argv[i], "--help", "-h");
        out->version = out->version || is_flag(argv[i], "--version", "-V");
    }
    if (out->help || out->version) {
        return true;
    }
    bool options_ended = false;
    for (int i = 0; i < argc; i++) {
        const char *word = argv[i];
        if (options_ended || !argument_is_option(word)) {
            argv[out->operand_count++] = argv[i];
        } else if (strcmp(word, "--") == 0) {
            options_ended = true;
            out->are_operands_literal = out->operand_count == 0;
        } else if (!parse_option(syntax, argc, argv, &i, out, error)) {
            return false;
        }
    }
    return check_operand_count(syntax, out->operand_count, out->operands, error);
}

size_t option_size(const struct command_option *option)
{
    switch (option->kind) {
    case OPTION_FLAG:
        return sizeof(bool);
    case OPTION_TEXT:
    case OPTION_ANY_TEXT:
        return sizeof(const char *);
    case OPTION_CHOICE:
        return sizeof(int);
    case OPTION_WAREHOUSE:
        return sizeof(uint32_t);
    case OPTION_LIST:
        return sizeof(size_t);
    default:
        return sizeof(int64_t);
    }
}

static bool is_set(const struct command_syntax *syntax, const char *name)
{
    /* Without a `given` flag, an option counts as set if its target is not all zero bytes. No
     * target is larger than an int64_t. */
    static const int64_t zero;
    const struct command_option *option = syntax_find_option(syntax, name);
    assert(option != NULL);
    return option->given != NULL ? *option->given
                                 : memcmp(option->target, &zero, option_size(option)) != 0;
}

bool arguments_check_rules(const struct command_syntax *syntax, struct error *error)
{
    for (const struct command_option *option = syntax->options; option->kind != OPTION_END;
         option++) {
        bool set = is_set(syntax, option->name);
        if (!set && option->required) {
            return error_set(error, "--%s is required", option->name);
        }
        if (set && option->requires != NULL && !is_set(syntax, option->requires)) {
            return error_set(error, "--%s requires --%s", option->name, option->requires);
        }
        if (set && option->excludes != NULL && is_set(syntax, option->excludes)) {
            return error_set(error, "--%s and --%s cannot be used together", option->name,
                             option->excludes);
        }
    }
    return true;
}

void syntax_count_operands(struct command_syntax *syntax)
{
    syntax->operands_min = syntax->operands_max = 0;
    for (const char *word = syntax->operands; *word != '\0'; word += strspn(word, " ")) {
        bool is_optional = *word == '[';
        if (!is_optional) {
            syntax->operands_min++;
        }
        syntax->operands_max++;
        word += strcspn(word, " ");
    }
    if (strstr(syntax->operands, "...") != NULL) {
        syntax->operands_max = -1;
    }
}

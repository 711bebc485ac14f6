/*
 * run_options.c - parses and validates the command line of `chaos`, using a table of options.
 *
 * Parsing fails on an unknown option, a malformed or out-of-range value, an unknown workload or
 * nemesis, or conflicting options. The error message names the argument and says what is accepted.
 */
#include "run_options.h"

#include <errno.h>
#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/amount.h"

enum option_kind {
    KIND_TASK,
    KIND_FLAG,
    KIND_WORKLOAD,
    KIND_NEMESIS,
    KIND_FIRST,
    KIND_COUNT,
    KIND_TIME,
    KIND_SEED,
    KIND_TEXT
};

#define HOUR_MS INT64_C(3600000)

/* DEFAULT_TIME_MS is the default for --time. A soak test shortens the runs so that every workload
 * gets a turn. MIN_SOAK_RUN_MS is the minimum for such a run. RUN_OVERHEAD_MS estimates a run's
 * overhead for startup and analysis. */
#define DEFAULT_TIME_MS 120000
#define MIN_SOAK_RUN_MS 15000
#define RUN_OVERHEAD_MS 15000

#define DEFAULT_EXTEND_MS 600000

static const struct option {
    const char *name;
    const char *value; /* placeholder in the help text; NULL if the option takes no value */
    enum option_kind kind;
    size_t offset; /* offset in struct chaos_options; for KIND_TASK, an enum chaos_task */
    int64_t min;
    int64_t max;
    const char *help;
} option_table[] = {
    {"workload", "W", KIND_WORKLOAD, 0, 0, 0,
     "workload to run, or all for one run of each (default retail)"},
    {"nemesis", "N,...", KIND_NEMESIS, 0, 0, 0,
     "faults to inject: a list, none, or all that this machine supports (default all, which "
     "begins with partition-leader unless --first is given)"},
    {"first", "N,...", KIND_FIRST, 0, 0, 0,
     "nemeses to schedule before the others, such as those that earlier runs missed"},
    {"time", "T", KIND_TIME, offsetof(struct chaos_options, time_ms), 5000, 24 * HOUR_MS,
     "minimum duration of load and faults, as 90s, 2m, 1h (default 2m; a soak test shortens it so "
     "that every workload runs)"},
    {"extend", "T", KIND_TIME, offsetof(struct chaos_options, extend_ms), 0, 24 * HOUR_MS,
     "continue for up to this long after --time, until the run has enough operations and faults "
     "(default 10m; 0: never)"},
    {"seed", "S", KIND_SEED, offsetof(struct chaos_options, seed), 0, 0,
     "random seed for workloads and faults (default: a new one, which is printed)"},
    {"nodes", "K", KIND_COUNT, offsetof(struct chaos_options, node_count), 1, CHAOS_NODES_MAX,
     "number of nodes in the cluster (default 5)"},
    {"clients", "C", KIND_COUNT, offsetof(struct chaos_options, client_count), 1, CHAOS_CLIENTS_MAX,
     "number of concurrent clients (default 20)"},
    {"rate", "R", KIND_COUNT, offsetof(struct chaos_options, rate), 1, 100000,
     "maximum operations per second, summed over all clients (default 800)"},
    {"narrow", "M", KIND_COUNT, offsetof(struct chaos_options, narrow_mbits), 1, 100000,
     "limit each link of node 1 to this many Mbit/s for the whole run (default: no limit)"},
    {"soak", "T", KIND_TIME, offsetof(struct chaos_options, soak_ms), 60000, 240 * HOUR_MS,
     "cycle through the workloads with new seeds for this long, or until a run is not "
     "valid"},
    {"planted", "BUG", KIND_TEXT, offsetof(struct chaos_options, planted), 0, 0,
     "nodes run with this bug, planted on purpose (docs/internals/simulator.md)"},
    {"program", "FILE", KIND_TEXT, offsetof(struct chaos_options, program), 0, 0,
     "the holdfastd to test (default: this build's holdfastd, or holdfastd-planted with "
     "--planted)"},
    {"upgrade-from", "FILE", KIND_TEXT, offsetof(struct chaos_options, upgrade_from), 0, 0,
     "create the cluster with this holdfastd of an earlier ledger version, replace its nodes, and "
     "raise the version halfway through the run"},
    {"store", "DIR", KIND_TEXT, offsetof(struct chaos_options, store), 0, 0,
     "where runs are kept (default store)"},
    {"disk-faults", "LIB", KIND_TEXT, offsetof(struct chaos_options, disk_faults), 0, 0,
     "the preloaded library that makes disks fail (default: that of this build)"},
    {"faketime", "LIB", KIND_TEXT, offsetof(struct chaos_options, faketime), 0, 0,
     "libfaketimeMT, for clock faults (default: the system's)"},
    {"tls", NULL, KIND_FLAG, offsetof(struct chaos_options, has_tls), 0, 0,
     "require TLS between all nodes and clients"},
    {"list", NULL, KIND_TASK, CHAOS_LIST, 0, 0, "list all workloads and nemeses, and exit"},
    {"help", NULL, KIND_TASK, CHAOS_HELP, 0, 0, "show this help"},
};
#define OPTION_COUNT (sizeof option_table / sizeof *option_table)

/* Parses a decimal number of at most `max`. The limit is tested before each multiplication, so
 * the value cannot overflow. */
static bool parse_digits(const char *text, size_t len, int64_t max, int64_t *out)
{
    int64_t value = 0;
    for (size_t i = 0; i < len; i++) {
        if (text[i] < '0' || text[i] > '9' || value > (max - (text[i] - '0')) / 10) {
            return false;
        }
        value = value * 10 + (text[i] - '0');
    }
    *out = value;
    return len > 0;
}

bool chaos_parse_duration(const char *text, int64_t min_ms, int64_t max_ms, int64_t *out_ms,
                          struct error *error)
{
    uint64_t ms;
    /* A number without a unit means seconds. */
    if (!amount_parse(text, amount_ms, 1000, &ms)) {
        return error_set(error, "'%s' is not a duration such as 90s, 2m or 1h30m", text);
    }
    if (ms < (uint64_t)min_ms || ms > (uint64_t)max_ms) {
        return error_set(error, "'%s' is not from %" PRId64 " s to %" PRId64 " s", text,
                         min_ms / 1000, max_ms / 1000);
    }
    *out_ms = (int64_t)ms;
    return true;
}

static bool parse_workloads(struct chaos_options *options, const char *text,
                            const struct chaos_catalogue *catalogue, struct error *error)
{
    options->workload_count = 0;
    for (uint32_t i = 0; catalogue->workloads[i] != NULL; i++) {
        if (strcmp(text, "all") == 0 || strcmp(text, catalogue->workloads[i]->name) == 0) {
            options->workloads[options->workload_count++] = catalogue->workloads[i];
        }
    }
    return options->workload_count > 0 ||
           error_set(error, "there is no workload '%s': --list names them", text);
}

static bool add_nemesis(const struct nemesis **list, uint32_t *count, struct bytes name,
                        const struct chaos_catalogue *catalogue, struct error *error)
{
    for (uint32_t i = 0; i < *count; i++) {
        if (bytes_equal(name, bytes_of_string(list[i]->name))) {
            return error_set(error, "'%.*s' is named twice", (int)name.len,
                             (const char *)name.data);
        }
    }
    for (uint32_t i = 0; catalogue->nemeses[i] != NULL; i++) {
        if (bytes_equal(name, bytes_of_string(catalogue->nemeses[i]->name))) {
            list[(*count)++] = catalogue->nemeses[i];
            return true;
        }
    }
    return error_set(error, "there is no nemesis '%.*s': --list names them", (int)name.len,
                     (const char *)name.data);
}

/* Parses a comma-separated list of nemesis names. */
static bool parse_names(const struct nemesis **list, uint32_t *count, const char *text,
                        const struct chaos_catalogue *catalogue, struct error *error)
{
    *count = 0;
    for (const char *at = text;; at++) {
        size_t len = strcspn(at, ",");
        if (!add_nemesis(list, count, bytes_of(at, len), catalogue, error)) {
            return false;
        }
        at += len;
        if (*at == '\0') {
            return true;
        }
    }
}

static bool parse_nemeses(struct chaos_options *options, const char *text,
                          const struct chaos_catalogue *catalogue, struct error *error)
{
    options->nemesis_count = 0;
    options->all_nemeses = strcmp(text, "all") == 0;
    if (options->all_nemeses) {
        while (catalogue->nemeses[options->nemesis_count] != NULL) {
            options->nemeses[options->nemesis_count] = catalogue->nemeses[options->nemesis_count];
            options->nemesis_count++;
        }
        return true;
    }
    return strcmp(text, "none") == 0 ||
           parse_names(options->nemeses, &options->nemesis_count, text, catalogue, error);
}

static bool parse_seed(const char *text, uint64_t *out, struct error *error)
{
    char *end;
    errno = 0;
    unsigned long long seed = strtoull(text, &end, 10);
    if (*text < '0' || *text > '9' || *end != '\0' || errno != 0) {
        return error_set(error, "'%s' is not a number from 0 to 2^64-1", text);
    }
    *out = seed;
    return true;
}

static bool parse_count(const struct option *option, const char *text, uint32_t *out,
                        struct error *error)
{
    int64_t number;
    if (!parse_digits(text, strlen(text), option->max, &number) || number < option->min) {
        return error_set(error, "'%s' is not a number from %" PRId64 " to %" PRId64, text,
                         option->min, option->max);
    }
    *out = (uint32_t)number;
    return true;
}

static bool parse_value(struct chaos_options *options, const struct option *option, char *text,
                        const struct chaos_catalogue *catalogue, struct error *error)
{
    void *target = (char *)options + option->offset;
    bool ok = true;
    switch (option->kind) {
    case KIND_FLAG:
        *(bool *)target = true;
        break;
    case KIND_TASK:
        options->task = (enum chaos_task)option->offset;
        break;
    case KIND_WORKLOAD:
        ok = parse_workloads(options, text, catalogue, error);
        break;
    case KIND_NEMESIS:
        ok = parse_nemeses(options, text, catalogue, error);
        break;
    case KIND_FIRST:
        ok = parse_names(options->first, &options->first_count, text, catalogue, error);
        break;
    case KIND_COUNT:
        ok = parse_count(option, text, target, error);
        break;
    case KIND_TIME:
        ok = chaos_parse_duration(text, option->min, option->max, target, error);
        break;
    case KIND_SEED:
        ok = parse_seed(text, target, error);
        options->seed_given = true;
        break;
    case KIND_TEXT:
        ok = *text != '\0' || error_set(error, "it is empty");
        *(const char **)target = text;
        break;
    }
    return ok || error_wrap(error, "--%s", option->name);
}

static const struct option *find_option(struct bytes name)
{
    for (size_t i = 0; i < OPTION_COUNT; i++) {
        if (bytes_equal(name, bytes_of_string(option_table[i].name))) {
            return &option_table[i];
        }
    }
    return NULL;
}

/* Parses the option at argv[*at]. If its value is a separate argument, advances *at to the
 * value. */
static bool parse_argument(struct chaos_options *options, int argc, char **argv, int *at,
                           uint64_t *seen, const struct chaos_catalogue *catalogue,
                           struct error *error)
{
    char *argument = argv[*at];
    if (strcmp(argument, "-h") == 0) {
        options->task = CHAOS_HELP;
        return true;
    }
    if (strncmp(argument, "--", 2) != 0) {
        return error_set(error, "'%s': options begin with --, see --help", argument);
    }
    size_t len = strcspn(argument + 2, "=");
    const struct option *option = find_option(bytes_of(argument + 2, len));
    char *value = argument[2 + len] == '=' ? argument + 2 + len + 1 : NULL;
    if (option == NULL) {
        return error_set(error, "there is no option '%.*s': see --help", (int)len + 2, argument);
    }
    /* `seen` has one bit for each row of option_table. */
    uint64_t bit = UINT64_C(1) << (option - option_table);
    if ((*seen & bit) != 0) {
        return error_set(error, "--%s is given twice", option->name);
    }
    *seen |= bit;
    bool takes_value = option->kind != KIND_TASK && option->kind != KIND_FLAG;
    if (!takes_value && value != NULL) {
        return error_set(error, "--%s takes no value", option->name);
    }
    if (takes_value && value == NULL) {
        if (*at + 1 == argc) {
            return error_set(error, "--%s needs a value: %s", option->name, option->value);
        }
        value = argv[++*at];
    }
    return parse_value(options, option, value, catalogue, error);
}

/* Returns the default --time in a soak test: an equal share of the soak time for each workload,
 * less the overhead, limited to the range from MIN_SOAK_RUN_MS to DEFAULT_TIME_MS. */
static int64_t soak_run_time_ms(const struct chaos_options *options)
{
    int64_t time_ms = options->soak_ms / options->workload_count - RUN_OVERHEAD_MS;
    if (time_ms < MIN_SOAK_RUN_MS) {
        return MIN_SOAK_RUN_MS;
    }
    return time_ms < DEFAULT_TIME_MS ? time_ms : DEFAULT_TIME_MS;
}

/* Returns the option's bit in `seen`, the set of options that were given. */
static uint64_t bit_of(const char *name)
{
    return UINT64_C(1) << (find_option(bytes_of_string(name)) - option_table);
}

static bool validate_combination(const struct chaos_options *options, struct error *error)
{
    if (options->time_ms / 1000 * options->rate > CHAOS_OPERATIONS_MAX) {
        return error_set(error,
                         "--time and --rate make up to %" PRId64
                         " operations, more than the %" PRId64
                         " that can be analysed in memory: lower one of them",
                         options->time_ms / 1000 * options->rate, CHAOS_OPERATIONS_MAX);
    }
    if (options->soak_ms > 0 && options->soak_ms < options->time_ms) {
        return error_set(error, "--soak is shorter than the --time of one run");
    }
    for (uint32_t i = 0; i < options->first_count; i++) {
        if (!nemesis_is_among(options->first[i], options->nemeses, options->nemesis_count)) {
            return error_set(error, "--first: '%s' is not one of --nemesis",
                             options->first[i]->name);
        }
    }
    return true;
}

bool chaos_options_parse(struct chaos_options *options, int argc, char **argv,
                         const struct chaos_catalogue *catalogue, struct error *error)
{
    uint64_t seen = 0;
    *options = (struct chaos_options){
        .task = CHAOS_RUN,
        .node_count = 5,
        .client_count = 20,
        .rate = 800,
        .time_ms = DEFAULT_TIME_MS,
        .extend_ms = DEFAULT_EXTEND_MS,
        .store = "store",
    };
    for (int at = 1; at < argc; at++) {
        if (!parse_argument(options, argc, argv, &at, &seen, catalogue, error)) {
            return false;
        }
    }
    if ((seen & bit_of("workload")) == 0 &&
        !parse_workloads(options, options->soak_ms > 0 ? "all" : "retail", catalogue, error)) {
        return false;
    }
    if ((seen & bit_of("nemesis")) == 0 && !parse_nemeses(options, "all", catalogue, error)) {
        return false;
    }
    if (options->soak_ms > 0 && (seen & bit_of("time")) == 0) {
        options->time_ms = soak_run_time_ms(options);
    }
    return validate_combination(options, error);
}

struct schedule_choice chaos_options_choice(const struct chaos_options *options)
{
    return (struct schedule_choice){.among = options->nemeses,
                                    .count = options->nemesis_count,
                                    .first = options->first,
                                    .first_count = options->first_count,
                                    .is_all = options->all_nemeses};
}

void chaos_options_help(struct buffer *out)
{
    buffer_printf(out, "chaos - run a cluster of real nodes, inject faults, and check the history "
                       "of its clients\n\nusage: chaos [OPTION]...\n\n");
    for (size_t i = 0; i < OPTION_COUNT; i++) {
        char left[64];
        snprintf(left, sizeof left, "--%s %s", option_table[i].name,
                 option_table[i].value != NULL ? option_table[i].value : "");
        buffer_printf(out, "  %-18s %s\n", left, option_table[i].help);
    }
    buffer_printf(
        out,
        "\nNeeds root: a run uses its own namespaces and leaves nothing behind. Ctrl-C stops the "
        "run early and\nanalyses the history so far; a second Ctrl-C exits at once. Exit codes: 0 "
        "valid, 1 invalid,\n2 could not run, 3 unknown. See docs/internals/chaos.md.\n");
}

void chaos_options_list(struct buffer *out, const struct chaos_catalogue *catalogue)
{
    buffer_printf(out, "workloads\n");
    for (uint32_t i = 0; catalogue->workloads[i] != NULL; i++) {
        buffer_printf(out, "  %-24s %s\n", catalogue->workloads[i]->name,
                      catalogue->workloads[i]->help);
    }
    buffer_printf(out, "\nnemeses; at most one of each kind is active at a time\n");
    for (uint32_t i = 0; catalogue->nemeses[i] != NULL; i++) {
        buffer_printf(out, "  %-24s %-10s %s%s\n", catalogue->nemeses[i]->name,
                      catalogue->nemeses[i]->kind, catalogue->nemeses[i]->help,
                      catalogue->nemeses[i]->destroys ? " (alone)" : "");
    }
}

static void write_names(struct buffer *out, const struct nemesis *const *list, uint32_t count,
                        const char *separator)
{
    for (uint32_t i = 0; i < count; i++) {
        buffer_printf(out, "%s%s", i > 0 ? separator : "", list[i]->name);
    }
}

static void write_nemeses(struct buffer *out, const struct chaos_options *options,
                          const char *separator)
{
    if (options->all_nemeses || options->nemesis_count == 0) {
        buffer_printf(out, "%s", options->all_nemeses ? "all" : "none");
    } else {
        write_names(out, options->nemeses, options->nemesis_count, separator);
    }
}

static void write_duration(struct buffer *out, int64_t ms)
{
    if (ms % 1000 == 0) {
        buffer_printf(out, "%" PRId64 "s", ms / 1000);
    } else {
        buffer_printf(out, "%" PRId64 "ms", ms);
    }
}

/* Writes an option and its value, quoted for the shell if necessary. Writes nothing if `text` is
 * NULL. */
static void write_option(struct buffer *out, const char *option, const char *text)
{
    if (text == NULL) {
        return;
    }
    buffer_printf(out, " --%s ", option);
    static const char shell_safe[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./-";
    if (text[strspn(text, shell_safe)] == '\0') {
        buffer_printf(out, "%s", text);
        return;
    }
    buffer_printf(out, "'");
    for (const char *at = text; *at != '\0'; at++) {
        /* A single quote is written as '\'', which closes the quoting, adds an escaped quote,
         * and reopens it. */
        buffer_append_bytes(out, *at == '\'' ? BYTES_LITERAL("'\\''") : bytes_of(at, 1));
    }
    buffer_printf(out, "'");
}

void chaos_options_write(struct buffer *out, const struct chaos_options *options,
                         const struct workload *workload, uint64_t seed)
{
    buffer_printf(out, "--workload %s --nemesis ", workload->name);
    write_nemeses(out, options, ",");
    if (options->first_count > 0) {
        buffer_printf(out, " --first ");
        write_names(out, options->first, options->first_count, ",");
    }
    buffer_printf(out, " --seed %" PRIu64 " --time ", seed);
    write_duration(out, options->time_ms);
    if (options->extend_ms != DEFAULT_EXTEND_MS) {
        buffer_printf(out, " --extend ");
        write_duration(out, options->extend_ms);
    }
    buffer_printf(out, " --nodes %u --clients %u --rate %u", options->node_count,
                  options->client_count, options->rate);
    buffer_printf(out, "%s", options->has_tls ? " --tls" : "");
    if (options->narrow_mbits != 0) {
        buffer_printf(out, " --narrow %u", options->narrow_mbits);
    }
    write_option(out, "planted", options->planted);
    write_option(out, "program", options->program);
    write_option(out, "upgrade-from", options->upgrade_from);
    write_option(out, "disk-faults", options->disk_faults);
    write_option(out, "faketime", options->faketime);
    write_option(out, "store", strcmp(options->store, "store") == 0 ? NULL : options->store);
}

void chaos_options_name(struct buffer *out, const struct chaos_options *options,
                        const struct workload *workload)
{
    buffer_printf(out, "%s-", workload->name);
    if (!options->all_nemeses && options->nemesis_count > 3) {
        buffer_printf(out, "%u-nemeses", options->nemesis_count);
    } else {
        write_nemeses(out, options, "+");
    }
}

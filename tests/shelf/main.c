/*
 * main.c - checks a property (story.h) on random stories, and shrinks a story that violates it.
 *
 * Exit status: 0 if the test passed, 1 if it failed, and 2 for a usage error.
 */
#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/planted.h"
#include "story.h"

static const char USAGE[] =
    "usage: shelf-model PROPERTY [OPTION]...\n"
    "properties: truth, order, undo, limits, scope, reports, allocation, blocks, window, lots,\n"
    "            picking, recount, unblocking, unverified\n"
    "  --seed N             the first story (default: 1; 0: choose one at random)\n"
    "  --actions N          play stories until they have N actions (default: 100000)\n"
    "  --ledger-version N   use the rules of an earlier ledger version, from 3 on\n"
    "  --punctual           deliver every report at once\n"
    "  --plant BUG          enable a bug of base/planted.h (only in shelf-model-planted)\n"
    "  --expect-violation   pass only if a story violates the property\n";

/* A property must not pass because it was hardly tested. */
enum { MAX_RECOUNTED_PERCENT = 10, MAX_NOT_COMPARED_PERCENT = 40 };

static const struct property {
    const char *name;
    void (*check)(struct story *story);
} properties[] = {
    {"truth", check_truth},
    {"order", check_order},
    {"undo", check_undo},
    {"limits", check_limits},
    {"scope", check_scope},
    {"reports", check_reports},
    {"allocation", check_allocation},
    {"blocks", check_blocks},
    {"window", check_window},
    {"lots", check_lots},
    {"picking", check_picking},
    {"recount", check_recount},
    {"unblocking", check_unblocking},
    {"unverified", check_unverified},
};

struct options {
    const struct property *property;
    uint64_t seed;
    uint64_t actions;
    uint64_t ledger_version;
    bool is_punctual;
    bool expects_violation;
    const char *bug;
};

/* ---- shrinking ---- */

static bool violates(const struct property *property, struct story story)
{
    story.violation[0] = '\0';
    property->check(&story);
    return story.violation[0] != '\0';
}

/* Sets each bit of `episodes`, a member of the story, that keeps the violation. Returns whether it
 * has set any. */
static bool simplify(const struct property *property, struct story *story, uint64_t *episodes)
{
    const uint64_t before = *episodes;
    for (unsigned i = 0; i < MAX_EPISODES; i++) {
        uint64_t bit = UINT64_C(1) << i;
        if (((*episodes | story->omitted_episodes) & bit) == 0) {
            *episodes |= bit;
            *episodes &= violates(property, *story) ? UINT64_MAX : ~bit;
        }
    }
    return *episodes != before;
}

static void print_shrunk(const struct property *property, struct story story)
{
    struct totals ignored = {0};
    struct buffer script = {0};
    story.totals = &ignored;
    while (simplify(property, &story, &story.omitted_episodes) ||
           simplify(property, &story, &story.punctual_episodes)) {
    }
    story.script = &script;
    (void)violates(property, story);
    fwrite(script.data, 1, script.len, stdout);
    buffer_free(&script);
}

/* ---- running ---- */

static bool is_within(const char *what, uint64_t part, uint64_t whole, unsigned max_percent)
{
    if (100 * part > max_percent * whole) {
        printf("%" PRIu64 " of %" PRIu64 " stock levels were %s, which is more than %u %%\n", part,
               whole, what, max_percent);
        return false;
    }
    return true;
}

static bool summarize(const struct options *options, const struct totals *totals)
{
    printf("%s:", options->property->name);
#define X(name) printf(" " #name "=%" PRIu64, totals->name);
    STORY_COUNTERS(X)
    if (totals->closings != 0) {
        CLOSING_COUNTERS(X)
    }
#undef X
    printf("\n");
    bool needs_coverage = options->property->check == check_truth &&
                          options->ledger_version == LEDGER_VERSION && !options->is_punctual;
    return totals->compared != 0 &&
           is_within("recounted", totals->recounted, totals->compared, MAX_RECOUNTED_PERCENT) &&
           is_within("not compared", totals->not_compared, totals->compared + totals->not_compared,
                     MAX_NOT_COMPARED_PERCENT) &&
           (!needs_coverage || covers_api(totals));
}

/* A planted bug counts as caught only if the story passes without it. */
static bool is_due_to_bug(const struct options *options, const struct story *story)
{
    if (options->bug != NULL && planted_choose(NULL) && violates(options->property, *story)) {
        printf("the story violates the property without the planted bug, too\n");
        return false;
    }
    return true;
}

static bool run(const struct options *options)
{
    struct totals totals = {0};
    for (uint64_t seed = options->seed; totals.actions < options->actions; seed++) {
        struct story story = {.seed = seed,
                              .ledger_version = (uint16_t)options->ledger_version,
                              .is_punctual = options->is_punctual,
                              .totals = &totals};
        totals.stories++;
        options->property->check(&story);
        if (story.violation[0] != '\0') {
            printf("seed %" PRIu64 " violates %s after %" PRIu64 " actions: %s\n", seed,
                   options->property->name, totals.actions, story.violation);
            print_shrunk(options->property, story);
            return options->expects_violation && is_due_to_bug(options, &story);
        }
    }
    if (options->expects_violation) {
        printf("no story violates the property\n");
    }
    return summarize(options, &totals) && !options->expects_violation;
}

/* ---- options ---- */

static bool read_number(const char *text, uint64_t *number)
{
    char *end;
    *number = strtoull(text, &end, 10);
    return end != text && *end == '\0';
}

static bool read_option(int name, struct options *options)
{
    switch (name) {
    case 's':
        return read_number(optarg, &options->seed);
    case 'a':
        return read_number(optarg, &options->actions) && options->actions != 0;
    case 'v':
        return read_number(optarg, &options->ledger_version) && options->ledger_version >= 3 &&
               options->ledger_version <= LEDGER_VERSION;
    case 'p':
        options->is_punctual = true;
        return true;
    case 'b':
        options->bug = optarg;
        return planted_choose(optarg);
    case 'e':
        options->expects_violation = true;
        return true;
    default:
        return false;
    }
}

static bool read_options(int argc, char **argv, struct options *options)
{
    static const struct option names[] = {
        {"seed", required_argument, NULL, 's'},
        {"actions", required_argument, NULL, 'a'},
        {"ledger-version", required_argument, NULL, 'v'},
        {"punctual", no_argument, NULL, 'p'},
        {"plant", required_argument, NULL, 'b'},
        {"expect-violation", no_argument, NULL, 'e'},
        {NULL, 0, NULL, 0},
    };
    for (int name; (name = getopt_long(argc, argv, "", names, NULL)) != -1;) {
        if (!read_option(name, options)) {
            return false;
        }
    }
    for (size_t i = 0; optind == argc - 1 && i < sizeof properties / sizeof properties[0]; i++) {
        if (strcmp(argv[optind], properties[i].name) == 0) {
            options->property = &properties[i];
        }
    }
    return options->property != NULL;
}

int main(int argc, char **argv)
{
    struct options options = {.seed = 1, .actions = 100000, .ledger_version = LEDGER_VERSION};
    if (!read_options(argc, argv, &options)) {
        fputs(USAGE, stderr);
        return 2;
    }
    if (options.seed == 0) {
        options.seed = (uint64_t)time(NULL) * 1000000;
        printf("first seed: %" PRIu64 "\n", options.seed);
        fflush(stdout);
    }
    return run(&options) ? 0 : 1;
}

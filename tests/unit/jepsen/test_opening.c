/* test_opening.c - the schedules that a command line gives with the real nemeses. */
#include <stdio.h>

#include "../../lib/cmocka_test.h"
#include "run_options.h"

#define SEEDS 1000
#define WORDS 32

static const char *const opening[] = {"partition-leader", "kill-leader",    "pause-leader",
                                      "power-cut-all",    "member-replace", "links-slow"};
#define OPENING (sizeof opening / sizeof *opening)

/* The result is valid until the next call. */
static struct chaos_options parse(const char *line)
{
    static const struct workload retail = {.name = "retail"};
    static const struct workload *const known_workloads[] = {&retail, NULL};
    static char words[1024];
    char *argv[WORDS];
    int argc = 0;
    struct chaos_options options;
    struct error error;
    snprintf(words, sizeof words, "chaos %s", line);
    for (char *word = strtok(words, " "); word != NULL; word = strtok(NULL, " ")) {
        assert_true(argc < WORDS);
        argv[argc++] = word;
    }
    const struct chaos_catalogue catalogue = {known_workloads, nemeses};
    if (!chaos_options_parse(&options, argc, argv, &catalogue, &error)) {
        fail_msg("%s: %s", line, error.text);
    }
    return options;
}

static struct schedule schedule_of(const struct chaos_options *options, uint64_t seed)
{
    struct schedule schedule;
    const struct schedule_choice choice = chaos_options_choice(options);
    schedule_make(&schedule, &choice, seed, options->time_ms);
    return schedule;
}

/* Returns how many faults of the opening the schedule begins with, each without another fault. */
static uint32_t opening_length(const struct schedule *schedule)
{
    uint32_t length = 0;
    for (uint32_t i = 0; i < schedule->count && length < OPENING; i++) {
        const struct act *act = &schedule->acts[i];
        if (act->kind == ACT_START) {
            if (strcmp(act->nemesis->name, opening[length]) != 0 || act[1].kind != ACT_STOP) {
                break;
            }
            length++;
        }
    }
    return length;
}

static uint32_t count_faults(const struct schedule *schedule)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < schedule->count; i++) {
        count += schedule->acts[i].kind == ACT_START;
    }
    return count;
}

static void every_default_schedule_isolates_the_leader_and_then_draws_faults(void **state)
{
    const struct chaos_options options = parse("");
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct schedule schedule = schedule_of(&options, seed);
        assert_int_equal(opening_length(&schedule), OPENING);
        assert_true(count_faults(&schedule) > OPENING);
        schedule_free(&schedule);
    }
}

static void only_the_faults_of_the_opening_are_marked(void **state)
{
    static const struct {
        const char *line;
        uint32_t marked;
    } cases[] = {{"", OPENING}, {"--time 30s", 1}, {"--first partition-leader", 0}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct chaos_options options = parse(cases[i].line);
        struct schedule schedule = schedule_of(&options, 7);
        uint32_t started = 0;
        for (uint32_t k = 0; k < schedule.count; k++) {
            if (schedule.acts[k].kind == ACT_START) {
                assert_int_equal(schedule.acts[k].is_opening, started++ < cases[i].marked);
            }
        }
        assert_true(started > cases[i].marked);
        schedule_free(&schedule);
    }
}

static void a_short_run_isolates_the_leader_and_keeps_time_for_other_faults(void **state)
{
    const struct chaos_options options = parse("--time 30s");
    uint32_t longer_openings = 0;
    (void)state;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct schedule schedule = schedule_of(&options, seed);
        assert_true(opening_length(&schedule) >= 1);
        assert_true(count_faults(&schedule) >= 3);
        longer_openings += opening_length(&schedule) > 1; /* kill-leader can also be drawn */
        schedule_free(&schedule);
    }
    assert_true(longer_openings < SEEDS / 10);
}

static void named_nemeses_get_no_opening(void **state)
{
    static const char *const lines[] = {"--nemesis partition-leader,kill-leader,pause-leader",
                                        "--first partition-leader,kill-leader,pause-leader"};
    (void)state;
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++) {
        const struct chaos_options options = parse(lines[i]);
        uint32_t other_beginnings = 0;
        for (uint64_t seed = 0; seed < SEEDS; seed++) {
            struct schedule schedule = schedule_of(&options, seed);
            other_beginnings += opening_length(&schedule) == 0;
            schedule_free(&schedule);
        }
        assert_true(other_beginnings > SEEDS / 2);
    }
}

static void the_printed_command_repeats_the_schedule(void **state)
{
    static const char *const lines[] = {"", "--time 40s", "--first clone,kill-one",
                                        "--nemesis kill-leader,partition-leader"};
    (void)state;
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++) {
        struct chaos_options options = parse(lines[i]);
        struct schedule first = schedule_of(&options, 7);
        struct buffer command = {0};
        chaos_options_write(&command, &options, options.workloads[0], 7);
        buffer_append(&command, "", 1);
        options = parse((const char *)command.data);
        struct schedule again = schedule_of(&options, options.seed);
        assert_int_equal(again.count, first.count);
        for (uint32_t k = 0; k < first.count; k++) {
            assert_int_equal(again.acts[k].at_ms, first.acts[k].at_ms);
            assert_ptr_equal(again.acts[k].nemesis, first.acts[k].nemesis);
        }
        buffer_free(&command);
        schedule_free(&first);
        schedule_free(&again);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_default_schedule_isolates_the_leader_and_then_draws_faults),
        cmocka_unit_test(only_the_faults_of_the_opening_are_marked),
        cmocka_unit_test(a_short_run_isolates_the_leader_and_keeps_time_for_other_faults),
        cmocka_unit_test(named_nemeses_get_no_opening),
        cmocka_unit_test(the_printed_command_repeats_the_schedule),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

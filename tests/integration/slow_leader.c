/*
 * slow_leader.c - linked into holdfastd-slow-leader, a node that a small load can overload.
 *
 * SLOW_LEADER_HOLD_FILE  While this file exists, the leader leaves all commands in its queue.
 * SLOW_LEADER_LINE_US    The leader sleeps this long for each line that it applies.
 * SLOW_LEADER_FACTOR     The leader's event loop is this many times slower, in all that it does.
 * SLOW_LEADER_FIFO       If 1, the leader never skips a reservation: the benchmark's control.
 *
 * A node that stops leading logs the event `queue`, so that a test can see that it was skipping.
 */
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "core/core_private.h"
#include "daemon/log.h"
#include "server/read_budget.h"

/* The longest sleep for an entry of small commands. Heartbeats wait meanwhile. */
#define ENTRY_US    25000
#define MIN_WAIT_US 2000

typeof(proposer_new) __real_proposer_new, __wrap_proposer_new;
typeof(proposer_add) __real_proposer_add, __wrap_proposer_add;
typeof(proposer_flush) __real_proposer_flush, __wrap_proposer_flush;
typeof(proposer_applied) __real_proposer_applied, __wrap_proposer_applied;
typeof(proposer_abandon) __real_proposer_abandon, __wrap_proposer_abandon;
typeof(read_budget_allows) __real_read_budget_allows, __wrap_read_budget_allows;
typeof(read_budget_next) __real_read_budget_next, __wrap_read_budget_next;

static const struct core *own_core;
static long line_us;
static long factor;
static bool is_fifo;

static long variable(const char *name)
{
    const char *text = getenv(name);
    return text != NULL ? strtol(text, NULL, 10) : 0;
}

static long clock_us(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static void sleep_us(long us)
{
    nanosleep(&(struct timespec){us / 1000000, us % 1000000 * 1000}, NULL);
}

/* Waits in proportion to the processor time that was used since the last call. It spins, because
 * work after a sleep takes several times as long, which the factor would multiply. */
static void slow_down(void)
{
    static long last_cpu_us;
    static long owed_us;
    if (factor <= 1) {
        return;
    }
    long cpu_us = clock_us(CLOCK_THREAD_CPUTIME_ID);
    owed_us += core_is_caught_up_leader(own_core) ? (cpu_us - last_cpu_us) * (factor - 1) : 0;
    last_cpu_us = cpu_us;
    if (owed_us >= MIN_WAIT_US) {
        long until_us = clock_us(CLOCK_MONOTONIC) + owed_us;
        while (owed_us > 0) {
            owed_us = until_us - clock_us(CLOCK_MONOTONIC);
        }
        last_cpu_us = clock_us(CLOCK_THREAD_CPUTIME_ID);
    }
}

bool __wrap_read_budget_allows(struct read_budget *budget, struct read_turn *turn,
                               uint64_t iteration_ms, uint64_t now_ms)
{
    slow_down();
    return __real_read_budget_allows(budget, turn, iteration_ms, now_ms);
}

struct read_turn *__wrap_read_budget_next(struct read_budget *budget, bool newest_first,
                                          uint64_t iteration_ms, uint64_t now_ms)
{
    slow_down();
    return __real_read_budget_next(budget, newest_first, iteration_ms, now_ms);
}

struct proposer *__wrap_proposer_new(const struct proposer_env *env,
                                     const struct proposer_limits *limits)
{
    own_core = env->context;
    line_us = variable("SLOW_LEADER_LINE_US");
    factor = variable("SLOW_LEADER_FACTOR");
    is_fifo = variable("SLOW_LEADER_FIFO") == 1;
    struct proposer_limits scaled = *limits;
    if (line_us > ENTRY_US / TARGET_ENTRY_LINES) {
        scaled.entry_lines = (size_t)(ENTRY_US / line_us) + 1;
    }
    return __real_proposer_new(env, &scaled);
}

bool __wrap_proposer_add(struct proposer *proposer, struct proposal *proposal)
{
    proposal->has_reservation &= !is_fifo;
    return __real_proposer_add(proposer, proposal);
}

bool __wrap_proposer_flush(struct proposer *proposer, struct error *error)
{
    const char *hold_file = getenv("SLOW_LEADER_HOLD_FILE");
    slow_down();
    return (hold_file != NULL && access(hold_file, F_OK) == 0) ||
           __real_proposer_flush(proposer, error);
}

static long count_lines(const struct entry *entry)
{
    struct ledger_entry_reader reader;
    struct ledger_command_lines scratch = {0};
    struct ledger_command command;
    struct error error;
    long lines = 0;
    if (!ledger_entry_open(&reader, entry->data, &error)) {
        log_fatal("queue", error.text);
    }
    while (reader.rest.len > 0) {
        if (!ledger_entry_next(&reader, &command, &scratch, &error)) {
            log_fatal("queue", error.text);
        }
        lines += ledger_command_weight(&command);
    }
    ledger_command_lines_free(&scratch);
    return lines;
}

void __wrap_proposer_applied(struct proposer *proposer, const struct entry *entry)
{
    if (line_us > 0 && entry->type == ENTRY_COMMAND && core_is_caught_up_leader(own_core)) {
        sleep_us(line_us * count_lines(entry));
    }
    slow_down();
    __real_proposer_applied(proposer, entry);
}

void __wrap_proposer_abandon(struct proposer *proposer)
{
    if (proposer_waiting(proposer) > 0) {
        log_info("queue", LOG_NUMBER("overtakes", proposer_overtakes(proposer)));
    }
    __real_proposer_abandon(proposer);
}

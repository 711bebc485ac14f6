/*
 * shop.h - a physical model of a shop, to which the ledger is compared.
 *
 * Shelves hold real units. People and systems act on them (actions.c) and report to the ledger
 * late, twice or out of order, with true times (reports.c). Once every report has arrived, each
 * stock level must equal its shelf (main.c). The model has none of the ledger's rules: it knows
 * what happened, and whether the ledger accepted each report.
 *
 * Ownership: the shop owns its jobs, and the pool owns all commands. Threads: one.
 */
#ifndef TESTS_SHELF_SHOP_H
#define TESTS_SHELF_SHOP_H

#include "ledger/ledger.h"
#include "memory_store.h"
#include "sequence.h"
#include "sim_random.h"

enum { SKUS = 3, WAREHOUSES = 2, SHELVES = SKUS * WAREHOUSES };
#define MINUTE_MS INT64_C(60000)

enum pile { GOOD, DAMAGED, INSPECTION, PILES };

/* One SKU in one warehouse. */
struct shelf {
    struct bytes sku;
    uint32_t warehouse;
    int64_t units[PILES];
    int64_t in_back_room; /* of all units; a count may visit the two rooms at different times */
    int64_t paid;         /* units of paid orders that have not left yet */

    /* What the ledger can know. A level is compared only if it was observed after unknown_ms. */
    int64_t unknown_ms;  /* the last change that nobody reported, or whose report was refused */
    int64_t observed_ms; /* the newest accepted observation */
    /* The newest feed row that changed nothing. People may overrule it with an older report. */
    int64_t agreed_ms;
    bool marks_unknown; /* the same for damaged and inspection units, until they are marked again */
    uint32_t movements_in_flight;
    struct buffer diary; /* what has happened since the level was last found equal */
};

struct totals {
    uint64_t actions;
    uint64_t reports;
    uint64_t duplicates;
    uint64_t approvals;
    uint64_t superseded; /* refused, but a later observation had been accepted */
    uint64_t retried;    /* refused at least once otherwise */
    uint64_t refused;    /* refused for good */
    uint64_t compared;   /* stock levels */
    uint64_t excused;
};

struct shop {
    bool has_version_4; /* otherwise nobody does what version 3 cannot express */
    int64_t delay_ms;   /* the longest usual delay of a report; 0: all are punctual */
    int64_t usual_units;
    bool has_wrong_import;
    struct random random;
    int64_t now_ms;
    struct shelf shelves[SHELVES];
    struct job *jobs; /* by due time */
    struct totals *totals;
    struct command_pool *pool;
    uint64_t last_id;
    struct ledger *ledger;
    uint64_t log_index;
};

/* Something that happens later. */
struct job {
    void (*run)(struct shop *shop, struct job *job);
    struct shelf *shelf;
    struct shelf *other; /* a second shelf that it affects, or NULL */
    struct bytes id;     /* of the order, transfer, count or import */
    int64_t quantity;
    /* of a report */
    struct ledger_command *command;
    int64_t true_ms;         /* when it happened, or was observed */
    int64_t second_visit_ms; /* of a count in two rooms */
    bool is_observation;
    uint32_t refusals;
    uint64_t adjustment; /* while it waits for approval */
    /* set by shop_schedule */
    int64_t due_ms;
    struct job *next;
};

struct reply {
    enum ledger_verdict verdict;
    uint64_t adjustment;
};

static inline int64_t shelf_total(const struct shelf *shelf)
{
    return shelf->units[GOOD] + shelf->units[DAMAGED] + shelf->units[INSPECTION];
}

static inline int64_t shop_draw(struct shop *shop, int64_t low, int64_t high)
{
    return low + (int64_t)sim_random_below(&shop->random, (uint64_t)(high - low + 1));
}

static inline bool shop_chance(struct shop *shop, unsigned percent)
{
    return sim_random_chance(&shop->random, 10 * percent);
}

/* ---- shop.c ---- */

void shop_schedule(struct shop *shop, int64_t after_ms, struct job job);
/* Runs the jobs that are due by then; INT64_MAX: all. No two jobs run in the same millisecond. */
void shop_run_until(struct shop *shop, int64_t until_ms);
/* How late a report is. */
int64_t shop_delay(struct shop *shop);
struct bytes shop_new_id(struct shop *shop);
/* Appends a line to the shelf's diary. */
void shop_note(struct shop *shop, struct shelf *shelf, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Applies a command now, under a new request id unless it has one. `shelf` may be NULL. */
struct reply shop_send(struct shop *shop, struct shelf *shelf, struct ledger_command *command);
struct stock_record shop_stock_level(struct shop *shop, const struct shelf *shelf);

/* ---- reports.c ---- */

/* Reports what has just happened to `shelf` and `other`. The command is copied. */
void report_movement(struct shop *shop, struct shelf *shelf, struct shelf *other,
                     struct ledger_command command);
/* Reports what is on the shelf now; the report arrives after so long. */
void report_observation(struct shop *shop, struct shelf *shelf, struct ledger_command command,
                        int64_t after_ms);
/* Sends a report now: a job with `command` and `true_ms`, whose command the pool owns. */
void report_deliver(struct shop *shop, struct job *job);

/* ---- actions.c ---- */

/* One random action, and the jobs that follow from it. */
void shop_act(struct shop *shop);
/* Sets the stock level and its marks to what is on the shelf. No job may be pending. */
void shop_take_stock(struct shop *shop, struct shelf *shelf);

#endif

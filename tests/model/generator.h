/*
 * generator.h - what a seed is being turned into a sequence with. Private to the files that begin
 * with generate.
 */
#ifndef TESTS_MODEL_GENERATOR_H
#define TESTS_MODEL_GENERATOR_H

#include "generate.h"
#include "ledger/settings.h"
#include "sim_random.h"

enum { RECENT = 48, MOMENTS = 48, LINES = 8, TEXTS = 16, TEXT_ROOM = 320 };

/* What a seed draws once. Chances are in thousandths. */
struct shape {
    uint32_t skus;
    uint32_t warehouses;
    uint32_t orders;
    uint32_t requests;
    uint32_t quantity;        /* most of a line */
    uint32_t stock;           /* least of what there is at first */
    uint32_t lines;           /* most of a command */
    uint32_t batch;           /* most of an entry */
    uint32_t reserve_percent; /* of the commands on orders */
    unsigned stock_chance;
    unsigned again_chance;
    unsigned malformed_chance;
    unsigned tick_chance;
    unsigned jump_chance; /* onto a moment */
    unsigned leap_chance; /* over every ttl */
    unsigned far_chance;  /* days at once */
    unsigned credit_chance;
    unsigned reopen_chance;
    unsigned reacquire_chance;
    unsigned care_chance; /* of the commands on stocks, those that change no quantity */
    unsigned settings_chance;
    unsigned users_chance;
    unsigned backorder_chance;
    unsigned late_chance; /* a command gets a time and the options of version 5 */
    bool is_presale;
    int64_t step_ms;
    int64_t ttl_ms; /* most, where one is given */
};

struct moment {
    int64_t ms;
    bool hold; /* in hold time: credits put it off */
};

/* What generate_allocation.c knows about a world. It does nothing while `skus` is 0. */
struct allocation_shape {
    struct random random;
    uint32_t skus;
    uint32_t warehouses;
    uint32_t line_units;  /* the size of a large line */
    uint32_t level_units; /* the size of a large stock level */
    unsigned rare_channel_chance;
    int64_t period_ms;      /* quotas and limits start and end at its multiples */
    struct bytes orders[4]; /* the ids of some recent orders */
    uint32_t order_count;
    uint8_t list[256]; /* the purchase limits or warehouses of the current command */
};

struct generator {
    bool authenticates; /* the ledger is of the newest version, so actors may be authenticated */
    struct random random;
    struct random late_random; /* separate, so that late_chance changes nothing else */
    struct shape shape;
    struct allocation_shape allocation;
    struct ledger_settings settings; /* as they were asked for last */
    struct command_pool *pool;
    int64_t unit; /* quantities are so many times as large */
    int64_t time_ms;
    int64_t ledger_ms; /* what the stamps so far make of it, and the credits */
    int64_t credits_ms;
    bool has_wrong_clocks;
    struct ledger_entry_clocks clocks;
    int64_t sender_offset_ms; /* added to time_ms while the commands of an entry are drawn */
    const struct ledger_command *recent[RECENT];
    uint32_t recent_count;
    struct moment moments[MOMENTS]; /* where something may end */
    uint32_t moment_count;
    struct ledger_line lines[LINES];
    uint8_t grants[64];
    uint8_t limits[64];
    char texts[TEXTS][TEXT_ROOM];
    uint32_t texts_used;
};

static inline uint32_t below(struct generator *g, uint64_t bound)
{
    return (uint32_t)sim_random_below(&g->random, bound);
}

static inline bool chance(struct generator *g, unsigned permille)
{
    return sim_random_chance(&g->random, permille);
}

static inline uint32_t one_of(struct generator *g, uint32_t a, uint32_t b, uint32_t c)
{
    uint32_t which = below(g, 3);
    return which == 0 ? a : which == 1 ? b : c;
}

/* Time passes, an entry begins. */
struct sequence_entry *generator_next_entry(struct generator *g, struct sequence *sequence);

/* ---- generate_commands.c ---- */

/* The prefix and a number; lives until TEXTS others are made. */
struct bytes generator_text(struct generator *g, const char *prefix, uint32_t number);
struct bytes generator_sku(uint32_t number);
struct bytes generator_order(struct generator *g);
uint32_t generator_warehouse(struct generator *g);
/* So many, of a world's units. */
int64_t generator_units(const struct generator *g, uint32_t count);
int64_t generator_requested_at(struct generator *g);
/* Who, why and for which trace: what makes no other request of it. */
void generator_dress(struct generator *g, struct ledger_command *command);
/* Something ends then: time may step onto it. */
void generator_note_moment(struct generator *g, int64_t moment_ms, bool hold);
/* Its lines are those of the generator. */
void generator_fresh_command(struct generator *g, struct ledger_command *command);

/* ---- generate_items.c ---- */

void generator_item_command(struct generator *g, struct ledger_command *command);

/* ---- generate_users.c ---- */

void generator_user_command(struct generator *g, struct ledger_command *command);

/* ---- generate_again.c ---- */

/* One for an entry: a fresh one, or one that was there before. The pool keeps it. */
const struct ledger_command *generator_command(struct generator *g);

/* ---- generate_wide.c ---- */

/* Orders that fill the bounds of lines and bytes: of one order, of what one entry expires, of what
 * it trims. */
void generator_make_wide(struct generator *g, struct sequence *sequence);

/* ---- generate_late.c ---- */

/* Observations and movements that are reported late. */
void generator_make_late(struct generator *g, struct sequence *sequence, uint32_t commands,
                         bool has_wrong_clocks, bool has_allocation);

/* ---- generate_signed.c ---- */

void generator_add_signed_options(struct generator *g, struct ledger_command *command);
/* Makes it a CompleteImport, except for its import and time. */
void generator_complete_import(struct generator *g, struct ledger_command *command);
/* May add a time, an import and those options to a fresh command, by shape.late_chance. */
void generator_report_late(struct generator *g, struct ledger_command *command);

/* ---- generate_allocation.c ---- */

/* May add terms or metadata to a command whose lines are g->lines, or replace it with one on quotas
 * or pools. In a retry, it may change one such field. */
void generator_allocate(struct generator *g, struct ledger_command *command, bool is_retry);
/* More quotas start and end at once than one entry sweeps, in a pool of the largest size. */
void generator_make_campaign(struct generator *g, struct sequence *sequence);

/* ---- generate_lots.c ---- */

/* If is_for_model is set, the result avoids what the model leaves out (lots.h). */
void generator_add_lots(struct generator *g, struct sequence *sequence, bool has_many_levels,
                        bool is_for_model);

/* ---- generate_returns.c ---- */

void generator_make_returns(struct generator *g, struct sequence *sequence, uint32_t commands);

/* ---- generate_second.c ---- */

/* Changes of stocks that need a second person. */
void generator_make_second(struct generator *g, struct sequence *sequence, uint32_t commands);

/* ---- generate_short.c ---- */

/* Stocks of which people find less than orders hold, and wait for. */
void generator_make_short(struct generator *g, struct sequence *sequence, uint32_t commands);

#endif

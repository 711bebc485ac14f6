/*
 * shop.h - a physical model of a shop, connected to a ledger in memory.
 *
 * Shelves hold real units. Episodes change them (episodes/), and report to the ledger late, twice
 * or out of order (delivery.h). The model has none of the ledger's rules: it knows only what
 * happened, and what the ledger replied.
 *
 * Each episode acts in a millisecond of the second that is its own. Physical events therefore never
 * share a time, and keep their times if the reports arrive in another order.
 *
 * Ownership: the shop owns its ledger, episodes and jobs. Threads: one.
 */
#ifndef TESTS_SHELF_SHOP_H
#define TESTS_SHELF_SHOP_H

#include <inttypes.h>

#include "ledger/allocation.h"
#include "ledger/ledger.h"
#include "ledger/lot.h"
#include "memory_store.h"
#include "sim_random.h"
#include "story.h"

enum { MAX_SKUS = 3, WAREHOUSES = 2, MAX_SHELVES = MAX_SKUS * WAREHOUSES, MAX_LINES = 4 };
enum { MAX_REQUEST_LIMITS = 2 };
#define SECOND_MS  INT64_C(1000)
#define MINUTE_MS  (60 * SECOND_MS)
#define DAY_MS     (1440 * MINUTE_MS)
#define START_MS   INT64_C(1000000000000)
#define OPENING_MS (START_MS + SECOND_MS - 1) /* the time of the first command */

enum pile { GOOD, DAMAGED, INSPECTION, PILES };

/* The lots of each SKU. The ledger learns of FRESH_LOT only from reports, and it never expires
 * during a story. */
enum { UNLABELED, FIRST_LOT, FRESH_LOT = 4, LOT_COUNT };

struct lot {
    int64_t expires_ms; /* 0 if it has no date */
    int64_t date;
    char printed[LOT_DATE_TEXT_BYTES];
    bool is_recalled;
    bool was_recalled;
};

/* Some units of one SKU, by lot. */
struct parcel {
    int64_t units[LOT_COUNT];
};

/* One SKU in one warehouse. */
struct shelf {
    struct bytes sku;
    uint32_t warehouse;
    int64_t units[PILES];
    struct parcel lots[PILES]; /* the same units */
    int64_t min_shelf_life_ms;
    int64_t shipping_window_ms;
    int64_t first_marked_ms; /* 0 if all its units have been good */
    bool has_unknown_marks;  /* the reports do not show the lots of its marked units */
    bool starts_with_lots;   /* in the ledger */
    bool had_marked_units_stolen;
    bool has_net_figure;  /* a feed was net of its unsellable units */
    int64_t in_back_room; /* a part of all units; a count may visit the rooms at different times */
    bool is_new;          /* the ledger has no stock level for it at the start */
    bool was_named;       /* an undo could not restore its stock level */
    bool was_skipped;     /* an undo left it alone, because it has quotas */
    bool had_backorders_stopped; /* by an import */
    bool was_recounted;          /* a reply asked for a count */
};

#define SHELF_FORMAT           STOCK_KEY_FORMAT
#define SHELF_ARGUMENTS(shelf) STOCK_KEY_ARGUMENTS(*(shelf))

/* The kinds of episodes that a story may have. */
enum trait {
    REACTIONS = 1,     /* what happens depends on the ledger's replies */
    FALSE_REPORTS = 2, /* wrong figures and times, and thefts, that nobody repairs */
    FEEDS = 4,
    MANUAL_OBSERVATIONS = 8,
    UNDONE_IMPORTS = 16,
    ALLOCATION = 32,    /* quotas, purchase limits, partial orders, pools and metadata */
    GREEDY_BUYERS = 64, /* orders that try to get around quotas and limits, and move no real unit */
    LOTS = 128,
    TRUE_LOTS = 256,         /* every unit has a lot, and every movement names it */
    CHANGING_DATES = 512,    /* dates and policies of lots change, and recalls are repeated */
    CARELESS_PICKERS = 1024, /* only in properties/picking.c: they take any unit */
};

/* The circumstances of a story. A property draws them with plan_draw, and then adapts them. */
struct plan {
    unsigned traits;
    uint32_t episode_count;
    uint32_t sku_count;
    int64_t usual_units;
    int64_t approval_limit; /* largest_adjustment; 0 if approvals are off */
    bool deliveries_wait;
    bool keeps_missing_marks;
    bool has_backorders;
    bool tills_lack_stock_role;
    int64_t step_ms;       /* the unit of all waiting times in the story */
    int64_t max_delay;     /* the longest usual delay of a report, in steps; 0 if none is late */
    uint64_t arrival_seed; /* selects the delays, and nothing else */
    bool omits_undone_imports;
    bool ignores_doubted_sales; /* nobody counts when reply.doubts_sale asks for it */
    bool works_by_prefix;       /* no feed or count covers SKUs with different first letters */
    /* With the trait ALLOCATION: */
    int64_t purchase_limit; /* the usual maximum for a customer and a SKU */
    int64_t unusual_units;
    int64_t unusual_percent;
    /* With the trait LOTS: */
    int64_t min_shelf_life_ms; /* each shelf adds a few steps to it */
    bool has_no_expiry;
};

/* The lots that a request names. */
struct listed_lots {
    const struct shelf *shelf;
    struct parcel parcel;
    bool is_listed[LOT_COUNT];
    bool is_mistyped; /* the names are in lower case */
};

/* A command that owns its lists. */
struct request {
    struct ledger_command command;
    struct ledger_line lines[MAX_LINES];
    struct purchase_limit limits[MAX_REQUEST_LIMITS];
    uint32_t limit_count;
    struct listed_lots lots;
    struct ledger_sources members; /* for PutPool */
    uint64_t number;               /* the request id; 0 until it is first sent */
    const struct shelf *site;      /* where the sender works; NULL for the head office */
};

struct reply {
    enum ledger_verdict verdict; /* LEDGER_VERDICT_UNSPECIFIED if the request was denied */
    bool replayed;
    bool has_removed_marks;
    bool asks_for_lot_count; /* a limit kept some units from changing their lot */
    bool doubts_sale;        /* a surplus went back to a blocked lot, so a count must follow */
    bool would_unblock;      /* a return was refused because of a shorter minimum shelf life */
    uint64_t adjustment;
    int64_t expires_ms;
    /* For each shelf: */
    int64_t placed[MAX_SHELVES];
    struct parcel taken[MAX_SHELVES]; /* the lots that the ledger has deducted */
    bool is_stale[MAX_SHELVES];       /* it has a failed line, other than for lack of stock */
    bool is_short[MAX_SHELVES];       /* it has a failed line for lack of stock */
    bool is_limited[MAX_SHELVES];     /* it has a failed line with LIMIT_EXCEEDED */
};

struct episode {
    uint32_t index;
    struct random random;  /* for what happens */
    struct random arrival; /* for the delays of its reports */
    struct random picking; /* for the choice of lots */
    char id[8];            /* of its order, transfer, count or import */
    char second_id[8];     /* of an order that continues the first one */
    bool uses_second_id;
    bool has_refund; /* some units were released instead of shipped */
    struct shelf *shelf;
    enum pile pile;
    int64_t units;        /* ordered and not yet shipped, in transit, or counted */
    int64_t sold_units;   /* shipped and not yet returned */
    int64_t confirmed_ms; /* 0 unless it is a paid order */
    int64_t noted_ms;     /* an earlier time that a later step refers to */
    uint32_t channel;     /* of its order or quota; see channel_name */
    uint32_t customer;
    uint32_t lot;            /* that it recalls */
    struct parcel moved;     /* by its latest step */
    struct parcel away;      /* taken from shelves, and not brought back */
    struct parcel uncounted; /* in the room that its count has yet to visit */
    bool is_by_lot;
    bool has_sold;
    bool is_from_outside;
    bool is_abandoned;
    bool has_backdated_deduct;
    /* The reports of one episode arrive in sequence. */
    uint32_t reports_made;
    uint32_t reports_finished;
};

struct shop;
struct job;
typedef void episode_step(struct shop *shop, struct episode *episode);

/* Something that happens later. */
struct job {
    void (*run)(struct shop *shop, struct job *job);
    struct episode *episode;
    episode_step *step;
    struct shelf *shelf;
    /* For a report: */
    struct request request;
    struct random arrival;
    uint32_t sequence;
    bool is_sequenced;
    uint32_t plain_refusals;
    bool is_recount;
    bool needs_recount;                  /* once the ledger has accepted it */
    int64_t figures[MAX_SHELVES][PILES]; /* the rows of a feed */
    struct listed_lots row_lots[MAX_SHELVES];
    bool is_empty[MAX_SHELVES];
    uint64_t adjustment; /* while it waits for approval */
    /* Set by shop_schedule: */
    int64_t due_ms;
    struct job *next;
};

/* Lets a property see every command. Each function may be NULL. */
struct shop_hooks {
    /* Returns false to deny the command. */
    bool (*before)(struct shop *shop, const struct request *request,
                   struct ledger_command *command);
    void (*after)(struct shop *shop, const struct request *request, const struct reply *reply);
    void (*moved)(struct shop *shop, const struct shelf *shelf, enum pile pile, int64_t units);
    /* Called when customers take units (positive) or bring them back to a shelf (negative). */
    void (*sold)(struct shop *shop, const struct shelf *shelf, int64_t units);
    void *context;
};

struct shop {
    struct story *story;
    struct plan plan;
    struct shop_hooks hooks;
    bool is_replay; /* the story was played before, so its actions do not count again */
    int64_t now_ms;
    struct shelf shelves[MAX_SHELVES];
    uint32_t shelf_count;
    struct lot lots[MAX_SKUS][LOT_COUNT];
    struct episode episodes[MAX_EPISODES];
    struct job *jobs; /* sorted by due_ms */
    uint32_t recount_count;
    struct memory_store *store;
    struct ledger *ledger;
    uint64_t log_index;
    int64_t script_ms; /* the time of the script's last command */
};

static inline const struct shelf *shelves_end(const struct shop *shop)
{
    return shop->shelves + shop->shelf_count;
}

static inline int64_t random_between(struct random *random, int64_t low, int64_t high)
{
    return low + (int64_t)sim_random_below(random, (uint64_t)(high - low + 1));
}

static inline bool random_percent(struct random *random, unsigned percent)
{
    return sim_random_chance(random, 10 * percent);
}

static inline int64_t minimum(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static inline int64_t maximum(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static inline int64_t shelf_total(const struct shelf *shelf)
{
    return shelf->units[GOOD] + shelf->units[DAMAGED] + shelf->units[INSPECTION];
}

static inline int64_t parcel_total(struct parcel parcel)
{
    int64_t units = 0;
    for (uint32_t lot = 0; lot < LOT_COUNT; lot++) {
        units += parcel.units[lot];
    }
    return units;
}

/* `sign` is 1 or -1. */
static inline void parcel_add(struct parcel *sum, struct parcel parcel, int sign)
{
    for (uint32_t lot = 0; lot < LOT_COUNT; lot++) {
        sum->units[lot] += sign * parcel.units[lot];
    }
}

/* Returns the lots of all piles. */
static inline struct parcel shelf_lots(const struct shelf *shelf)
{
    struct parcel lots = shelf->lots[GOOD];
    parcel_add(&lots, shelf->lots[DAMAGED], 1);
    parcel_add(&lots, shelf->lots[INSPECTION], 1);
    return lots;
}

/* Returns whether the ledger has completed a net figure without knowing how many of the blocked
 * units are marked. */
static inline bool shelf_total_is_unknown(const struct shelf *shelf)
{
    return shelf->has_unknown_marks && shelf->has_net_figure;
}

static inline size_t shelf_index(const struct shop *shop, const struct shelf *shelf)
{
    return (size_t)(shelf - shop->shelves);
}

/* Returns the shelf of the same SKU in the other warehouse. */
static inline struct shelf *shelf_neighbor(struct shop *shop, const struct shelf *shelf)
{
    return &shop->shelves[shelf_index(shop, shelf) ^ 1];
}

static inline bool shelf_is_level(const struct shelf *shelf, struct bytes sku, uint32_t warehouse)
{
    return bytes_equal(shelf->sku, sku) && shelf->warehouse == warehouse;
}

static inline bool shop_has_version(const struct shop *shop, unsigned version)
{
    return shop->story->ledger_version >= version;
}

static inline bool shop_has_trait(const struct shop *shop, enum trait trait)
{
    return (shop->plan.traits & trait) != 0;
}

static inline int64_t signed_quantity(const struct stock_record *stock)
{
    return stock->on_hand - stock->observed.shortfall;
}

/* ---- shop.c ---- */

/* Returns a generator that depends only on the story's seed and on `purpose`. */
struct random story_random(const struct story *story, uint64_t purpose);
struct plan plan_draw(const struct story *story, unsigned traits);
/* Creates the ledger, and enters the opening stock and the settings. */
struct shop *shop_open(struct story *story, struct plan plan);
/* Runs all jobs, including those that they schedule. */
void shop_run(struct shop *shop);
/* Audits the ledger, and frees the shop. */
void shop_close(struct shop *shop);

void shop_schedule(struct shop *shop, int64_t due_ms, const struct job *job);
/* Returns the first time that is at least after_ms from now, and has this millisecond. */
int64_t shop_time_after(const struct shop *shop, int64_t after_ms, int64_t millisecond);
/* Schedules the episode's next step, up to max_steps from now. */
void shop_continue(struct shop *shop, struct episode *episode, int64_t max_steps,
                   episode_step *step);
/* Initializes episode `index` on a random shelf. Returns NULL if the story omits it. */
struct episode *shop_new_episode(struct shop *shop, uint32_t index);

/* Returns the shelf of a stock level, or NULL. */
struct shelf *shop_find_shelf(struct shop *shop, struct bytes sku, uint32_t warehouse);

/* ---- connection.c ---- */

/* Applies the request now. Leaves out the fields that the story's ledger version lacks. */
struct reply shop_send(struct shop *shop, struct request *request);
/* Returns the shelf's stock level, which is all 0 if it does not exist. */
struct stock_record shop_stock_level(struct shop *shop, const struct shelf *shelf);
/* Returns the quotas of the shelf's stock level. */
struct quota_table shop_quotas(struct shop *shop, const struct shelf *shelf);

struct booked_lots {
    struct parcel quantity; /* UNLABELED stands for the unassigned units */
    struct parcel pinned;
    struct parcel marked;
};

/* Returns the lots of the shelf's stock level. */
struct booked_lots shop_lots(struct shop *shop, const struct shelf *shelf);
/* Returns whether two plays of a story give a stock level the same lots. */
bool shops_have_same_lots(struct shop *a, struct shop *b, uint32_t shelf);
/* Returns the first line of the episode's order. Its lots are valid until the next read. */
struct order_line shop_order_line(struct shop *shop, const struct episode *order);
/* Visits the history rows from *position on, and advances it. */
void shop_read_changes(struct shop *shop, struct ledger_position *position,
                       ledger_change_visit visit, void *context);
/* Sends a command that changes nothing, so that the ledger does the work that is due. */
void shop_tick(struct shop *shop);

/* ---- script.c ---- */

/* Appends the command to the story's script, in the language of tests/unit/ledger/fixture.h. */
void script_add(struct shop *shop, const struct ledger_command *command, const struct reply *reply);

#endif

/*
 * reports.c - reports equal the figures calculated from the story, however late the ledger learned
 * what happened. All reports of the story are true, and nothing waits for approval. With a cut-off,
 * a period's movements never change once it has passed.
 */
#include <math.h>
#include <stdlib.h>

#include "episodes/episodes.h"
#include "ledger/movement_report.h"

enum { PURPOSE_REPORTS = 1700, PERIODS = 3 };
constexpr int CLOSED_PERIODS = 4;
constexpr int64_t CLOSED_PERIOD_MS = 7 * MINUTE_MS;
constexpr int64_t SHORT_CUT_OFF_MS = MINUTE_MS;

/* What happened to a shelf at one time. */
struct event {
    int64_t time_ms;
    size_t shelf;
    int64_t units;
    int64_t good_units;
    int64_t sold; /* negative for a return */
};

struct diary {
    struct buffer events;
    uint64_t version[MAX_SHELVES]; /* of the stock level, after the last command */
    int64_t
        agreed_ms[MAX_SHELVES]; /* the newest observation that its history row does not explain */
    int64_t basis_ms[MAX_SHELVES];
    bool is_past_inexact[MAX_SHELVES];
    bool has_guessed_overlap; /* in any stock level */
    bool has_been_short[MAX_SHELVES];
    int64_t blocked[MAX_SHELVES];
    bool is_past_block_inexact[MAX_SHELVES];
    struct movement_report filed[CLOSED_PERIODS];
    int filed_count;
};

static void add_event(struct shop *shop, const struct shelf *shelf, struct event event)
{
    event.time_ms = shop->now_ms;
    event.shelf = shelf_index(shop, shelf);
    struct diary *diary = shop->hooks.context;
    buffer_append(&diary->events, &event, sizeof event);
}

static void note_blocked_units(struct shop *shop, const struct shelf *shelf)
{
    int64_t *noted = &((struct diary *)shop->hooks.context)->blocked[shelf_index(shop, shelf)];
    int64_t blocked = blocked_units(shop, shelf);
    if (blocked != *noted) {
        add_event(shop, shelf, (struct event){.good_units = *noted - blocked});
        *noted = blocked;
    }
}

static void note_move(struct shop *shop, const struct shelf *shelf, enum pile pile, int64_t units)
{
    add_event(shop, shelf, (struct event){.units = units, .good_units = pile == GOOD ? units : 0});
    note_blocked_units(shop, shelf);
}

static void note_sale(struct shop *shop, const struct shelf *shelf, int64_t units)
{
    add_event(shop, shelf, (struct event){.sold = units});
}

/* The history has the blocked units as they were booked. It does not show what a late movement
 * would have changed about them. */
static bool has_had_blocked_lot(struct shop *shop, const struct shelf *shelf)
{
    bool has_any = false;
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        has_any |= is_blocked(shop, shelf, lot) || lot_of(shop, shelf, lot)->was_recalled;
    }
    return has_any;
}

static bool hides_marks(const struct stock_record *stock)
{
    bool hides = false;
    for (size_t i = 0; i < STOCK_MARK_COUNT; i++) {
        hides |= (stock->observed.marks[i].hidden | stock->observed.marks[i].assumed) != 0;
    }
    return hides;
}

static struct movement_report run_movements(struct shop *shop, struct report_request request)
{
    struct movement_report report;
    struct error error;
    request.kind = REPORT_MOVEMENTS;
    request.totals_only = true;
    request.now_ms = shop->now_ms;
    if (!ledger_report_movements(shop->ledger, &request, NULL, &report, &error)) {
        story_fail(shop->story, "the movement report failed: %s", error.text);
    }
    return report;
}

/* ---- closed periods ---- */

static struct report_request closed_period(int number)
{
    int64_t since_ms = START_MS + SECOND_MS + number * CLOSED_PERIOD_MS;
    return (struct report_request){.by_occurred = true,
                                   .cut_off_ms = SHORT_CUT_OFF_MS,
                                   .since_ms = since_ms,
                                   .until_ms = since_ms + CLOSED_PERIOD_MS};
}

/* Files each period as soon as its cut-off has passed. */
static void file_periods(struct shop *shop)
{
    struct diary *diary = shop->hooks.context;
    while (diary->filed_count < CLOSED_PERIODS &&
           closed_period(diary->filed_count).until_ms + SHORT_CUT_OFF_MS <=
               ledger_time_ms(shop->ledger)) {
        diary->filed[diary->filed_count] = run_movements(shop, closed_period(diary->filed_count));
        diary->filed_count++;
    }
}

/* No report that arrived after a period was filed has changed it. */
static void compare_filed_periods(struct shop *shop)
{
    struct diary *diary = shop->hooks.context;
    for (int i = 0; i < diary->filed_count; i++) {
        struct movement_report again = run_movements(shop, closed_period(i));
        const struct movement_summary *filed = &diary->filed[i].totals;
        if (diary->has_guessed_overlap) { /* a later observation may have confirmed the guess */
            again.totals.estimated_levels = filed->estimated_levels;
        }
        /* The figures precede the list of reasons. */
        if (memcmp(filed, &again.totals, offsetof(struct movement_summary, reasons)) != 0 ||
            filed->provisional_levels != 0) {
            story_fail(shop->story,
                       "closed period %d has changed: it closed at %" PRId64
                       ", and now at %" PRId64,
                       i, filed->closing, again.totals.closing);
        }
        movement_report_free(&again);
        movement_report_free(&diary->filed[i]);
    }
}

/* ---- the story's figures ---- */

/* The history shows neither hidden marks, nor an observation that changed nothing, nor the units
 * that one stated as marked or left out. If one of them mattered, a report can only estimate the
 * stock level's past quantities. Only the movement report reads shortfalls. */
static void after_command(struct shop *shop, const struct request *request, const struct reply *)
{
    struct diary *diary = shop->hooks.context;
    const struct ledger_command *command = &request->command;
    file_periods(shop);
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        size_t at = shelf_index(shop, shelf);
        const struct stock_record stock = shop_stock_level(shop, shelf);
        bool has_changed = stock.version != diary->version[at];
        bool has_rows = stock.last_index == shop->log_index;
        bool is_net = command->net_of_confirmed || command->net_of_unsellable ||
                      (command->by_lot && has_had_blocked_lot(shop, shelf));
        if (!has_changed || is_net || command->has_damaged) {
            bool is_new = stock_basis_ms(&stock) != diary->basis_ms[at];
            diary->agreed_ms[at] = is_new ? stock_basis_ms(&stock) : diary->agreed_ms[at];
        }
        diary->has_guessed_overlap |= stock.observed.overlap_units != 0;
        note_blocked_units(shop, shelf);
        diary->is_past_block_inexact[at] |=
            has_rows && (command->occurred_at_ms != 0 || command->kind == LEDGER_BATCH) &&
            has_had_blocked_lot(shop, shelf);
        diary->version[at] = stock.version;
        diary->basis_ms[at] = stock_basis_ms(&stock);

        diary->has_been_short[at] |= stock.observed.shortfall != 0;
        diary->is_past_inexact[at] |=
            hides_marks(&stock) || (has_rows && command->occurred_at_ms != 0 &&
                                    command->occurred_at_ms <= diary->agreed_ms[at]);
    }
}

static struct report_figures calculate(const struct shop *shop, size_t shelf,
                                       const struct report_request *request)
{
    const struct buffer *events = &((const struct diary *)shop->hooks.context)->events;
    struct report_figures figures = {0};
    for (size_t at = 0; at < events->len; at += sizeof(struct event)) {
        struct event event;
        memcpy(&event, events->data + at, sizeof event);
        if (event.shelf != shelf || event.time_ms >= request->until_ms) {
            continue;
        }
        int64_t present_ms = request->until_ms - maximum(event.time_ms, request->since_ms);
        figures.average_on_hand +=
            (double)(event.units * present_ms) / (double)(request->until_ms - request->since_ms);
        figures.on_hand += event.units;
        figures.sellable += event.good_units;
        if (event.time_ms >= request->since_ms) {
            figures.sold += maximum(event.sold, 0);
            figures.returned += maximum(-event.sold, 0);
        }
    }
    return figures;
}

static struct report run_report(struct shop *shop, struct report_request request)
{
    struct report report = {0};
    struct error error;
    request.now_ms = shop->now_ms;
    if (!ledger_report(shop->ledger, &request, NULL, &report, &error)) {
        story_fail(shop->story, "a report failed: %s", error.text);
    }
    return report;
}

static void expect(struct shop *shop, const struct report_request *request, const char *name,
                   double reported, double calculated)
{
    if (fabs(reported - calculated) > 1e-6) {
        const char *prefix =
            request->sku_prefix.len != 0 ? (const char *)request->sku_prefix.data : "";
        story_fail(shop->story,
                   "%s of %.*s@%" PRIu32 " from %" PRId64 " s to %" PRId64
                   " s: the report has %g, the story %g",
                   name, (int)request->sku_prefix.len, prefix, request->warehouse,
                   (request->since_ms - START_MS) / SECOND_MS,
                   (request->until_ms - START_MS) / SECOND_MS, reported, calculated);
    }
}

static bool selects(const struct report_request *request, const struct shelf *shelf)
{
    return shelf->warehouse == request->warehouse &&
           bytes_begin_with(shelf->sku, request->sku_prefix);
}

/* A closing may differ from the shelves only if it is marked, and one of their totals is unknown.
 */
static void compare_closing(struct shop *shop, const struct report_request *request,
                            const struct movement_summary *summary, int64_t units)
{
    struct totals *totals = shop->story->totals;
    bool is_unknown = false;
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        is_unknown |= selects(request, shelf) && shelf_total_is_unknown(shelf);
    }
    totals->closings++;
    totals->estimated_closings += summary->estimated_levels != 0;
    if (summary->closing != units && summary->estimated_levels != 0 && is_unknown) {
        totals->inexact_closings++;
        totals->not_compared++;
    } else {
        totals->compared++;
        expect(shop, request, "closing", (double)summary->closing, (double)units);
    }
}

/* The closing quantity is always the next period's opening quantity, even if it is inexact. */
static void compare_movements(struct shop *shop, const struct report_request *request,
                              const struct report_figures *story)
{
    struct report_request following = *request;
    following.since_ms = request->until_ms;
    following.until_ms = 0;
    struct movement_report report = run_movements(shop, *request);
    struct movement_report next = run_movements(shop, following);
    const struct movement_summary *totals = &report.totals;
    expect(shop, request, "sales", (double)-totals->changes[CAUSE_sales], (double)story->sold);
    expect(shop, request, "returns", (double)totals->changes[CAUSE_returns],
           (double)story->returned);
    expect(shop, request, "next opening", (double)next.totals.opening, (double)totals->closing);
    compare_closing(shop, request, totals, story->on_hand);
    movement_report_free(&report);
    movement_report_free(&next);
}

/* Compares the totals of the stock levels that the request selects. */
static void compare_turnover(struct shop *shop, const struct report_request *request)
{
    struct report_figures story = {0};
    const struct diary *diary = shop->hooks.context;
    bool has_new_shelf = false;
    bool knows_blocked_units = !shop_has_trait(shop, LOTS) || shop_has_trait(shop, TRUE_LOTS);
    bool is_past_inexact = false;
    bool has_been_short = false;
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        if (selects(request, shelf)) {
            const struct report_figures part = calculate(shop, shelf_index(shop, shelf), request);
            story.sold += part.sold;
            story.returned += part.returned;
            story.on_hand += part.on_hand;
            story.sellable += part.sellable;
            story.average_on_hand += part.average_on_hand;
            has_new_shelf |= shelf->is_new;
            has_been_short |= diary->has_been_short[shelf_index(shop, shelf)];
            knows_blocked_units &=
                !shelf->has_unknown_marks &&
                !(request->by_occurred && diary->is_past_block_inexact[shelf_index(shop, shelf)]);
            is_past_inexact |= shelf_total_is_unknown(shelf);
            is_past_inexact |=
                request->by_occurred && diary->is_past_inexact[shelf_index(shop, shelf)];
        }
    }
    compare_movements(shop, request, &story);
    if (request->by_occurred) { /* a cut-off that is longer than every delay moves nothing */
        struct report_request with_cut_off = *request;
        with_cut_off.cut_off_ms = shop->now_ms - START_MS;
        compare_movements(shop, &with_cut_off, &story);
    }
    is_past_inexact |= request->by_occurred && has_been_short;
    struct report report = run_report(shop, *request);
    const struct report_figures *totals = &report.totals;
    expect(shop, request, "sold", (double)totals->sold, (double)story.sold);
    expect(shop, request, "returned", (double)totals->returned, (double)story.returned);
    shop->story->totals->not_compared += is_past_inexact;
    if (!is_past_inexact) {
        shop->story->totals->compared++;
        expect(shop, request, "on_hand", (double)totals->on_hand, (double)story.on_hand);
    }
    if (!is_past_inexact && knows_blocked_units) {
        expect(shop, request, "sellable", (double)totals->sellable, (double)story.sellable);
    }
    /* The average covers only the time since a stock level was created, which no shelf shows. */
    if (request->by_occurred && !is_past_inexact && !has_new_shelf) {
        expect(shop, request, "average_on_hand", totals->average_on_hand, story.average_on_hand);
    }
    report_free(&report);
}

/* Every count was right, even if the ledger expected something else when it was posted. */
static void compare_accuracy(struct shop *shop, struct report_request request)
{
    const struct diary *diary = shop->hooks.context;
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        if (shelf->warehouse == request.warehouse &&
            (diary->is_past_inexact[shelf_index(shop, shelf)] ||
             diary->has_been_short[shelf_index(shop, shelf)])) {
            return;
        }
    }
    request.kind = REPORT_ACCURACY;
    struct report report = run_report(shop, request);
    expect(shop, &request, "exact_lines", (double)report.totals.exact_lines,
           (double)report.totals.counted_lines);
    report_free(&report);
}

static void compare_reports(struct shop *shop)
{
    struct random random = story_random(shop->story, PURPOSE_REPORTS);
    const struct report_request whole = {.kind = REPORT_TURNOVER,
                                         .warehouse = (uint32_t)random_between(&random, 1, 2),
                                         .since_ms = START_MS + SECOND_MS,
                                         .until_ms = shop->now_ms};
    compare_turnover(shop, &whole);
    compare_accuracy(shop, whole);
    for (int i = 0; i < PERIODS; i++) {
        const struct shelf *shelf = &shop->shelves[sim_random_below(&random, shop->shelf_count)];
        struct report_request part = whole;
        part.by_occurred = true;
        part.warehouse = shelf->warehouse;
        part.sku_prefix = shelf->sku;
        part.since_ms += random_between(&random, 0, 30 * MINUTE_MS);
        part.until_ms = part.since_ms + random_between(&random, 1, 30 * MINUTE_MS);
        compare_turnover(shop, &part);
    }
}

void check_reports(struct story *story)
{
    struct plan plan = plan_draw(story, FEEDS | MANUAL_OBSERVATIONS);
    struct diary diary = {0};
    plan.approval_limit = 0;
    struct shop *shop = shop_open(story, plan);
    shop->hooks = (struct shop_hooks){
        .after = after_command, .moved = note_move, .sold = note_sale, .context = &diary};
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        note_move(shop, shelf, GOOD, shelf->units[GOOD]);
        diary.version[shelf_index(shop, shelf)] = shop_stock_level(shop, shelf).version;
    }
    watch_dates(shop);
    episodes_start(shop);
    shop_run(shop);
    shop->now_ms = maximum(shop->now_ms, START_MS + 90 * MINUTE_MS); /* after every period */
    compare_reports(shop);
    compare_filed_periods(shop);
    shop_close(shop);
    buffer_free(&diary.events);
}

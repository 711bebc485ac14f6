/* stock_census.c - schedules and runs the background count of stock levels. */
#include "stock_census.h"

#include "core/core.h"
#include "daemon/log.h"
#include "query/view_breaks.h"

/* After a count, the node waits PAUSE_FACTOR times as long as the count took. Counts therefore
 * run at most 2 % of the time. */
enum { PAUSE_FACTOR = 50, MINIMUM_PAUSE_MS = 1000 };

/* Runs the count. Returns true even on a storage error. Returning false would stop the node, which
 * is too drastic for a read that only feeds metrics. The scrubber, which scans the files in the
 * background, will find the damage and trigger the repair. */
static bool count_levels(struct view_read *read, struct ledger *ledger)
{
    struct stock_census *census = (struct stock_census *)read;
    struct view_breaks throttle;
    view_breaks_begin(&throttle, read);
    census->pending_ok =
        ledger_sum_current_levels(ledger, &throttle.breaks, &census->pending, &read->error);
    return true;
}

static void ended(struct view_read *read)
{
    struct stock_census *census = (struct stock_census *)read;
    uint64_t now_ms = core_now_ms(read->core);
    census->is_running = false;
    census->due_ms = now_ms + MINIMUM_PAUSE_MS + PAUSE_FACTOR * (now_ms - census->started_ms);
    census->has_published = census->pending_ok;
    census->published = census->pending;
    if (!census->pending_ok && !atomic_load(&read->stop)) {
        log_warning("stock_census", LOG_TEXT("message", read->error.text));
    }
}

void stock_census_refresh(struct stock_census *census, struct core *core)
{
    struct error busy;
    /* Long reads from clients take priority. If one is running, a later metrics scrape starts the
     * count. */
    if (census->is_running || !core_is_working(core) || !core_can_serve(core) ||
        view_reads_running(core, VIEW_LONG_READ) > 0 || core_now_ms(core) < census->due_ms) {
        return;
    }
    census->read.run = count_levels;
    census->read.ended = ended;
    census->pending_ok = false;
    census->started_ms = core_now_ms(core);
    census->is_running = view_read_start(&census->read, core, &busy);
}

static void write_shortfalls(const struct stock_census *census, struct metrics_text *text)
{
    metric_begin(text, METRIC_GAUGE, "holdfast_stock_shortfall_levels",
                 "Stock levels with a shortfall. Counted together with holdfast_stock_levels.");
    if (census->has_published) {
        metric_number(text, (uint64_t)census->published.shortfall_levels);
    }
}

void stock_census_write(const struct stock_census *census, struct metrics_text *text)
{
    write_shortfalls(census, text);
    const struct report_figures *published = &census->published;
    metric_begin(text, METRIC_GAUGE, "holdfast_stock_levels",
                 "Stock levels that are not retired, by state: in_stock, low or sold_out. Counted "
                 "in the background after an earlier scrape.");
    if (!census->has_published) {
        return;
    }
    metric_label(text, "state", "in_stock");
    metric_number(text, (uint64_t)(published->stock_levels - published->low_levels -
                                   published->sold_out_levels));
    metric_label(text, "state", "low");
    metric_number(text, (uint64_t)published->low_levels);
    metric_label(text, "state", "sold_out");
    metric_number(text, (uint64_t)published->sold_out_levels);
}

/* stock_census.c - schedules and runs the background count of stock levels. */
#include "stock_census.h"

#include "core/core.h"
#include "daemon/log.h"
#include "query/view_breaks.h"

/* After a count, the node waits PAUSE_FACTOR times as long as the count took. A count sleeps for
 * half of its duration, so counting uses at most 1 % of one CPU. */
enum { PAUSE_FACTOR = 50, MINIMUM_PAUSE_MS = 1000 };

/* Runs the count. Returns true even on a storage error, because returning false would stop the
 * node. Damage that only this background count has found must not cost availability, and the
 * scrubber will trigger the repair. */
static bool count_levels(struct view_read *read, struct ledger *ledger)
{
    struct stock_census *census = (struct stock_census *)read;
    struct view_breaks pace;
    view_breaks_begin(&pace, read);
    census->has_counted =
        ledger_sum_current_levels(ledger, &pace.breaks, &census->counted, &read->error);
    return true;
}

static void ended(struct view_read *read)
{
    struct stock_census *census = (struct stock_census *)read;
    uint64_t now_ms = core_now_ms(read->core);
    census->is_running = false;
    census->due_ms = now_ms + MINIMUM_PAUSE_MS + PAUSE_FACTOR * (now_ms - census->started_ms);
    census->is_known = census->has_counted;
    census->known = census->counted;
    if (!census->has_counted && !atomic_load(&read->stop)) {
        log_warning("stock_census", LOG_TEXT("message", read->error.text));
    }
}

void stock_census_refresh(struct stock_census *census, struct core *core)
{
    struct error busy;
    /* Slow reads from clients take priority. If one is running, a later scrape starts the count. */
    if (census->is_running || !core_is_working(core) || !core_can_serve(core) ||
        core->view_read_count > 0 || core_now_ms(core) < census->due_ms) {
        return;
    }
    census->read.run = count_levels;
    census->read.ended = ended;
    census->has_counted = false;
    census->started_ms = core_now_ms(core);
    census->is_running = view_read_start(&census->read, core, &busy);
}

void stock_census_write(const struct stock_census *census, struct metrics_text *text)
{
    const struct report_figures *known = &census->known;
    metric_begin(text, METRIC_GAUGE, "holdfast_stock_levels",
                 "Stock levels that are not retired, by state: in_stock, low or sold_out. Counted "
                 "in the background after an earlier scrape.");
    if (!census->is_known) {
        return;
    }
    metric_label(text, "state", "in_stock");
    metric_number(text,
                  (uint64_t)(known->stock_levels - known->low_levels - known->sold_out_levels));
    metric_label(text, "state", "low");
    metric_number(text, (uint64_t)known->low_levels);
    metric_label(text, "state", "sold_out");
    metric_number(text, (uint64_t)known->sold_out_levels);
}

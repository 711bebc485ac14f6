/* movement_report.c - builds one page of the stock movement report, or its totals. */
#include "ledger/movement_report.h"

#include <assert.h>
#include <stdlib.h>

#include "commands/lines.h"
#include "reports/movement_summary.h"
#include "reports/period.h"
#include "reports/scan.h"
#include "reports/signed_history.h"

/* A page ends early when its reasons take this much, so that it fits in a response. */
enum { PAGE_REASON_BYTES = 256 * 1024 };

struct page_builder {
    const struct report_request *request;
    struct movement_report *report;
    struct report_cursor cursor;
    struct report_scan scan;
    struct signed_history history;
    uint32_t capacity; /* of report->rows */
    size_t reason_bytes;
    bool has_provisional_level;
};

/* Moves the summary into a new row. */
static void add_row(struct page_builder *builder, const struct scanned *level,
                    struct movement_summary *summary)
{
    struct movement_report *report = builder->report;
    report->rows =
        array_grow(report->rows, &builder->capacity, report->count + 1, sizeof *report->rows);
    struct movement_row *row = &report->rows[report->count++];
    row->key.rank = 0;
    row->key.warehouse = level->warehouse;
    row->key.id_len = (uint8_t)level->id.len;
    memcpy(row->key.id, level->id.data, level->id.len);
    row->summary = *summary;
    builder->has_provisional_level |= summary->provisional_levels != 0;
    for (uint32_t i = 0; i < summary->reason_count; i++) {
        builder->reason_bytes += sizeof *summary->reasons + summary->reasons[i].reason.len;
    }
    *summary = (struct movement_summary){0};
}

static void visit(void *context, struct scanned *level)
{
    struct page_builder *builder = context;
    struct movement_report *report = builder->report;
    struct movement_summary *summary = &builder->history.summary;
    if (movement_summary_is_empty(summary)) {
        return;
    }
    if (builder->request->totals_only) {
        movement_summary_add(&report->totals, summary);
        report->row_count++;
    } else if (report->count < report_page_rows(builder->request) &&
               builder->reason_bytes < PAGE_REASON_BYTES) {
        add_row(builder, level, summary);
    } else {
        builder->cursor.after = report->rows[report->count - 1].key;
        report_cursor_write(&report->next_cursor, builder->request, &builder->cursor);
        builder->scan.is_stopped = true;
    }
}

bool ledger_report_movements(struct ledger *ledger, const struct report_request *request,
                             const struct ledger_yield_hook *yield_hook,
                             struct movement_report *report, struct error *error)
{
    struct page_builder builder = {.request = request, .report = report};
    const struct report_cursor *cursor = &builder.cursor;
    assert(request->by_occurred || request->cut_off_ms == 0);
    *report = (struct movement_report){0};
    if (!report_resolve_period(request, &builder.cursor, error)) {
        return false;
    }
    report->since_ms = cursor->since_ms;
    report->until_ms = cursor->until_ms;
    report->log_index = cursor->log_index != UINT64_MAX ? cursor->log_index : request->log_index;
    report->purged_until_ms = ledger_incomplete_until_ms(ledger, true, cursor->since_ms);
    if (report->purged_until_ms != 0) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "the period begins in history that was purged; choose a later start");
    }
    builder.history =
        (struct signed_history){.since_ms = cursor->since_ms,
                                .until_ms = cursor->until_ms,
                                .by_occurred = request->by_occurred,
                                .cut_off_ms = request->cut_off_ms,
                                .log_index = cursor->log_index,
                                .booked_until_ms = cursor->booked_until_ms,
                                .purged_ms = ledger_incomplete_until_ms(ledger, true, 0)};
    const struct report_key after = cursor->after;
    builder.scan = (struct report_scan){.ledger = ledger,
                                        .warehouse = request->warehouse,
                                        .sku_prefix = request->sku_prefix,
                                        .after = {report_key_id(&after), after.warehouse},
                                        .since_ms = cursor->since_ms,
                                        .until_ms = cursor->until_ms,
                                        .movements = &builder.history,
                                        .visit = visit,
                                        .context = &builder,
                                        .yield_hook = yield_hook,
                                        .error = error};
    bool ok = report_scan_levels(&builder.scan);
    signed_history_free(&builder.history);
    if (request->cut_off_ms != 0) {
        report->final_ms = cursor->has_cut_off_passed ? 0 : report_final_ms(request, cursor);
        report->is_final = cursor->has_cut_off_passed && !builder.has_provisional_level &&
                           report->totals.provisional_levels == 0;
    }
    return ok;
}

uint64_t movement_report_min_index(const struct report_request *request)
{
    struct report_cursor cursor;
    bool has_index = request->cursor.len > 0 && report_cursor_read(request, &cursor) &&
                     cursor.log_index != UINT64_MAX;
    return has_index ? cursor.log_index : 0;
}

void movement_report_free(struct movement_report *report)
{
    for (uint32_t i = 0; i < report->count; i++) {
        movement_summary_clear(&report->rows[i].summary);
    }
    free(report->rows);
    movement_summary_clear(&report->totals);
    buffer_free(&report->next_cursor);
}

/*
 * compare_counts.c - stocktakings and their lines: those of the ledger must be made of the same
 * bytes as the model's.
 */
#include "state.h"

struct line_walk {
    const struct model *model;
    const struct counting *counting;
    uint32_t next;
    struct error *error;
    bool same;
};

static void encode_line(struct buffer *out, struct bytes sku, const struct count_line *line)
{
    buffer_append_bytes(out, sku);
    count_line_encode(out, line);
}

static bool walk_line(void *context, const struct ledger_counted *line, struct bytes cursor)
{
    struct line_walk *walk = context;
    const struct counting *counting = walk->counting;
    struct buffer expected = {0};
    struct buffer actual = {0};
    (void)cursor;
    while (walk->next < counting->lines.count &&
           !counting->lines.items[walk->next].line.is_counted) {
        walk->next++; /* what is still to be counted is not listed here */
    }
    encode_line(&actual, line->sku, &line->line);
    if (walk->next < counting->lines.count) {
        const struct counted_sku *own = &counting->lines.items[walk->next++];
        struct count_line reviewed = own->line;
        uint32_t work = 0;
        if (!reviewed.is_posted) {
            counts_review(walk->model, counting, own->sku, &reviewed, &work);
        }
        encode_line(&expected, own->sku, &reviewed);
    }
    walk->same = bytes_equal(buffer_bytes(&expected), buffer_bytes(&actual)) ||
                 error_set(walk->error, "its line of %.*s is another one", (int)line->sku.len,
                           (const char *)line->sku.data);
    buffer_free(&expected);
    buffer_free(&actual);
    return walk->same;
}

static bool compare_count(const struct model *model, const struct counting *counting,
                          struct ledger *ledger, struct error *error)
{
    struct line_walk walk = {.model = model, .counting = counting, .error = error, .same = true};
    struct buffer expected = {0};
    struct buffer actual = {0};
    struct buffer stopped = {0};
    struct count_record record = counting->record;
    struct count_record found_record;
    bool found;
    bool read = ledger_get_count(ledger, counting->id, &found_record, &found, error);
    record.totals = counts_totals(counting);
    found_record.waiting_from = record.waiting_from; /* where the ledger looks first */
    found_record.opened_sub = record.opened_sub;     /* tells its lines from other counts' */
    count_record_encode(&expected, &record);
    count_record_encode(&actual, &found_record);
    bool same = read &&
                ((found && bytes_equal(buffer_bytes(&expected), buffer_bytes(&actual))) ||
                 error_set(error, "its record is another one")) &&
                ledger_list_count_lines(ledger, counting->id, COUNT_LINES_COUNTED,
                                        bytes_of(NULL, 0), walk_line, &walk, &stopped, error) &&
                walk.same;
    buffer_free(&expected);
    buffer_free(&actual);
    buffer_free(&stopped);
    return same;
}

bool compare_counts(const struct model *model, struct ledger *ledger, struct error *error)
{
    for (uint32_t i = 0; i < model->countings.count; i++) {
        const struct counting *counting = &model->countings.items[i];
        if (!compare_count(model, counting, ledger, error)) {
            return error_wrap(error, "count %.*s", (int)counting->id.len,
                              (const char *)counting->id.data);
        }
    }
    return true;
}

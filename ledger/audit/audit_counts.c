/*
 * audit_counts.c - audits counts (physical inventories). A count's totals must match its lines,
 * each line's stock level must exist, and every line must belong to a count.
 */
#include <inttypes.h>

#include "audit_run.h"

struct line_check {
    struct audit_run *run;
    struct bytes id;
    const struct count_record *count;
    struct count_totals found;
};

static bool check_line(void *context, struct bytes key, struct bytes value)
{
    struct line_check *check = context;
    const struct count_record *count = check->count;
    struct bytes id = check->id;
    struct count_line line;
    struct bytes sku;
    struct error why;
    check->found.lines++;
    if (!ledger_key_read_count_line(key, &sku) || !count_line_decode(value, &line, &why)) {
        return true; /* audit_count reports this */
    }
    /* Check that the stock level exists. The last argument is zero because a count reserves no
     * units. */
    if (!audit_refer_to_level(check->run, (struct stock_key){sku, count->warehouse},
                              (struct level_units){0})) {
        audit_violation(check->run, "count %.*s: the stock level of %.*s is missing", (int)id.len,
                        (const char *)id.data, (int)sku.len, (const char *)sku.data);
    }
    bool is_unposted = line.is_counted && !line.is_posted;
    /* Check that the ledger's scans will find this line. A scan of all lines starts at the SKU
     * `lines_from`, and a scan of the unposted lines starts at the SKU `waiting_from`. */
    if (bytes_compare(sku, count->lines_from) < 0 ||
        (is_unposted && bytes_compare(sku, count->waiting_from) < 0)) {
        audit_violation(check->run,
                        "count %.*s: the line for %.*s is outside the count's scan range",
                        (int)id.len, (const char *)id.data, (int)sku.len, (const char *)sku.data);
    }
    check->found.counted += line.is_counted;
    check->found.posted += line.is_posted;
    return true;
}

static bool check_lines(struct audit_run *run, struct bytes id, const struct count_record *count,
                        struct error *error)
{
    struct line_check check = {.run = run, .id = id, .count = count};
    struct ledger_key from;
    ledger_key_count_line(&from, count, bytes_of(NULL, 0));
    struct ledger_key to;
    ledger_key_count_end(&to, count);
    const struct count_totals *stated = &count->totals;
    const struct count_totals *found = &check.found;
    if (!audit_range(run, &from, &to, check_line, &check, error)) {
        return false;
    }
    run->count_lines_expected += found->lines;
    if (stated->lines != found->lines || stated->counted != found->counted ||
        stated->posted != found->posted) {
        audit_violation(run,
                        "count %.*s: expected %" PRIu32 " lines, %" PRIu32 " counted, %" PRIu32
                        " posted; found %" PRIu32 ", %" PRIu32 ", %" PRIu32,
                        (int)id.len, (const char *)id.data, stated->lines, stated->counted,
                        stated->posted, found->lines, found->counted, found->posted);
    }
    return true;
}

/* Checks a count or a count line. The keys of lines begin with a zero byte, so they sort first. */
bool audit_count(struct audit_run *run, struct bytes key, struct bytes value, struct error *error)
{
    struct count_record count;
    struct count_line line;
    struct bytes sku;
    struct error why;
    if (key.len != 0 && key.data[0] == 0) {
        run->count_lines_found++;
        if (!ledger_key_read_count_line(key, &sku)) {
            audit_violation(run, "invalid count line key");
        } else if (!count_line_decode(value, &line, &why)) {
            audit_violation(run, "count line for %.*s: %s", (int)sku.len, (const char *)sku.data,
                            why.text);
        }
        return true;
    }
    if (!audit_is_id(key)) {
        audit_violation(run, "invalid count key (%zu bytes)", key.len);
        return true;
    }
    if (!count_record_decode(value, &count, &why)) {
        audit_violation(run, "count %.*s: %s", (int)key.len, (const char *)key.data, why.text);
        return true;
    }
    /* A count has a closing time if and only if it is not open. */
    if ((count.state == COUNT_OPEN) != (count.closed_ms == 0)) {
        audit_violation(run, "count %.*s: state %d, closed at %" PRId64, (int)key.len,
                        (const char *)key.data, (int)count.state, count.closed_ms);
    }
    struct ledger_key row;
    ledger_key_purge(&row, count.purge_ms, LEDGER_KIND_COUNT, key);
    run->records_to_purge++;
    return check_lines(run, key, &count, error) &&
           audit_due_row(run, &row, "the count's purge row", key, error);
}

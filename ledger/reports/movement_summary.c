/* movement_summary.c - see movement_summary.h. */
#include "reports/movement_summary.h"

#include <stdlib.h>

#include "reports/scan.h"

/* Returns whether the summary has the reason, and sets *at to the position where it belongs. */
static bool find_reason(const struct movement_summary *summary, struct bytes reason, uint32_t *at)
{
    for (*at = 0; *at < summary->reason_count; ++*at) {
        int order = bytes_compare(buffer_bytes(&summary->reasons[*at].reason), reason);
        if (order >= 0) {
            return order == 0;
        }
    }
    return false;
}

void movement_summary_add_reason(struct movement_summary *summary, struct bytes reason,
                                 int64_t units)
{
    uint32_t at;
    bool is_found = find_reason(summary, reason, &at);
    if (!is_found && summary->reason_count >= REPORT_MAX_REASONS) {
        reason = bytes_of_string("");
        is_found = find_reason(summary, reason, &at);
    }
    if (!is_found) {
        size_t size = sizeof *summary->reasons;
        summary->reasons = memory_realloc(summary->reasons, (summary->reason_count + 1) * size);
        memmove(&summary->reasons[at + 1], &summary->reasons[at],
                (summary->reason_count++ - at) * size);
        summary->reasons[at] = (struct reason_units){0};
        buffer_append_bytes(&summary->reasons[at].reason, reason);
    }
    report_add(units > 0 ? &summary->reasons[at].added : &summary->reasons[at].removed, units);
}

void movement_summary_add(struct movement_summary *sum, const struct movement_summary *part)
{
    report_add(&sum->opening, part->opening);
    for (int i = 0; i < CAUSE_COUNT; i++) {
        report_add(&sum->changes[i], part->changes[i]);
    }
    report_add(&sum->closing, part->closing);
    report_add(&sum->lost_in_transit, part->lost_in_transit);
    report_add(&sum->late_added, part->late_added);
    report_add(&sum->late_removed, part->late_removed);
    sum->estimated_levels += part->estimated_levels;
    sum->provisional_levels += part->provisional_levels;
    for (uint32_t i = 0; i < part->reason_count; i++) {
        const struct reason_units *units = &part->reasons[i];
        movement_summary_add_reason(sum, buffer_bytes(&units->reason), units->added);
        movement_summary_add_reason(sum, buffer_bytes(&units->reason), units->removed);
    }
}

bool movement_summary_is_empty(const struct movement_summary *summary)
{
    int64_t any =
        summary->opening | summary->lost_in_transit | summary->late_added | summary->late_removed;
    for (int i = 0; i < CAUSE_COUNT; i++) {
        any |= summary->changes[i];
    }
    return any == 0 && summary->reason_count == 0 && summary->estimated_levels == 0 &&
           summary->provisional_levels == 0;
}

void movement_summary_clear(struct movement_summary *summary)
{
    for (uint32_t i = 0; i < summary->reason_count; i++) {
        buffer_free(&summary->reasons[i].reason);
    }
    free(summary->reasons);
    *summary = (struct movement_summary){0};
}

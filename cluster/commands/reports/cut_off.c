/* cut_off.c - see cut_off.h. */
#include "cut_off.h"

#include <inttypes.h>

#include "base/amount.h"
#include "output/readable.h"

bool cut_off_check(struct cli *cli)
{
    return report_options.request.cut_off_ms == 0 ||
           report_options.time_basis == REPORT_BY_OCCURRED ||
           cli_usage_error(cli, "--cut-off needs --by occurred");
}

bool cut_off_is_final(struct finality finality)
{
    return report_options.request.cut_off_ms != 0 && finality.final_ms == 0 &&
           finality.provisional_levels == 0 && !finality.lacks_transit;
}

void cut_off_print(struct report_output *output, struct finality finality)
{
    char cut_off[READABLE_BYTES];
    char time[READABLE_BYTES];
    if (report_options.request.cut_off_ms == 0) {
        return;
    }
    amount_print((uint64_t)report_options.request.cut_off_ms, amount_ms, cut_off, sizeof cut_off);
    report_fact(output, "Cut-off", cut_off);
    if (cut_off_is_final(finality)) {
        report_remark(output, "final, with a cut-off of %s", cut_off);
    } else if (finality.final_ms != 0) {
        report_remark(output, "not final until %s, with a cut-off of %s",
                      readable_time(finality.final_ms, time), cut_off);
    } else if (finality.provisional_levels != 0) {
        report_remark(output,
                      "not final, with a cut-off of %s: the figures of %" PRIu64 " stock %s depend "
                      "on history that is purged, or from before ledger version 8",
                      cut_off, finality.provisional_levels,
                      readable_plural(finality.provisional_levels, "level", "levels"));
    } else {
        report_remark(output, "not final, with a cut-off of %s: units in transit may be missing",
                      cut_off);
    }
}

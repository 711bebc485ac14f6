/* test_complete_import.c - complete feeds. */
#include "fixture.h"

#include <stdio.h>

#include "base/limits.h"

/* Filled by write_crowded_script. */
static char crowded_script[(LIMIT_CUTOFFS + 10) * 64];

static const struct fixture_case cases[] = {
    {"an older feed cannot bring back a stock level that a complete feed left out",
     "complete new as-of=-10m => OK\n"
     "set N 9 as-of=-20m import=old => COUNT_STALE 0/0 v1\n"
     "set M 9 as-of=-5m import=newer => OK 9/0 v1\n"
     "set L 9 as-of=-10m import=new => OK 9/0 v1\n"},
    {"the cutoff covers only its warehouse and prefix",
     "complete new as-of=-10m in=2 prefix=TEA => OK\n"
     "set TEA-1 9 as-of=-20m import=old => OK 9/0 v1\n"
     "set MUG@2 9 as-of=-20m import=old => OK 9/0 v1\n"
     "set TEA-1@2 9 as-of=-20m import=old => COUNT_STALE 0/0 v1\n"},
    {"an older movement is offset, and a later one is not",
     "complete new as-of=-10m => OK\n"
     "adjust M +5 force occurred=-20m => OK 0/0 v3\n"
     "wait 1m\n"
     "ship r K=5 to=1 outside => OK\n"
     "receive r K=2 occurred=-5m => OK\n"
     "receive r occurred=-20m => OK\n"
     "stock K => 2/0 v4\n"},
    {"undo withdraws the cutoff, and the rows that it has written",
     "complete new as-of=-10m => OK\n"
     "set N 9 as-of=-20m import=old => COUNT_STALE 0/0 v1\n"
     "adjust M +5 force occurred=-20m => OK 0/0 v3\n"
     "undo new => OK restored=1 skipped=1 | N 0>0 COUNT_STALE\n"
     "stock M => 5/0 v4\n"
     "set L 9 as-of=-20m import=old => OK 9/0 v1\n"
     "complete new as-of=-10m => IMPORT_UNDONE\n"},
    {"an earlier complete feed counts again after an undo",
     "complete first as-of=-30m => OK\n"
     "complete second as-of=-10m => OK\n"
     "undo second => OK restored=0 skipped=0\n"
     "set N 9 as-of=-20m import=old => OK 9/0 v1\n"
     "set M 9 as-of=-40m import=old => COUNT_STALE 0/0 v1\n"},
    {"an undo names a new stock level that lacks the row of a complete feed",
     "complete full as-of=-30m => OK\n"
     "wait 1m\n"
     "set M 4 as-of=-10m import=wrong => OK 4/0 v1\n"
     "set N 4 as-of=-10m import=wrong => OK 4/0 v1\n"
     "adjust M +9 occurred=-40m => OK 4/0 v3\n"
     "adjust N +9 occurred=-20m => OK 4/0 v3\n"
     "undo wrong => OK restored=1 skipped=1 | M 4>9 COUNT_STALE\n"
     "set M 0 as-of=-31m import=full => OK existed 0/0 v5\n"},
    {"a cutoff ends with its import", "complete new as-of=-10m => OK\n"
                                      "wait 400d\n"
                                      "tick\n"
                                      "set N 9 as-of=-401d import=old => OK 9/0 v1\n"},
    {"a retry does not book the cutoff again", "complete new as-of=-10m id=r => OK\n"
                                               "complete new as-of=-10m id=r => OK replayed\n"},
    {"the cutoff also applies while the clocks are wrong",
     "complete new as-of=-10m => OK\n"
     "clocks 1h\n"
     "adjust M +5 force occurred=-20m => OK 0/0 v3\n"},
    {"a row of the feed that awaits approval is not left out",
     "settings largest_adjustment=12 larger_adjustments_wait=1 => OK\n"
     "adjust A +17 force actor=a => AWAITS_APPROVAL #1\n"
     "wait 10m\n"
     "complete f as-of=-1s => OK\n"
     "set A 17 import=f as-of=-1s actor=a => AWAITS_APPROVAL #2\n"
     "wait 1m\n"
     "approve 1 actor=b => OK 17/0 v1\n"
     "approve 2 actor=b => OK existed 17/0 v1\n"},
    {"a full list drops cutoffs from the prefix that filled it", crowded_script},
};

static void write_crowded_script(void)
{
    struct buffer script = {0};
    buffer_printf(&script, "complete all as-of=-50m => OK\n"
                           "complete tea as-of=-30m prefix=TEA => OK\n");
    for (int i = 0; i < LIMIT_CUTOFFS; i++) {
        buffer_printf(&script, "complete flood as-of=-10m prefix=TEN%03d => OK\n", i);
    }
    buffer_printf(&script, "complete mug as-of=-30m prefix=MUG => OK\n"
                           "set N 9 as-of=-60m import=old => COUNT_STALE 0/0 v1\n"
                           "set TEA-1 9 as-of=-40m import=old => COUNT_STALE 0/0 v1\n"
                           "set MUG-1 9 as-of=-40m import=old => COUNT_STALE 0/0 v1\n"
                           "set TEN000 9 as-of=-20m import=old => OK 9/0 v1\n");
    snprintf(crowded_script, sizeof crowded_script, "%.*s", (int)script.len,
             (const char *)script.data);
    buffer_free(&script);
}

int main(void)
{
    write_crowded_script();
    return fixture_run_cases("complete_import", cases, sizeof cases / sizeof cases[0], NULL, 0);
}

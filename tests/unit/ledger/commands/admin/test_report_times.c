/* test_report_times.c - the times and origins that ledger version 8 stores for reports. */
#include "fixture.h"

#define STORY                                                                                      \
    "set A 10 => OK ...\n"                                                                         \
    "sell o A=2 => OK ...\n"                                                                       \
    "ship t A=3 to=2 => OK\n"                                                                      \
    "ship po A=4 to=1 outside => OK\n"                                                             \
    "wait 100s\n"                                                                                  \
    "return o discard occurred=-90s => OK ...\n"                                                   \
    "receive po A=1 discard occurred=-80s => OK\n"                                                 \
    "recall t lost occurred=-70s => OK\n"                                                          \
    "recall po lost => OK\n"                                                                       \
    "set A 1000 as-of=-40s import=i => OK ...\n"                                                   \
    "sell p A=1 occurred=-50s => OK ...\n"                                                         \
    "undo i => OK ...\n"                                                                           \
    "stock A => 4/0 ...\n"

static const struct fixture_case cases[] = {
    {"version 7 stores none", "version 1\n"
                              "raise 7 => OK\n" STORY "report-times A => \n"
                              "origins A => outside\n"},
    {"discards, losses, offsets and undos have their times",
     STORY "report-times A => RETURN@10 WRITE_OFF@10 IN@20 WRITE_OFF@20 LOST@30 CORRECTION@60 "
           "DEDUCT<set@60 CORRECTION@60\n"
           "origins A => outside warehouse outside\n"},
    {"units are not destroyed at their source before they left it",
     "set A 10 => OK ...\n"
     "wait 50s\n"
     "sell o A=2 => OK ...\n"
     "ship t A=3 to=2 => OK\n"
     "wait 50s\n"
     "return o discard occurred=-90s => OK ...\n"
     "recall t lost occurred=-90s => OK\n"
     "report-times A => RETURN@50 WRITE_OFF@50 LOST@50\n"},
    {"an offset rests on a count without a row, although unchanged feeds followed",
     "set A 10 => OK ...\n"
     "wait 20s\n"
     "open c A => OK ...\n"
     "submit c A=10 => OK ...\n"
     "post c => OK ...\n"
     "wait 80s\n"
     "set A 10 as-of=-60s import=i => OK ...\n"
     "sell o A=1 occurred=-90s => OK ...\n"
     "sell p A=1 occurred=-70s => OK ...\n"
     "sell q A=1 occurred=-50s => OK ...\n"
     "report-times A => CORRECTION@20 DEDUCT<count@20 CORRECTION@40 DEDUCT<set@40\n"},
    {"an undo that withdraws two imports has the time of the older one",
     "set A 10 => OK ...\n"
     "wait 100s\n"
     "set A 1000 as-of=-80s import=i => OK ...\n"
     "set A 1000 as-of=-70s import=j => OK ...\n"
     "undo i => OK ...\n"
     "undo j => OK ...\n"
     "report-times A => CORRECTION@0 CORRECTION@20\n"},
};

int main(void)
{
    return fixture_run_cases("ledger/report_times", cases, sizeof cases / sizeof cases[0], nullptr,
                             0);
}

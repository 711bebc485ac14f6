/* verdict.h - the numbers, names and messages of the ledger's verdicts (base/verdicts.h). */
#ifndef LEDGER_VERDICT_H
#define LEDGER_VERDICT_H

#include "base/verdicts.h"

enum ledger_verdict {
    LEDGER_VERDICT_UNSPECIFIED = 0,
#define X(name, number, http, text) LEDGER_##name = (number),
    VERDICTS(X)
#undef X
};

/* This enum only counts the verdicts. LEDGER_VERDICTS is greater than every verdict number, so it
 * can size a table of verdicts. */
enum {
    LEDGER_PLACE_OF_UNSPECIFIED,
#define X(name, number, http, text) LEDGER_PLACE_OF_##name,
    VERDICTS(X)
#undef X
        LEDGER_VERDICTS
};
#define X(name, number, http, text)                                                                \
    static_assert((number) < LEDGER_VERDICTS, "the numbers of verdicts have no gaps");
VERDICTS(X)
#undef X

/* These functions return a verdict's name (such as "INSUFFICIENT_STOCK"), message and HTTP status,
 * respectively. For an unknown number, they return "VERDICT_UNSPECIFIED", "" and 500. */
const char *ledger_verdict_name(enum ledger_verdict verdict);
const char *ledger_verdict_text(enum ledger_verdict verdict);
int ledger_verdict_http_status(enum ledger_verdict verdict);

#endif

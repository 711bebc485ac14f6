/* probe.h - the request time of a probe, which asks for a command's earlier result. */
#ifndef BASE_PROBE_H
#define BASE_PROBE_H

/* This time lies in 1970, so the ledger replays a stored result or answers REQUEST_EXPIRED, and
 * never executes the command. libholdfast does not mark a probe's first attempt as resent, because
 * the ledger would store that refusal, and then refuse the request id with any other quantity. */
#define PROBE_TIME_MS 999

#endif

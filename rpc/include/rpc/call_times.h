/*
 * call_times.h - latency histograms of a server's calls, by method and outcome. Feed them from
 * rpc_server_config.on_outcome. Every histogram is allocated in advance, so recording a call needs
 * no allocation and no search.
 *
 * Latency runs from the receipt of the complete request until the handler answers. It is measured
 * on the loop's clock, in milliseconds, and excludes network transfer. Streaming calls are not
 * recorded.
 *
 * A reply may have a verdict, which is the application's own result code, numbered from 1. The
 * verdict is reported as a label next to the gRPC status.
 *
 * Threads: use only on the loop thread.
 */
#ifndef RPC_CALL_TIMES_H
#define RPC_CALL_TIMES_H

#include "base/metrics_text.h"
#include "rpc/server.h"

struct call_times;

/* Creates the histograms. `verdicts` is one more than the highest verdict number. If replies
 * have no verdicts, pass either 0 or 1. The methods' paths must outlive the result. */
struct call_times *call_times_new(const struct rpc_method *methods, size_t count, size_t verdicts);
void call_times_free(struct call_times *times);

/* Records a call. `verdict` is 0 if the reply has none. An out-of-range verdict is treated as 0. */
void call_times_add(struct call_times *times, const struct rpc_call_outcome *outcome,
                    size_t verdict, uint64_t now_ms);
/* Writes the non-empty histograms to `text`. verdict_name may be NULL if there are no verdicts. */
void call_times_write_metrics(const struct call_times *times,
                              const char *(*verdict_name)(size_t verdict),
                              struct metrics_text *text);

#endif

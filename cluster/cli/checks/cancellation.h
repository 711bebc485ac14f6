/* cancellation.h - checks an order's cancellation before it is sent, and advises after a refusal.
 */
#ifndef CLUSTER_CANCELLATION_H
#define CLUSTER_CANCELLATION_H

#include "subject.h"

/* Objects if the cancellation would restock units that have shipped, or that a later observation
 * may already have put back. */
void check_cancellation(struct subject *subject);

/* Appends, after "; ", what to do about a cancellation that the ledger refused because the order
 * has shipped. Looks up whether a return would count the units twice. */
void cancellation_append_advice(struct buffer *line, struct cli *cli, const hf_request *request,
                                const hf_result *refusal);

#endif

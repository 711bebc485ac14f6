/*
 * delivery.h - how reports reach the ledger: late, out of order, some of them twice, and some only
 * after a manager's approval. The reports of one episode stay in sequence.
 *
 * A refused movement is a violation, unless approvals are on and a limit refused it. The sender
 * then does what the ledger's message advises.
 */
#ifndef TESTS_SHELF_DELIVERY_H
#define TESTS_SHELF_DELIVERY_H

#include "shop.h"

/* Reports a movement that has just happened, with `force` if the command has that field. */
void report_movement(struct shop *shop, struct episode *episode, struct request request);
/* Reports a command with the times that it already has. */
void report(struct shop *shop, struct episode *episode, struct request request);
/* Calls job->run after a delay, once the episode's earlier reports have arrived. The function must
 * begin with report_must_wait, and end the report with report_finish. */
void report_with(struct shop *shop, struct episode *episode, struct job *job);
/* If an earlier report of the episode is outstanding, postpones the job and returns true. */
bool report_must_wait(struct shop *shop, struct job *job);
void report_postpone(struct shop *shop, struct job *job);
void report_finish(struct job *job);
/* Sends job->request now, and follows up on the reply. */
void report_deliver(struct shop *shop, struct job *job);

/* Has somebody state the shelf's units and marks, again and again until the ledger accepts it. */
void recount(struct shop *shop, struct shelf *shelf);
/* Like recount, because a reply advised it. */
void recount_as_advised(struct shop *shop, struct shelf *shelf);
void recount_if_sale_doubted(struct shop *shop, const struct shelf *site,
                             const struct reply *reply);

#endif

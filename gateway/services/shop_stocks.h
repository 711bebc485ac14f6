/* shop_stocks.h - operations on stock levels that several services share. */
#ifndef GATEWAY_SHOP_STOCKS_H
#define GATEWAY_SHOP_STOCKS_H

#include "job.h"

/* Returns true if all the stock levels exist. Otherwise fails the job with NOT_FOUND. */
bool shop_check_stocks(struct job *job, const hf_stock_list *stocks);

/* Like job_read for keys in the default warehouse, but `answer` may use only each stock level's key
 * and `available`. The role `availability` is then enough. */
void shop_read_available(struct job *job, const hf_stock_key *keys, size_t count,
                         job_stocks answer);

/* Returns the actor to record for a stock change: `operator_name`, or "gateway" if that is NULL or
 * empty. The actor is never left empty, because a change that has to wait for approval must name
 * its requester. */
const char *shop_actor(const char *operator_name);

/* Sets on_hand of a stock level. `operator_name` may be NULL. */
void shop_set_stock(struct job *job, hf_stock_key key, int64_t on_hand, const char *operator_name,
                    job_answer answer);

/* Replies with Empty if the command succeeded, and fails the job otherwise. */
void shop_reply_done(struct job *job, const hf_results *results);

#endif

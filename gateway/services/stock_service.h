/* stock_service.h - the functions that the source files of inventory.StockService share. */
#ifndef GATEWAY_SERVICES_STOCK_SERVICE_H
#define GATEWAY_SERVICES_STOCK_SERVICE_H

#include "job.h"
#include "proto/stock_service.pb-c.h"

/* The blocking handler for RollbackStock. */
void stock_rollback(struct job *job, const void *input);

/* Replies with an OrderStockResponse, whose `success` is true if the verdict is HF_OK. A NULL
 * message selects the verdict's text. */
void stock_reply(struct job *job, hf_verdict verdict, const char *message,
                 const hf_failed_line *failed, size_t count);

#endif

/*
 * shop_reback.h - the method Reback, which two services have. It undoes the goods that it lists, or
 * the whole order if it lists all or none.
 */
#ifndef GATEWAY_SHOP_REBACK_H
#define GATEWAY_SHOP_REBACK_H

#include "job.h"
#include "listed_lines.h"

/* Adds a listed product. The caller has allocated `goods->items` with job_alloc. */
void shop_goods_add(struct job *job, struct listed_lines *goods, int32_t product, int32_t quantity,
                    int32_t warehouse);

struct reback {
    const char *order_id;
    struct listed_lines goods;
    bool returns_sold; /* sold units are restocked; otherwise only held units are released */
    /* Undoes the whole order, and completes the job. */
    void (*undo_order)(struct job *job);
};

/* Completes the job. For blocking handlers only. */
void shop_reback(struct job *job, const struct reback *reback);

#endif

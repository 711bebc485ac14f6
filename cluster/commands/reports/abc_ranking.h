/*
 * abc_ranking.h - all SKUs of an ABC report, in memory. The node classifies them by units sold. The
 * ledger holds no prices, so a classification by value is computed here, from a file of unit costs.
 */
#ifndef CLUSTER_ABC_RANKING_H
#define CLUSTER_ABC_RANKING_H

#include "cost_file.h"

enum abc_class { ABC_A, ABC_B, ABC_C, ABC_CLASSES };
/* The names of the classes, followed by NULL. */
extern const char *const abc_class_names[];

#define ABC_COSTS_OPTIONS(source)                                                                  \
    TEXT_OPTION("costs", &(source).path, "COSTS", 4096,                                            \
                "Classify by the value of the units sold, with this file of unit costs"),          \
        TABLE_INPUT_OPTIONS((source).input)

struct abc_sku {
    char *sku;
    char *name;
    enum abc_class abc_class;
    int64_t net_sold;
    int64_t on_hand;
    bool has_stock_level; /* true if the SKU has a stock level that is not retired */
    bool has_cost;
    money value; /* net_sold times the unit cost; 0 without a cost or without net sales */
};

/* Initialize it to zero. */
struct abc_ranking {
    struct abc_sku *skus; /* the highest rank first */
    size_t count;
    size_t capacity;
    money value;      /* of all SKUs */
    int64_t since_ms; /* the period, as abc_ranking_read received it */
    int64_t until_ms;
};

/* Fetches and classifies the SKUs that the period, warehouse and SKU prefix of `query` select.
 * Prints a note if the history is incomplete, or if SKUs with sales have no cost. Returns false
 * after reporting an error. */
bool abc_ranking_read(struct abc_ranking *ranking, struct cli *cli, hf_v1_get_report_request query,
                      const struct cost_file *source);
/* The ranking takes ownership of the strings. */
void abc_ranking_add(struct abc_ranking *ranking, struct abc_sku sku);
/* Classifies the added SKUs, of which only `sku` and `net_sold` must be set. Reorders
 * them. Returns false after reporting an error. */
bool abc_ranking_classify(struct abc_ranking *ranking, struct cli *cli,
                          const struct cost_file *source);
/* Prints a note if sales before this time were purged. 0 means that none were. */
void abc_note_incomplete(struct cli *cli, int64_t until_ms);
void abc_ranking_free(struct abc_ranking *ranking);

#endif

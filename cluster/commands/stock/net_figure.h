/*
 * net_figure.h - the options --net-of and --orders-until, which `stock set` and `import` share. A
 * "net figure" is a reported quantity from which the sender has already subtracted some units. The
 * options say which units those are.
 *
 * For example, another system has 100 units on the shelf, of which 3 belong to confirmed orders,
 * and reports 97. With `--net-of confirmed`, the ledger adds those 3 units back.
 */
#ifndef CLUSTER_NET_FIGURE_H
#define CLUSTER_NET_FIGURE_H

#include "cli/cli.h"

/* The text of each option; NULL if it was not given. */
struct net_options {
    const char *net_of;
    const char *orders_until;
};

extern const char *const net_of_words[];

#define NET_FIGURE_OPTIONS(options)                                                                \
    TEXT_OPTION("net-of", &(options).net_of, "UNITS", 64,                                          \
                "Units that the sender has subtracted, separated by commas: confirmed, "           \
                "backordered (confirmed orders and their backorders) or unsellable; or none",      \
                .choices = net_of_words),                                                          \
        TEXT_OPTION("orders-until", &(options).orders_until, "TIME", LIMIT_TEXT_BYTES,             \
                    "With --net-of confirmed or backordered: the sender knew only the orders "     \
                    "confirmed by this time (default: the time of the quantity)")

struct net_figure {
    bool is_stated; /* true if --net-of was given, even as "none" */
    bool confirmed; /* also set by `backordered` */
    bool backordered;
    bool unsellable;
    int64_t orders_until_ms; /* 0 if it was not given */
};

/* Parses the options. --orders-until is read in the current time zone. If it is only a date, the
 * start of that day is used and printed. The start is chosen because it makes the ledger add back
 * the fewest units. Returns false after reporting a usage error. */
bool net_figure_parse(struct cli *cli, const struct net_options *options, struct net_figure *out);

/* Sets the corresponding fields of a SetStock request. */
void net_figure_apply(const struct net_figure *figure, hf_request *set_stock);

#endif

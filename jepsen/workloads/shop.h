/*
 * shop.h - the basis of all workloads: a set of SKUs, generated orders, and commands on both.
 *
 * Orders are numbered from 1. The lines of an order derive from the seed and the order's number, so
 * any client can reproduce any order. All names include the seed, so that two runs on one cluster
 * do not collide.
 *
 * A command with an unknown outcome is "in doubt". Its client resolves the command before it does
 * anything else, and keeps trying until it gets a response. For a command on an order, the client
 * reads or releases the order. Commands on stock levels, transfers and batches are retried with the
 * same request id. Most unknown outcomes are therefore resolved quickly, and the final reads
 * resolve the rest (docs/internals/chaos.md).
 *
 * A function that takes a client number must be called from that client's thread. State shared
 * between clients is constant or atomic. The shop owns all strings that it returns.
 */
#ifndef JEPSEN_SHOP_H
#define JEPSEN_SHOP_H

#include "workload.h"

#define SHOP_LINES      4  /* maximum number of lines in an order */
#define SHOP_NAME       48 /* size of a buffer for a name */
#define SHOP_OPEN       64 /* upper bound for shop_shape.max_open */
#define SHOP_PARTS      4  /* maximum number of commands in a batch */
#define SHOP_WAREHOUSES 4

struct shop_shape {
    uint32_t stock_count;  /* number of SKUs */
    bool even;             /* true for uniform demand, false for Zipf's law */
    uint32_t hot_permille; /* extra share of all lines that goes to the first (hot) SKU */
    uint32_t max_lines;    /* maximum lines per order, at most SHOP_LINES */
    int64_t max_quantity;  /* maximum quantity per line */
    int64_t on_hand;       /* initial stock per SKU; a hot SKU gets ten times as much */
    uint32_t warehouses;   /* number of warehouses, each with every SKU; 0 means 1 */
    int64_t ttl_ms;        /* TTL of holds; 0 for the ledger's default */
    /* If 0, the lines of an order are drawn independently. Otherwise the SKUs form consecutive
     * groups of this size, and an order has the same quantity of each SKU in one group. At most
     * SHOP_LINES. */
    uint32_t group;
    uint32_t max_open; /* maximum open orders per client, from 1 to SHOP_OPEN */
};

struct shop;

struct shop *shop_open(const struct shop_shape *shape, const struct workload_options *options);

/* ---- SKUs and orders ---- */

struct shop_order {
    uint64_t number;
    char id[SHOP_NAME];
    uint32_t line_count;
    hf_line lines[SHOP_LINES]; /* distinct SKUs, whose strings belong to the shop */
};
/* Generates the order with this number. */
void shop_order(const struct shop *shop, uint64_t number, struct shop_order *order);
/* Generates an order with the next unused number. */
void shop_new_order(struct shop *shop, struct shop_order *order);
/* Generates one of the newest orders of any client. Returns false if there are no orders yet. */
bool shop_recent_order(struct shop *shop, struct random *random, struct shop_order *order);
const char *shop_sku(const struct shop *shop, uint32_t sku);
/* Returns the prefix that all SKUs of the run share. */
const char *shop_sku_prefix(const struct shop *shop);
uint32_t shop_stock_count(const struct shop *shop);
uint32_t shop_client_count(const struct shop *shop);
/* Returns the shop's own copy of the string `sku`, which must be one of its SKUs. */
const char *shop_known_sku(const struct shop *shop, const char *sku);
uint64_t shop_order_count(const struct shop *shop);
/* Reads the stock levels of a SKU in all warehouses with one request. */
enum client_outcome shop_read_all_warehouses(const struct shop *shop, struct client *client,
                                             uint32_t sku);
/* Returns the index of a random SKU, with the same distribution as order lines. */
uint32_t shop_draw_sku(const struct shop *shop, struct random *random);
/* draw_below returns a random number from 0 to bound - 1. draw_permille returns true with a
 * probability of permille / 1000. */
uint32_t draw_below(struct random *random, uint32_t bound);
bool draw_permille(struct random *random, uint32_t permille);

/* ---- commands: if the outcome is unknown, shop_resolve_in_doubt resolves it later ---- */

enum client_outcome shop_command(struct shop *shop, struct client *client, uint32_t client_number,
                                 const struct shop_order *order, hf_command command);
/* Like shop_command, but for requests with fields beyond hf_command. */
enum client_outcome shop_request(struct shop *shop, struct client *client, uint32_t client_number,
                                 const struct shop_order *order, hf_request request);
enum client_outcome shop_reserve(struct shop *shop, struct client *client, uint32_t client_number,
                                 const struct shop_order *order);
enum client_outcome shop_deduct(struct shop *shop, struct client *client, uint32_t client_number,
                                const struct shop_order *order);
enum client_outcome shop_release(struct shop *shop, struct client *client, uint32_t client_number,
                                 const struct shop_order *order);
/* Deducts a random part of one random line. If `final` is true, the rest of the order is
 * released. */
enum client_outcome shop_deduct_part(struct shop *shop, struct client *client,
                                     uint32_t client_number, const struct shop_order *order,
                                     bool final);
/* Sends a ReturnOrder for all units of the order that were sold. */
enum client_outcome shop_return(struct shop *shop, struct client *client, uint32_t client_number,
                                const struct shop_order *order);
enum client_outcome shop_release_part(struct shop *shop, struct client *client,
                                      uint32_t client_number, const struct shop_order *order);
/* Replaces the order's lines with those of `desired`. If `ttl_ms` is 0, the expiry time is
 * unchanged. */
enum client_outcome shop_edit(struct shop *shop, struct client *client, uint32_t client_number,
                              const struct shop_order *order, const struct shop_order *desired,
                              int64_t ttl_ms);
enum client_outcome shop_cancel(struct shop *shop, struct client *client, uint32_t client_number,
                                const struct shop_order *order);
/* Sells the order without a prior hold (DeductNow). */
enum client_outcome shop_sell(struct shop *shop, struct client *client, uint32_t client_number,
                              const struct shop_order *order);
/* Sends one command, or up to SHOP_PARTS commands as an atomic Execute. If `request_id` is NULL,
 * a new id is generated.
 *
 * Each request is copied for retries. The copy includes the request's lines (at most SHOP_LINES),
 * and its order_id, transfer_id or count_id. SKU strings are not copied, so they must belong to the
 * shop. */
enum client_outcome shop_send_requests(struct shop *shop, struct client *client,
                                       uint32_t client_number, const hf_request *requests,
                                       uint32_t count, const char *request_id);
/* Adjusts the stock of a SKU by `change`. If the request id is NULL, a new one is generated. */
enum client_outcome shop_adjust(struct shop *shop, struct client *client, uint32_t client_number,
                                uint32_t sku, int64_t change, const char *request);
/* Makes one attempt to resolve a command of this client that is in doubt. Returns true if there was
 * such a command, in which case the caller should end its step. */
bool shop_resolve_in_doubt(struct shop *shop, struct client *client, uint32_t client_number);

/* Adds a reserved order to the client's open orders, to be finished no earlier than `due_ns`.
 * `due_ns` is a time from clock.h, or 0 for immediately. Returns false if the list is full. */
bool shop_keep_open(struct shop *shop, uint32_t client_number, const struct shop_order *order,
                    int64_t due_ns);
/* Removes the open order with the earliest due time, and stores it in `order`. Returns false if no
 * order is due at `now_ns`. */
bool shop_take_open(struct shop *shop, uint32_t client_number, struct shop_order *order,
                    int64_t now_ns);

/* ---- callbacks for struct workload, where `shared` is the shop ---- */

void shop_close(void *shared);
/* Sets the initial stock of every SKU in every warehouse. */
[[nodiscard]] bool shop_begin(void *shared, struct client *client, struct error *error);
/* Reads orders until the clients together have read all of them. With N clients, it then reads the
 * stock levels and histories of every Nth SKU. */
[[nodiscard]] bool shop_end(void *shared, struct client *client, uint32_t client_number,
                            struct error *error);
/* Like shop_end, but reads only stock levels and histories. */
[[nodiscard]] bool shop_read_final_stocks(struct shop *shop, struct client *client,
                                          uint32_t client_number, struct error *error);
/* Reads one order at the end of the run, and retries if the read fails. */
[[nodiscard]] bool shop_read_final_order(struct client *client, const char *order,
                                         struct error *error);

#endif

/*
 * verbs.c - see verbs.h.
 */
#include "verbs.h"

#include <stdio.h>

#include "spelling.h"
#include "verb.h"

/* As a newcomer meets them: what is sold, where it is, files, the cluster; measuring last. */
const struct verb_entry verbs[] = {
    {NULL, "playground", "Run a local cluster for development", verb_playground},
    {"stock", "set", "Set the units on hand of a SKU", verb_stock_set},
    {"stock", "adjust", "Add or remove units, with a reason", verb_stock_adjust},
    {"stock", "waiting", "List adjustments pending approval", verb_stock_waiting},
    {"stock", "approve", "Approve a pending adjustment", verb_stock_approve},
    {"stock", "reject", "Reject a pending adjustment", verb_stock_reject},
    {"stock", "policy", "Set safety stock, low-stock and backorder limits", verb_stock_policy},
    {"stock", "transfer", "Move units to another warehouse immediately", verb_stock_transfer},
    {"stock", "retire", "Stop selling a SKU in a warehouse", verb_stock_retire},
    {"stock", "get", "Show the stock levels of SKUs", verb_stock_get},
    {"stock", "list", "List stock levels", verb_stock_list},
    {"stock", "promise", "Show units available to promise by a future time", verb_stock_promise},
    {"stock", "check", "Check whether quantities are available", verb_stock_check},
    {"stock", "history", "Show the history of stock changes", verb_stock_history},
    {"stock", "movements", "Summarize stock changes by operation", verb_stock_movements},
    {"order", "reserve", "Reserve stock for an order", verb_order_reserve},
    {"order", "sell", "Sell an order in one step, without a hold", verb_order_sell},
    {"order", "extend", "Extend an order's hold", verb_order_extend},
    {"order", "deduct", "Turn a hold into a sale", verb_order_deduct},
    {"order", "release", "Release an order's hold", verb_order_release},
    {"order", "cancel", "Cancel an order in any state", verb_order_cancel},
    {"order", "return", "Return sold units to stock", verb_order_return},
    {"order", "get", "Show an order", verb_order_get},
    {"order", "history", "Show the history of an order", verb_order_history},
    {"order", "list", "List orders", verb_order_list},
    {"count", "open", "Start a count (stocktake)", verb_count_open},
    {"count", "submit", "Record counted quantities", verb_count_submit},
    {"count", "show", "Compare counted and expected quantities", verb_count_show},
    {"count", "post", "Apply a count's differences to the stock levels", verb_count_post},
    {"count", "cancel", "Cancel a count", verb_count_cancel},
    {"count", "list", "List counts", verb_count_list},
    {"warehouse", "put", "Register, update, enable or disable a warehouse", verb_warehouse_put},
    {"warehouse", "list", "List warehouses", verb_warehouse_list},
    {"transfer", "ship", "Ship a transfer, or record an expected delivery", verb_transfer_ship},
    {"transfer", "receive", "Receive all or part of a transfer", verb_transfer_receive},
    {"transfer", "cancel", "Cancel the rest of a transfer", verb_transfer_cancel},
    {"transfer", "list", "List open transfers", verb_transfer_list},
    {NULL, "batch", "Apply a file of commands atomically", verb_batch},
    {NULL, "watch", "Stream changes as they happen", verb_watch},
    {NULL, "import", "Import stock levels, holds or warehouses", verb_import},
    {"export", "stock", "Export stock levels", verb_export_stock},
    {"export", "orders", "Export order lines", verb_export_orders},
    {"export", "history", "Export the history of stock changes", verb_export_history},
    {"export", "warehouses", "Export warehouses", verb_export_warehouses},
    {NULL, "settings", "Show or change ledger settings", verb_settings},
    {"user", "set", "Create a user, or replace a user's roles", verb_user_set},
    {"user", "remove", "Remove a user and the user's tokens", verb_user_remove},
    {"user", "list", "List users, roles and token ids", verb_user_list},
    {"user", "token add", "Create an access token", verb_user_token_add},
    {"user", "token remove", "Revoke a token", verb_user_token_remove},
    {NULL, "backup", "Write and verify a backup of the ledger", verb_backup},
    {"cluster", "prepare", "Generate the configuration for a new cluster", verb_cluster_prepare},
    {"cluster", "init", "Initialize a new cluster from empty nodes", verb_cluster_init},
    {"cluster", "status", "Show the status of every node", verb_cluster_status},
    {"cluster", "verify", "Verify and compare the state of all nodes", verb_cluster_verify},
    {"cluster", "add", "Add a node as a standby", verb_cluster_add},
    {"cluster", "promote", "Promote a standby to a voter", verb_cluster_promote},
    {"cluster", "remove", "Remove a node from the cluster", verb_cluster_remove},
    {"cluster", "replace", "Replace a node that has lost its data", verb_cluster_replace},
    {"cluster", "transfer-leader", "Transfer leadership to another node",
     verb_cluster_transfer_leader},
    {"cluster", "snapshot", "Take a snapshot on each endpoint", verb_cluster_snapshot},
    {"cluster", "upgrade", "Upgrade the ledger version", verb_cluster_upgrade},
    {"cert", "ca", "Create a certificate authority", verb_cert_ca},
    {"cert", "node", "Create a node certificate", verb_cert_node},
    {"cert", "gateway", "Create a gateway certificate", verb_cert_gateway},
    {"cert", "client", "Create a client certificate", verb_cert_client},
    {NULL, "replay", "Replay a file of orders against the cluster", verb_replay},
    {NULL, "bench", "Measure throughput and latency", verb_bench},
    {0},
};

/* Each topic starts at its first command and runs to the next topic. */
static const struct {
    int (*first)(int argc, char **argv);
    const char *title;
} topics[] = {
    {verb_playground, "Getting started"},
    {verb_stock_set, "Stock levels"},
    {verb_order_reserve, "Orders"},
    {verb_count_open, "Counts"},
    {verb_warehouse_put, "Warehouses and transfers"},
    {verb_batch, "Bulk data and change feed"},
    {verb_settings, "Settings and users"},
    {verb_backup, "Cluster administration"},
    {verb_cert_ca, "TLS certificates"},
    {verb_replay, "Load testing"},
};

const char *verb_starts_topic(const struct verb_entry *entry)
{
    for (size_t i = 0; i < sizeof topics / sizeof *topics; i++) {
        if (topics[i].first == entry->run) {
            return topics[i].title;
        }
    }
    return NULL;
}

static bool same(const char *a, const char *b)
{
    return a != NULL && b != NULL && strcmp(a, b) == 0;
}

bool verbs_have_noun(const char *word)
{
    for (const struct verb_entry *entry = verbs; entry->name != NULL; entry++) {
        if (same(entry->noun, word)) {
            return true;
        }
    }
    return false;
}

/* How many words the name has, if argv begins with them; else 0. */
static int words_of(const char *name, int argc, char *const *argv)
{
    for (int words = 0; words < argc; words++) {
        size_t length = strcspn(name, " ");
        if (strlen(argv[words]) != length || memcmp(argv[words], name, length) != 0) {
            return 0;
        }
        if (name[length] == '\0') {
            return words + 1;
        }
        name += length + 1;
    }
    return 0;
}

const struct verb_entry *verbs_find(int argc, char *const *argv, int *words)
{
    for (const struct verb_entry *entry = verbs; entry->name != NULL; entry++) {
        char name[VERB_NAME_BYTES];
        *words = words_of(verb_name(entry, name), argc, argv);
        if (*words != 0) {
            return entry;
        }
    }
    return NULL;
}

const char *verb_name(const struct verb_entry *entry, char out[VERB_NAME_BYTES])
{
    snprintf(out, VERB_NAME_BYTES, "%s%s%s", entry->noun != NULL ? entry->noun : "",
             entry->noun != NULL ? " " : "", entry->name);
    return out;
}

/* The nearest of one noun's verbs. */
static const struct verb_entry *nearest_of_noun(const char *noun, const char *word)
{
    const struct verb_entry *nearest = NULL;
    struct spelling spelling = spelling_of(word);
    for (const struct verb_entry *entry = verbs; entry->name != NULL; entry++) {
        if (same(entry->noun, noun) && spelling_nearer(&spelling, entry->name)) {
            nearest = entry;
        }
    }
    return nearest;
}

/* "stokc set", or else "reserve" without its noun. */
static const struct verb_entry *nearest_of_all(const char *first, const char *second)
{
    char two_words[2 * VERB_NAME_BYTES];
    snprintf(two_words, sizeof two_words, "%s %s", first, second);
    struct spelling one = spelling_of(first);
    struct spelling two = spelling_of(two_words);
    const struct verb_entry *by_one = NULL;
    const struct verb_entry *by_two = NULL;
    for (const struct verb_entry *entry = verbs; entry->name != NULL; entry++) {
        char name[VERB_NAME_BYTES];
        by_one = spelling_nearer(&one, entry->name) ? entry : by_one;
        if (entry->noun != NULL && spelling_nearer(&two, verb_name(entry, name))) {
            by_two = entry;
        }
    }
    return by_two != NULL ? by_two : by_one;
}

static const char *nearest_noun(const char *word)
{
    const char *nearest = NULL;
    struct spelling spelling = spelling_of(word);
    for (const struct verb_entry *entry = verbs; entry->name != NULL; entry++) {
        if (entry->noun != NULL && spelling_nearer(&spelling, entry->noun)) {
            nearest = entry->noun;
        }
    }
    return nearest;
}

bool verbs_nearest(int argc, char *const *argv, char name[VERB_NAME_BYTES])
{
    if (argc == 0) {
        return false;
    }
    /* A noun comes before a verb that ends like it: "stokc" is stock, and not export stock. */
    const char *noun = argc == 1 && !verbs_have_noun(argv[0]) ? nearest_noun(argv[0]) : NULL;
    if (noun != NULL) {
        snprintf(name, VERB_NAME_BYTES, "%s", noun);
        return true;
    }
    const char *second = argc > 1 ? argv[1] : "";
    const struct verb_entry *verb = verbs_have_noun(argv[0]) ? nearest_of_noun(argv[0], second)
                                                             : nearest_of_all(argv[0], second);
    if (verb == NULL && argc > 1) { /* "stock export", "stock import" */
        char *const turned[] = {argv[1], argv[0]};
        int words;
        verb = verbs_find(2, turned, &words);
    }
    if (verb != NULL) {
        verb_name(verb, name);
    }
    return verb != NULL;
}

/*
 * verbs.c - see verbs.h.
 */
#include "verbs.h"

#include <stdio.h>

#include "spelling.h"
#include "verb.h"

/* As a newcomer meets them: what is sold, where it is, files, the cluster; measuring last. */
const struct verb_entry verbs[] = {
    {NULL, "playground", "run a cluster on this machine, in the foreground", verb_playground},
    {"stock", "set", "create a SKU's stock, or set it", verb_stock_set},
    {"stock", "adjust", "add to a stock or take from it, with a reason", verb_stock_adjust},
    {"stock", "waiting", "show changes that another person must approve", verb_stock_waiting},
    {"stock", "approve", "have one of them done", verb_stock_approve},
    {"stock", "reject", "have one of them not done", verb_stock_reject},
    {"stock", "policy", "keep units back from sale, say when it is low", verb_stock_policy},
    {"stock", "transfer", "move units to another warehouse", verb_stock_transfer},
    {"stock", "retire", "sell nothing of it any more", verb_stock_retire},
    {"stock", "get", "show stocks", verb_stock_get},
    {"stock", "list", "show all stocks", verb_stock_list},
    {"stock", "promise", "how many can be promised for a later time?", verb_stock_promise},
    {"stock", "check", "are these quantities available?", verb_stock_check},
    {"stock", "history", "show the changes of a stock, or of all", verb_stock_history},
    {"stock", "movements", "sum up changes by their kinds", verb_stock_movements},
    {"order", "reserve", "hold the lines of an order, all or nothing", verb_order_reserve},
    {"order", "sell", "sell an order's lines without a hold before", verb_order_sell},
    {"order", "extend", "hold an order for longer", verb_order_extend},
    {"order", "deduct", "turn a hold into a sale", verb_order_deduct},
    {"order", "release", "give a hold back", verb_order_release},
    {"order", "cancel", "call an order off, whatever has become of it", verb_order_cancel},
    {"order", "return", "take back what was sold", verb_order_return},
    {"order", "get", "show an order", verb_order_get},
    {"order", "history", "show all that happened to an order", verb_order_history},
    {"order", "list", "show open orders, or others", verb_order_list},
    {"count", "open", "begin a stocktaking", verb_count_open},
    {"count", "submit", "tell what was counted", verb_count_submit},
    {"count", "show", "what was expected, what was counted", verb_count_show},
    {"count", "post", "correct the stocks by what was counted", verb_count_post},
    {"count", "cancel", "end a stocktaking without that", verb_count_cancel},
    {"count", "list", "show all stocktakings", verb_count_list},
    {"warehouse", "put", "name a warehouse, enable or disable new holds", verb_warehouse_put},
    {"warehouse", "list", "show warehouses", verb_warehouse_list},
    {"transfer", "ship", "send units on their way, or expect a delivery", verb_transfer_ship},
    {"transfer", "receive", "take in what was on its way", verb_transfer_receive},
    {"transfer", "cancel", "expect the rest no more", verb_transfer_cancel},
    {"transfer", "list", "show what is on its way", verb_transfer_list},
    {NULL, "batch", "make the changes of a file, all of them or none", verb_batch},
    {NULL, "watch", "follow what happens, live", verb_watch},
    {NULL, "import", "take over stocks, holds or warehouses from a file", verb_import},
    {"export", "stock", "write all stocks to a file", verb_export_stock},
    {"export", "orders", "write what orders hold to a file", verb_export_orders},
    {"export", "history", "write all changes of stocks to a file", verb_export_history},
    {"export", "warehouses", "write all warehouses to a file", verb_export_warehouses},
    {NULL, "settings", "show the numbers of the rules, or change them", verb_settings},
    {"user", "set", "make a user, or say what one may do", verb_user_set},
    {"user", "remove", "remove a user, and the user's tokens", verb_user_remove},
    {"user", "list", "show who may do what", verb_user_list},
    {"user", "token add", "make a token, and show it once", verb_user_token_add},
    {"user", "token remove", "have a token count no more", verb_user_token_remove},
    {NULL, "backup", "copy the whole ledger, and check the copy", verb_backup},
    {"cluster", "prepare", "write the files with which nodes found a cluster",
     verb_cluster_prepare},
    {"cluster", "init", "create a new cluster from empty nodes", verb_cluster_init},
    {"cluster", "status", "ask each node how it is", verb_cluster_status},
    {"cluster", "verify", "have all nodes check their states, and compare them",
     verb_cluster_verify},
    {"cluster", "add", "make room for a new node, without a vote", verb_cluster_add},
    {"cluster", "promote", "give a node its vote when it has caught up", verb_cluster_promote},
    {"cluster", "remove", "take a node out of the cluster", verb_cluster_remove},
    {"cluster", "replace", "replace a node that has lost its data", verb_cluster_replace},
    {"cluster", "transfer-leader", "have another node lead", verb_cluster_transfer_leader},
    {"cluster", "snapshot", "have each node take a snapshot now", verb_cluster_snapshot},
    {"cluster", "upgrade", "raise the ledger's version when all nodes know it",
     verb_cluster_upgrade},
    {"cert", "ca", "make a CA of your own, for TLS", verb_cert_ca},
    {"cert", "node", "make a node's certificate", verb_cert_node},
    {"cert", "gateway", "make a gateway's certificate", verb_cert_gateway},
    {"cert", "client", "make a client's certificate", verb_cert_client},
    {NULL, "replay", "run a file of real orders through the cluster", verb_replay},
    {NULL, "bench", "measure how many orders a second the cluster takes", verb_bench},
    {0},
};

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

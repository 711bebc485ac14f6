/*
 * subcommand_table.c - the table of all subcommands, and lookup by name. See subcommand_table.h.
 *
 * If a name has several words, the first is called its noun: "stock" in "stock set".
 */
#include "subcommand_table.h"

#include <stdio.h>

#include "cli.h"
#include "spelling.h"

/* The list of subcommands, in the order in which a new user needs them. In X(topic, name), `name`
 * refers to the variable <name>_subcommand. A `topic` other than NULL starts a new section of the
 * help's overview. */
/* clang-format off */
#define SUBCOMMANDS(X) \
    X("Getting started", playground) \
    X("Stock levels", stock_set) \
    X(NULL, stock_adjust) \
    X(NULL, stock_waiting) \
    X(NULL, stock_approve) \
    X(NULL, stock_reject) \
    X(NULL, stock_mark) \
    X(NULL, stock_policy) \
    X(NULL, stock_transfer) \
    X(NULL, stock_retire) \
    X(NULL, stock_get) \
    X(NULL, stock_list) \
    X(NULL, stock_available) \
    X(NULL, stock_sum) \
    X(NULL, stock_promise) \
    X(NULL, stock_check) \
    X(NULL, stock_history) \
    X(NULL, stock_movements) \
    X("Items", item_put) \
    X(NULL, item_get) \
    X(NULL, item_search) \
    X(NULL, item_scan) \
    X("Orders", order_reserve) \
    X(NULL, order_sell) \
    X(NULL, order_confirm) \
    X(NULL, order_extend) \
    X(NULL, order_deduct) \
    X(NULL, order_release) \
    X(NULL, order_cancel) \
    X(NULL, order_return) \
    X(NULL, order_get) \
    X(NULL, order_history) \
    X(NULL, order_list) \
    X("Lots and expiry dates", lot_put) \
    X(NULL, lot_list) \
    X(NULL, lot_block) \
    X(NULL, lot_unblock) \
    X(NULL, lot_trace) \
    X("Quotas for sales channels", quota_put) \
    X(NULL, quota_list) \
    X(NULL, quota_remove) \
    X("Counts", count_open) \
    X(NULL, count_submit) \
    X(NULL, count_show) \
    X(NULL, count_post) \
    X(NULL, count_cancel) \
    X(NULL, count_list) \
    X(NULL, count_due) \
    X("Warehouses and transfers", warehouse_put) \
    X(NULL, warehouse_list) \
    X(NULL, pool_put) \
    X(NULL, pool_list) \
    X(NULL, pool_remove) \
    X(NULL, transfer_ship) \
    X(NULL, transfer_receive) \
    X(NULL, transfer_cancel) \
    X(NULL, transfer_list) \
    X("Reports", report_best_sellers) \
    X(NULL, report_turnover) \
    X(NULL, report_abc) \
    X(NULL, report_reorder) \
    X(NULL, report_accuracy) \
    X(NULL, report_rates) \
    X(NULL, report_movements) \
    X(NULL, report_value) \
    X(NULL, report_expiring) \
    X("Bulk data and change feed", batch) \
    X(NULL, watch) \
    X(NULL, import) \
    X(NULL, undo) \
    X(NULL, export_stock) \
    X(NULL, export_orders) \
    X(NULL, export_history) \
    X(NULL, export_warehouses) \
    X(NULL, export_transfers) \
    X(NULL, export_items) \
    X("Settings and users", settings) \
    X(NULL, user_set) \
    X(NULL, user_remove) \
    X(NULL, user_list) \
    X(NULL, user_token_add) \
    X(NULL, user_token_remove) \
    X("Cluster administration", backup) \
    X(NULL, archive) \
    X(NULL, archive_init) \
    X(NULL, archive_list) \
    X(NULL, archive_check) \
    X(NULL, archive_abandon) \
    X(NULL, archive_prune) \
    X(NULL, cluster_prepare) \
    X(NULL, cluster_init) \
    X(NULL, cluster_status) \
    X(NULL, cluster_verify) \
    X(NULL, cluster_add) \
    X(NULL, cluster_promote) \
    X(NULL, cluster_remove) \
    X(NULL, cluster_replace) \
    X(NULL, cluster_transfer_leader) \
    X(NULL, cluster_snapshot) \
    X(NULL, cluster_upgrade) \
    X(NULL, cluster_confirm_time) \
    X(NULL, cluster_unfence) \
    X("TLS certificates", cert_ca) \
    X(NULL, cert_node) \
    X(NULL, cert_gateway) \
    X(NULL, cert_client) \
    X("Load testing", replay) \
    X(NULL, bench)
/* clang-format on */

#define DECLARE(topic, name) extern const struct subcommand name##_subcommand;
#define ENTRY(topic, name)   {topic, &name##_subcommand},
SUBCOMMANDS(DECLARE)
const struct subcommand_entry subcommand_table[] = {SUBCOMMANDS(ENTRY){NULL, NULL}};

/* Returns the name without its noun: "set" for "stock set", and "watch" for "watch". */
static const char *without_noun(const struct subcommand *subcommand)
{
    const char *space = strchr(subcommand->name, ' ');
    return space != NULL ? space + 1 : subcommand->name;
}

bool subcommand_has_noun(const struct subcommand *subcommand, const char *noun)
{
    size_t length = strlen(noun);
    /* The name must begin with `noun`, and its first space must come directly after that. */
    return strncmp(subcommand->name, noun, length) == 0 &&
           without_noun(subcommand) == subcommand->name + length + 1;
}

bool subcommands_have_noun(const char *word)
{
    for (const struct subcommand_entry *entry = subcommand_table; entry->subcommand != NULL;
         entry++) {
        if (subcommand_has_noun(entry->subcommand, word)) {
            return true;
        }
    }
    return false;
}

/* Returns the number of words in `name` if argv begins with those words, or else 0. */
static int count_matching_words(const char *name, int argc, char *const *argv)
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

/* Prefers the longest matching name, such as "archive list" over "archive". */
const struct subcommand *subcommand_find(int argc, char *const *argv, int *words)
{
    const struct subcommand *found = NULL;
    *words = 0;
    for (const struct subcommand_entry *entry = subcommand_table; entry->subcommand != NULL;
         entry++) {
        int count = count_matching_words(entry->subcommand->name, argc, argv);
        if (count > *words) {
            found = entry->subcommand;
            *words = count;
        }
    }
    return found;
}

/* Returns the subcommand of `noun` that is closest to `word`, or NULL if none is close enough. */
static const struct subcommand *nearest_of_noun(const char *noun, const char *word)
{
    const struct subcommand *nearest = NULL;
    struct spelling spelling = spelling_of(word);
    for (const struct subcommand_entry *entry = subcommand_table; entry->subcommand != NULL;
         entry++) {
        if (subcommand_has_noun(entry->subcommand, noun) &&
            spelling_try_word(&spelling, without_noun(entry->subcommand))) {
            nearest = entry->subcommand;
        }
    }
    return nearest;
}

/* Returns the closest subcommand, or NULL. The input is tried in two ways, and a match of the first
 * way is preferred:
 * - Both words are compared with whole names, so "stokc set" finds "stock set".
 * - The first word is compared with names without their nouns, so "reserve" finds "order
 *   reserve". */
static const struct subcommand *nearest_of_all(const char *first, const char *second)
{
    char two_words[2 * SUBCOMMAND_NAME_BYTES];
    snprintf(two_words, sizeof two_words, "%s %s", first, second);
    struct spelling one = spelling_of(first);
    struct spelling two = spelling_of(two_words);
    const struct subcommand *one_word_match = NULL;
    const struct subcommand *two_word_match = NULL;
    for (const struct subcommand_entry *entry = subcommand_table; entry->subcommand != NULL;
         entry++) {
        const struct subcommand *each = entry->subcommand;
        if (spelling_try_word(&one, without_noun(each))) {
            one_word_match = each;
        }
        bool has_noun = without_noun(each) != each->name;
        if (has_noun && spelling_try_word(&two, each->name)) {
            two_word_match = each;
        }
    }
    return two_word_match != NULL ? two_word_match : one_word_match;
}

static bool nearest_noun(const char *word, char nearest[SUBCOMMAND_NAME_BYTES])
{
    struct spelling spelling = spelling_of(word);
    *nearest = '\0';
    for (const struct subcommand_entry *entry = subcommand_table; entry->subcommand != NULL;
         entry++) {
        const char *name = entry->subcommand->name;
        char noun[SUBCOMMAND_NAME_BYTES];
        snprintf(noun, sizeof noun, "%.*s", (int)strcspn(name, " "), name);
        if (subcommand_has_noun(entry->subcommand, noun) && spelling_try_word(&spelling, noun)) {
            memcpy(nearest, noun, sizeof noun);
        }
    }
    return *nearest != '\0';
}

bool subcommand_find_closest(int argc, char *const *argv, char name[SUBCOMMAND_NAME_BYTES])
{
    if (argc == 0) {
        return false;
    }
    /* Try the nouns first, so that "stokc" suggests "stock" rather than "export stock". */
    if (argc == 1 && !subcommands_have_noun(argv[0]) && nearest_noun(argv[0], name)) {
        return true;
    }
    const char *second = argc > 1 ? argv[1] : "";
    const struct subcommand *match = subcommands_have_noun(argv[0])
                                         ? nearest_of_noun(argv[0], second)
                                         : nearest_of_all(argv[0], second);
    if (match == NULL && argc > 1) { /* try the words in reverse order, as in "stock export" */
        char *const swapped[] = {argv[1], argv[0]};
        int words;
        match = subcommand_find(2, swapped, &words);
    }
    if (match != NULL) {
        snprintf(name, SUBCOMMAND_NAME_BYTES, "%s", match->name);
    }
    return match != NULL;
}

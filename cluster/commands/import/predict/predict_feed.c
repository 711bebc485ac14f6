/*
 * predict_feed.c - predicts the outcome of importing a feed, for a dry run.
 *
 * A feed is a stock list in which each row is an observation: the quantity of a stock level as of a
 * stated time. An observation is "pending" while it awaits approval.
 *
 * A row's outcome is undetermined if it depends on something that the API does not show:
 * - the stock level's quantities at the row's time
 * - the time of a pending observation
 * - the cutoff time of a feed that was sent with --complete
 */
#include <inttypes.h>
#include <stdlib.h>

#include "commands/import/feed.h"
#include "predict_lots.h"

struct prediction {
    struct feed *feed;
    /* The stock levels with a pending observation that may be newer than the feed's row. */
    struct id_table contested;
    bool has_stale_rows;
};

static void note_pending(void *user, const hf_v1_waiting_adjustment *pending)
{
    struct prediction *run = user;
    const struct stock_row *row =
        stock_list_find(run->feed->list, pending->sku, pending->warehouse);
    /* The API shows when a pending observation was submitted (asked_at_ms), but not the time that
     * it describes. That time is no later than the submission. The observation can therefore be
     * newer than the row only if it was submitted after the row's time. */
    if (pending->set && strcmp(pending->import_id, run->feed->id) != 0 && row != NULL &&
        pending->asked_at_ms > row->as_of_ms) {
        stock_keys_add(&run->contested, bytes_of_string(pending->sku), pending->warehouse);
    }
}

/* Returns the outcome of a row that the ledger would refuse or hold for approval. */
static enum feed_outcome predict_refusal(struct prediction *run, size_t item,
                                         const struct level_prediction *level)
{
    struct feed *feed = run->feed;
    hf_stock_key key = stock_list_key(feed->list, item);
    uint32_t found;
    if (level->verdict != HF_LOT_CONFLICT &&
        stock_keys_find(&run->contested, key.sku, key.warehouse, &found)) {
        FEED_NOTE(feed, notes, item,
                  "would wait for approval, or be skipped if the observation that is already "
                  "pending is newer");
        return FEED_UNDETERMINED;
    }
    note_predicted_limit(FEED_LEVEL(feed, refused, item), &feed->rules, level);
    feed->awaiting_approval += level->verdict == HF_AWAITS_APPROVAL;
    return FEED_REFUSED;
}

/* `stock` is NULL if the stock level does not exist. */
static enum feed_outcome predict_row(struct prediction *run, size_t item, const hf_v1_stock *stock,
                                     const struct lot_prediction *lots)
{
    static const hf_v1_stock no_stock;
    struct feed *feed = run->feed;
    const struct stock_row *row = stock_list_row(feed->list, item);
    const struct observed_level observed = {row->on_hand,    row->as_of_ms,     row->damaged,
                                            row->inspection, feed->import->net, lots};
    const struct level_prediction level =
        predict_level(&feed->rules, stock != NULL ? stock : &no_stock, &observed);
    check_omitted_lots(FEED_LEVEL(feed, refused, item), lots);
    if (lots->misspelled[0] != '\0') {
        return FEED_REFUSED;
    }
    if (level.verdict == HF_COUNT_STALE) {
        run->has_stale_rows = true;
        FEED_NOTE(feed, notes, item, "is skipped: COUNT_STALE: it has a newer observation");
        return FEED_STALE;
    }
    if (level.verdict != HF_OK) {
        return predict_refusal(run, item, &level);
    }
    if (stock == NULL) {
        return FEED_CREATED;
    }
    if (level.unknown != NULL) {
        FEED_NOTE(feed, notes, item, "has %" PRId64 " on hand, and would be set to %" PRId64 " %s",
                  stock->on_hand, level.found, level.unknown);
        return FEED_UNDETERMINED;
    }
    if (level.changes) {
        add_removed_marks(&feed->removed_marks, level.removed_marks);
        note_predicted_change(FEED_LEVEL(feed, notes, item), stock, &level);
        return feed_change_of(row, level.on_hand != stock->on_hand);
    }
    const struct import_policy policy = {stock->low_stock_threshold, stock->safety_stock,
                                         stock->backorder_limit};
    if ((!stock->retired || row->is_merged) && !import_policy_is_met(row->policy, policy)) {
        FEED_NOTE(feed, notes, item, "would get another policy");
        return FEED_CHANGED;
    }
    return FEED_UNCHANGED;
}

static bool predict_batch(void *user, size_t first, const hf_stock_list *levels)
{
    struct prediction *run = user;
    struct lot_prediction *lots = predict_lots(run->feed->import, run->feed->list, first, levels,
                                               feed_row_is_pending, run->feed);
    if (lots == nullptr) {
        return false;
    }
    for (size_t i = 0; i < levels->count; i++) {
        bool exists = levels->items[i].verdict == HF_OK;
        const hf_v1_stock *stock = exists ? hf_stock_message_at(levels, i) : NULL;
        enum feed_outcome *outcome = &run->feed->outcomes[first + i];
        if (*outcome == FEED_UNCHANGED &&
            stock_row_has_edited_policy(stock_list_row(run->feed->list, first + i))) {
            FEED_NOTE(run->feed, notes, first + i, "would get another policy");
            *outcome = FEED_CHANGED;
        }
        if (*outcome == FEED_PENDING) {
            *outcome = predict_row(run, first + i, stock, &lots[i]);
        }
    }
    free(lots);
    return true;
}

/* Changes the outcome of each row that would create a stock level to undetermined. Called if
 * some row is stale, which shows that a newer feed may exist. If that feed was sent with
 * --complete, the ledger also skips the rows that would create a level. */
static void mark_new_levels_undetermined(struct feed *feed)
{
    for (size_t item = 0; item < stock_list_count(feed->list); item++) {
        if (feed->outcomes[item] == FEED_CREATED) {
            feed->outcomes[item] = FEED_UNDETERMINED;
            FEED_NOTE(feed, notes, item,
                      "would be created, or be skipped if a newer complete feed left it out");
        }
    }
}

bool predict_feed(struct feed *feed)
{
    struct prediction run = {.feed = feed};
    struct cli *cli = feed->import->cli;
    bool replaces_pending = feed->rules.larger_adjustments_wait;
    bool good = (!replaces_pending || pending_adjustments_visit(cli, note_pending, &run)) &&
                stock_list_look_up(feed->list, cli, NULL, predict_batch, &run);
    if (good && run.has_stale_rows) {
        mark_new_levels_undetermined(feed);
    }
    id_table_free(&run.contested);
    return good;
}

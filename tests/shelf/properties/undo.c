/*
 * undo.c - after any imports are undone in any order, each stock level is what it would be had they
 * never arrived, or an undo named it. The story is played with and without those imports.
 */
#include "episodes/episodes.h"

enum { PURPOSE_UNDO = 1300 };

static struct shop *play(struct story *story, struct plan plan, bool omits_undone_imports)
{
    plan.omits_undone_imports = omits_undone_imports;
    struct shop *shop = shop_open(story, plan);
    shop->is_replay = omits_undone_imports;
    episodes_start(shop);
    shop_run(shop);
    return shop;
}

static void compare(struct shop *undone, struct shop *without, uint32_t at)
{
    const struct shelf *shelf = &undone->shelves[at];
    const struct stock_record a = shop_stock_level(undone, shelf);
    const struct stock_record b = shop_stock_level(without, &without->shelves[at]);
    if (!stock_has_same_policies(&a, &b) && !shelf->was_skipped) {
        story_fail(undone->story, SHELF_FORMAT " keeps a policy of an undone import",
                   SHELF_ARGUMENTS(shelf));
    }
    /* Without a stock level, the ledger cannot note that an import replaced a pending observation.
     */
    bool may_lack_note = shelf->is_new && undone->plan.approval_limit != 0;
    /* A recount that a limit asked for is a report that the other story does not have. */
    if (shelf->was_named || may_lack_note || shelf->was_recounted ||
        without->shelves[at].was_recounted) {
        undone->story->totals->not_compared++;
        return;
    }
    undone->story->totals->compared++;
    if (shop_has_trait(undone, TRUE_LOTS) && !shops_have_same_lots(undone, without, at)) {
        story_fail(undone->story, "the undo does not restore the lots of " SHELF_FORMAT,
                   SHELF_ARGUMENTS(shelf));
    }
    if (signed_quantity(&a) != signed_quantity(&b) || a.damaged != b.damaged ||
        a.inspection != b.inspection) {
        story_fail(undone->story,
                   SHELF_FORMAT " (quantity, damaged, inspection): the undo leaves %" PRId64
                                ", %" PRId64 ", %" PRId64 "; without the imports it has %" PRId64
                                ", %" PRId64 ", %" PRId64,
                   SHELF_ARGUMENTS(shelf), signed_quantity(&a), a.damaged, a.inspection,
                   signed_quantity(&b), b.damaged, b.inspection);
    }
}

void check_undo(struct story *story)
{
    struct random random = story_random(story, PURPOSE_UNDO);
    unsigned traits = UNDONE_IMPORTS;
    traits |= random_percent(&random, 50) ? FEEDS : 0;
    traits |= random_percent(&random, 30) ? MANUAL_OBSERVATIONS : 0;
    traits |= random_percent(&random, 50) ? FALSE_REPORTS : 0;
    const struct plan plan = plan_draw(story, traits);
    struct shop *undone = play(story, plan, false);
    struct shop *without = play(story, plan, true);
    for (uint32_t i = 0; i < undone->shelf_count; i++) {
        compare(undone, without, i);
    }
    shop_close(without);
    shop_close(undone);
}

/*
 * order.c - the same dated reports give the same signed quantity in any order of arrival that keeps
 * the steps of each document in sequence. True reports also give the same marks.
 *
 * The story is played with punctual reports, and then twice with different delays. Approvals are
 * off, so that no limit intervenes.
 */
#include "episodes/episodes.h"

enum { PURPOSE_ORDER = 1200 };

static unsigned draw_traits(const struct story *story)
{
    struct random random = story_random(story, PURPOSE_ORDER);
    if (random_percent(&random, 30)) {
        return FEEDS | MANUAL_OBSERVATIONS;
    }
    /* By design, a person overrules a newer feed row that changed nothing. If the two contradict
     * each other, the result therefore depends on which of them arrives first. */
    return FALSE_REPORTS | (random_percent(&random, 60) ? FEEDS : MANUAL_OBSERVATIONS);
}

static void compare(struct shop *punctual, struct shop *late)
{
    for (uint32_t i = 0; i < late->shelf_count; i++) {
        const struct stock_record a = shop_stock_level(punctual, &punctual->shelves[i]);
        const struct stock_record b = shop_stock_level(late, &late->shelves[i]);
        bool has_same_marks = a.damaged == b.damaged && a.inspection == b.inspection;
        /* The count that follows a doubted sale is a report that the other story lacks. */
        if (shelf_total_is_unknown(&late->shelves[i]) || late->shelves[i].had_sale_doubted ||
            punctual->shelves[i].had_sale_doubted) {
            late->story->totals->not_compared++;
            continue;
        }
        late->story->totals->compared++;
        if (shop_has_trait(late, TRUE_LOTS) && !shop_has_trait(late, FALSE_REPORTS) &&
            !shops_have_same_lots(punctual, late, i)) {
            story_fail(late->story,
                       "punctual and late reports give " SHELF_FORMAT " different lots",
                       SHELF_ARGUMENTS(&late->shelves[i]));
        }
        if (signed_quantity(&a) != signed_quantity(&b) ||
            !(has_same_marks || shop_has_trait(late, FALSE_REPORTS))) {
            story_fail(late->story,
                       SHELF_FORMAT
                       " (quantity, damaged, inspection): punctual reports give %" PRId64
                       ", %" PRId64 ", %" PRId64 "; late ones give %" PRId64 ", %" PRId64
                       ", %" PRId64,
                       SHELF_ARGUMENTS(&late->shelves[i]), signed_quantity(&a), a.damaged,
                       a.inspection, signed_quantity(&b), b.damaged, b.inspection);
        }
    }
}

static struct shop *play(struct story *story, struct plan plan, int64_t max_delay)
{
    plan.max_delay = max_delay;
    plan.arrival_seed = (uint64_t)max_delay;
    struct shop *shop = shop_open(story, plan);
    shop->is_replay = max_delay != 0;
    episodes_start(shop);
    shop_run(shop);
    return shop;
}

void check_order(struct story *story)
{
    static const int64_t delays[] = {10, 300}; /* the second shuffles the whole story */
    struct plan plan = plan_draw(story, draw_traits(story));
    plan.approval_limit = 0;
    struct shop *punctual = play(story, plan, 0);
    for (size_t i = 0; i < sizeof delays / sizeof delays[0] && story->violation[0] == '\0'; i++) {
        struct shop *late = play(story, plan, delays[i]);
        compare(punctual, late);
        shop_close(late);
    }
    shop_close(punctual);
}

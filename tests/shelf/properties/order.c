/*
 * order.c - the same dated reports give the same signed quantity in any order of arrival that keeps
 * the steps of each document in sequence. True reports also give the same marks.
 *
 * The story is played with punctual reports, and then twice with different delays. Approvals are
 * off, so that no limit intervenes. The model alone decides which shelves are exempt.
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

/* An observation without lots returns its surplus to the blocked lots that were sold before it.
 * Whether it finds a surplus depends on which reports have arrived. */
struct doubted_sales {
    bool has_sold_blocked_lot[MAX_SHELVES];
    bool is_doubted[MAX_SHELVES]; /* in any play of the story */
};

static bool is_about(const struct request *request, const struct shelf *shelf)
{
    return request->site == shelf || request->lots.shelf == shelf;
}

static bool note_doubted_sales(struct shop *shop, const struct request *request,
                               struct ledger_command *command)
{
    struct doubted_sales *sales = shop->hooks.context;
    bool is_sale = command->kind == LEDGER_DEDUCT || command->kind == LEDGER_DEDUCT_NOW;
    for (uint32_t i = 0; i < shop->shelf_count; i++) {
        const struct shelf *shelf = &shop->shelves[i];
        if (!is_about(request, shelf)) {
            continue;
        }
        for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
            sales->has_sold_blocked_lot[i] |= is_sale && command->force &&
                                              request->lots.is_listed[lot] &&
                                              is_blocked(shop, shelf, lot);
        }
        bool is_total = (command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_POST_COUNT) &&
                        !command->by_lot && !command->net_of_unsellable;
        sales->is_doubted[i] |= sales->has_sold_blocked_lot[i] && is_total;
    }
    return true;
}

static void compare(struct shop *punctual, struct shop *late)
{
    const struct doubted_sales *sales = late->hooks.context;
    for (uint32_t i = 0; i < late->shelf_count; i++) {
        const struct stock_record a = shop_stock_level(punctual, &punctual->shelves[i]);
        const struct stock_record b = shop_stock_level(late, &late->shelves[i]);
        bool has_same_marks = a.damaged == b.damaged && a.inspection == b.inspection;
        if (shelf_total_is_unknown(&late->shelves[i]) ||
            (sales->is_doubted[i] && shop_has_trait(late, TRUE_LOTS) &&
             !shop_has_trait(late, FALSE_REPORTS))) {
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

static struct shop *play(struct story *story, struct plan plan, int64_t max_delay,
                         struct doubted_sales *sales)
{
    plan.max_delay = max_delay;
    plan.arrival_seed = (uint64_t)max_delay;
    struct shop *shop = shop_open(story, plan);
    shop->is_replay = max_delay != 0;
    shop->hooks = (struct shop_hooks){.before = note_doubted_sales, .context = sales};
    memset(sales->has_sold_blocked_lot, 0, sizeof sales->has_sold_blocked_lot);
    episodes_start(shop);
    shop_run(shop);
    return shop;
}

void check_order(struct story *story)
{
    static const int64_t delays[] = {10, 300}; /* the second shuffles the whole story */
    struct plan plan = plan_draw(story, draw_traits(story));
    plan.approval_limit = 0;
    plan.ignores_doubted_sales = true;
    struct doubted_sales sales = {0};
    struct shop *punctual = play(story, plan, 0, &sales);
    for (size_t i = 0; i < sizeof delays / sizeof delays[0] && story->violation[0] == '\0'; i++) {
        struct shop *late = play(story, plan, delays[i], &sales);
        compare(punctual, late);
        shop_close(late);
    }
    shop_close(punctual);
}

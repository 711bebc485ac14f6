/* net_figure.c - parses --net-of and --orders-until. A "net figure" is a reported quantity from
 * which the sender has already subtracted some units, such as those of confirmed orders. */
#include "net_figure.h"

#include <string.h>

#include "cli/command_time.h"
#include "cli/moment.h"

const char *const net_of_words[] = {"confirmed", "backordered", "unsellable", "none", NULL};

static bool take_word(struct bytes word, struct net_figure *figure)
{
    if (bytes_equal(word, BYTES_LITERAL("confirmed"))) {
        figure->confirmed = true;
    } else if (bytes_equal(word, BYTES_LITERAL("backordered"))) {
        /* "backordered" means confirmed orders together with their backorders. */
        figure->confirmed = true;
        figure->backordered = true;
    } else if (bytes_equal(word, BYTES_LITERAL("unsellable"))) {
        figure->unsellable = true;
    } else if (!bytes_equal(word, BYTES_LITERAL("none"))) {
        return false;
    }
    return true;
}

bool net_figure_parse(struct cli *cli, const struct net_options *options, struct net_figure *out)
{
    *out = (struct net_figure){.is_stated = options->net_of != NULL};
    for (const char *at = options->net_of; at != NULL;) {
        size_t len = strcspn(at, ",");
        if (!take_word(bytes_of(at, len), out)) {
            return cli_usage_error(cli, "--net-of must be confirmed, backordered or unsellable, or "
                                        "several of them separated by commas, or none");
        }
        at = at[len] == ',' ? at + len + 1 : NULL;
    }
    if (options->orders_until != NULL && !out->confirmed) {
        return cli_usage_error(cli, "--orders-until requires --net-of confirmed or backordered");
    }
    if (!parse_time_argument(cli, "--orders-until", options->orders_until, MOMENT_PAST,
                             &out->orders_until_ms)) {
        return false;
    }
    moment_report_date(cli, "--orders-until", options->orders_until, out->orders_until_ms);
    return true;
}

void net_figure_apply(const struct net_figure *figure, hf_request *set_stock)
{
    set_stock->net_of_confirmed = figure->confirmed;
    set_stock->net_of_backordered = figure->backordered;
    set_stock->net_of_unsellable = figure->unsellable;
    set_stock->orders_until_ms = figure->orders_until_ms;
}

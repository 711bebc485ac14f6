/*
 * forecast.c - simple exponential smoothing of weekly demand, and the textbook reorder point:
 * the demand during the lead time, plus a safety stock for the forecast's error.
 */
#include "reports/forecast.h"

#include <math.h>

#include "numbers.h"
#include "reports/expiring.h"

#define SMOOTHING             0.3 /* the weight of the newest week */
#define DEFAULT_SERVICE_LEVEL 0.95
#define SHORTEST_HISTORY_MS   (2 * REPORT_WEEK_MS)
enum { EVALUATED_WEEKS = 8 };

/* Returns the quantile of the standard normal distribution, for a probability of at least 0.5. */
static double normal_quantile(double probability)
{
    /* Bisect between 0 and 8 standard deviations. 50 steps reach about the precision of a double.
     */
    double low = 0;
    double high = 8;
    for (int i = 0; i < 50; i++) {
        double middle = (low + high) / 2;
        double cumulative = erfc(-middle / sqrt(2)) / 2;
        if (cumulative < probability) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return low;
}

struct reorder_rule reorder_rule_of(const struct report_request *request)
{
    return (struct reorder_rule){
        .now_ms = request->now_ms,
        .lead_ms = request->lead_time_ms != 0 ? request->lead_time_ms : REPORT_WEEK_MS,
        .z_score = normal_quantile(request->service_level > 0 ? request->service_level
                                                              : DEFAULT_SERVICE_LEVEL),
        .keep_safety_stock = request->keep_safety_stock,
    };
}

/* Rounds to the nearest unit, so that a decaying forecast eventually reaches 0. */
static int64_t to_units(double amount)
{
    return (int64_t)round(fmin(amount, (double)LIMIT_QUANTITY));
}

/* Sets the forecast and its errors, and returns the standard deviation of a week's demand. */
static double forecast(const int64_t *weeks, uint32_t week_count, struct report_figures *figures)
{
    /* weeks[0] is the newest week. `level` is the smoothed weekly demand. It starts as the oldest
     * week's demand, and each later week is predicted from the weeks before it. */
    uint32_t predicted = week_count - 1;
    /* The reported errors are averages over the newest `evaluated` weeks. */
    uint32_t evaluated = predicted < EVALUATED_WEEKS ? predicted : EVALUATED_WEEKS;
    double level = (double)weeks[predicted];
    double variance = 0;
    for (uint32_t week = predicted; week-- > 0;) {
        double error = (double)weeks[week] - level;
        variance += error * error / predicted;
        if (week < evaluated) {
            figures->forecast_error += fabs(error) / evaluated;
            /* For comparison, the error of simply predicting the previous week's demand. */
            figures->last_week_error += fabs((double)(weeks[week] - weeks[week + 1])) / evaluated;
        }
        level += SMOOTHING * error;
    }
    figures->weekly_forecast = level;
    /* A short sample can understate the variance, so use at least the mean (`level`). Demand from
     * independent buyers is Poisson distributed, and its variance then equals its mean. */
    return sqrt(fmax(variance, level));
}

/* Sets the forecast and the suggested policy, and returns the reorder point. */
static int64_t suggest_policy(const struct reorder_rule *rule, const struct demand *demand,
                              struct report_figures *figures)
{
    double lead_weeks = (double)rule->lead_ms / (double)REPORT_WEEK_MS;
    double deviation = forecast(demand->weeks, demand->week_count, figures);
    int64_t safety = to_units(rule->z_score * deviation * sqrt(lead_weeks));
    int64_t reorder_point = to_units(figures->weekly_forecast * lead_weeks + (double)safety);
    int64_t withheld = rule->keep_safety_stock ? figures->safety_stock : safety;
    figures->suggested_safety_stock = withheld;
    /* The threshold applies to `available`, which excludes the safety stock. */
    figures->suggested_low_stock_threshold =
        reorder_point > withheld ? reorder_point - withheld : 0;
    return reorder_point;
}

static bool has_any_demand(const struct demand *demand)
{
    for (uint32_t week = 0; week < demand->week_count; week++) {
        if (demand->weeks[week] > 0) {
            return true;
        }
    }
    return false;
}

void reorder_advise(const struct reorder_rule *rule, const struct stock_record *stock,
                    struct bytes lots, const struct demand *demand, struct report_figures *figures)
{
    /* The inventory position: the units that are here or due within the lead time, minus those
     * already promised. If the stock is below zero (a shortfall), arrivals must make up for that
     * first. Units that are too close to their expiry date (short_dated) cannot serve new
     * demand. */
    int64_t position = larger(stock_sellable(stock) - stock->short_dated, 0) -
                       stock->observed.shortfall - stock->reserved - stock->backordered +
                       figures->incoming_due;
    int64_t reorder_point = 0;
    figures->safety_stock = stock->safety_stock;
    figures->low_stock_threshold = stock->low_stock_threshold;
    figures->suggested_safety_stock = stock->safety_stock;
    figures->suggested_low_stock_threshold = stock->low_stock_threshold;
    if (demand->week_count > 0 && demand->history_ms < SHORTEST_HISTORY_MS) {
        figures->short_history_levels = 1;
    } else if (has_any_demand(demand)) {
        reorder_point = suggest_policy(rule, demand, figures);
        /* Leave out the units that become short-dated unsold, in the period that the order covers.
         */
        int64_t from_ms = rule->now_ms + stock->shipping_window_ms;
        const struct expected_sales sales = {from_ms, from_ms + rule->lead_ms + REPORT_WEEK_MS,
                                             stock->reserved, figures->weekly_forecast / 7};
        position -=
            smaller(expiring_units(lots, sales),
                    larger(stock_sellable(stock) - stock->short_dated - stock->reserved, 0));
    }
    /* Order enough to reach the reorder point, plus one week of demand. */
    if (position <= reorder_point) {
        figures->order_quantity =
            to_units((double)(reorder_point - position) + figures->weekly_forecast);
    }
}

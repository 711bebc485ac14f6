/*
 * later_bookings.h - finds the bookings that posting a count may repeat.
 *
 * A count sees what has happened on the shelf, whether or not it was booked yet. The ledger adds
 * each later booking to the counted quantity. So if a booking other than a sale, applied or
 * pending, occurs after a line was counted and goes the same way as the line's difference, the two
 * may be the same units. console/tasks/count_bookings.js applies this rule for the console.
 */
#ifndef CLUSTER_LATER_BOOKINGS_H
#define CLUSTER_LATER_BOOKINGS_H

#include "cli/cli.h"

/* Appends a warning about such bookings for the unposted lines of a count, or nothing if there are
 * none. If `sku_count` is not 0, only those SKUs are checked. A failed call becomes the warning,
 * and does not change the exit code. */
void later_bookings_describe(struct cli *cli, const char *count_id, const hf_line *skus,
                             size_t sku_count, struct buffer *note);
/* Prints each line of that warning. */
void later_bookings_print(const struct cli *cli, struct bytes note);

#endif

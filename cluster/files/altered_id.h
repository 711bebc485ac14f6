/* altered_id.h - recognizes an id that a spreadsheet has read as a number or a date, and rewritten.
 */
#ifndef CLUSTER_ALTERED_ID_H
#define CLUSTER_ALTERED_ID_H

#include "base/bytes.h"

/* Returns true if a spreadsheet can turn `original` into `id`, as with 00417 and 417, or DEC-10 and
 * 10-Dec. */
bool id_is_altered_form(struct bytes id, struct bytes original);

#endif

/* history_record.h - a partial decoder for scans that sum history rows. */
#ifndef LEDGER_RECORDS_HISTORY_RECORD_H
#define LEDGER_RECORDS_HISTORY_RECORD_H

#include "ledger/record.h"

/* Like history_record_decode, but may leave the row's texts and lots empty and unchecked, and
 * accept a padded number. */
[[nodiscard]] bool history_record_decode_numbers(struct bytes value, struct history_record *row,
                                                 struct error *error);

#endif

/*
 * applied_record.h - the record that holds the applied index. It is the only record in the state
 * database that does not belong to the ledger. Its key is the kind 'A' followed by "applied". Its
 * value is a u32 format followed by the u64 index.
 */
#ifndef STORAGE_APPLIED_RECORD_H
#define STORAGE_APPLIED_RECORD_H

#include "base/bytes.h"

#define STATE_FORMAT       1u
#define APPLIED_INDEX_KIND 'A'
#define APPLIED_KEY        BYTES_LITERAL("applied")

#endif

/*
 * applied_record.h - the one record of the state database that is not the ledger's: the index that
 * the database stands at. Key: kind 'A', "applied". Value: format u32, applied index u64.
 */
#ifndef STORAGE_APPLIED_RECORD_H
#define STORAGE_APPLIED_RECORD_H

#include "base/bytes.h"

#define STATE_FORMAT 1u
#define OWN_KIND     'A'
#define APPLIED_KEY  BYTES_LITERAL("applied")

#endif

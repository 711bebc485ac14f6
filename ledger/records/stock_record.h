/*
 * stock_record.h - the fields of a stock record without its format byte, for records that embed
 * one.
 */
#ifndef LEDGER_STOCK_RECORD_H
#define LEDGER_STOCK_RECORD_H

#include "base/codec.h"
#include "ledger/record.h"

#define STOCK_FORMAT              2
#define STOCK_FORMAT_OBSERVATIONS 3

/* Returns the oldest format, from 1 to 3, that can hold the record. The members that format 4
 * adds are ignored. */
uint8_t stock_fields_format(const struct stock_record *stock);
void stock_fields_write(struct buffer *out, uint8_t format, const struct stock_record *stock);
void stock_fields_read(struct reader *in, uint8_t format, struct stock_record *stock);

#endif

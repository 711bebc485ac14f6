/*
 * stock_record.h - encodes and decodes a stock record without its leading format byte, so that it
 * can be embedded in another record. stock_record.c describes the four formats. An embedded stock
 * record uses only formats 1 to 3.
 */
#ifndef LEDGER_STOCK_RECORD_H
#define LEDGER_STOCK_RECORD_H

#include "base/codec.h"
#include "ledger/record.h"

#define STOCK_FORMAT              2
#define STOCK_FORMAT_OBSERVATIONS 3

/* Returns the oldest format, from 1 to 3, that can hold the record. Members that only format 4 can
 * store do not affect the result. */
uint8_t stock_fields_format(const struct stock_record *stock);
void stock_fields_write(struct buffer *out, uint8_t format, const struct stock_record *stock);
void stock_fields_read(struct reader *in, uint8_t format, struct stock_record *stock);

#endif

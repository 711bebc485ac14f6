/*
 * text.h - string literals as struct bytes: TEXT in expressions, TEXT_INIT in static initialisers;
 * and keys in expressions, for who includes key.h: KEY(stock, LEVEL(TEXT("A"), 1)).
 */
#ifndef TESTS_UNIT_LEDGER_TEXT_H
#define TESTS_UNIT_LEDGER_TEXT_H

#include "base/bytes.h"

#define TEXT(literal)      BYTES_LITERAL(literal)
#define TEXT_INIT(literal) {(const uint8_t *)(literal), sizeof(literal) - 1}

#define KEY(kind, ...) (*ledger_key_##kind(&(struct ledger_key){0}, __VA_ARGS__))

#define LEVEL(sku, warehouse) ((struct stock_key){sku, warehouse})

#endif

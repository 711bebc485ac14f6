/*
 * gs1.h - reads the item, lot and dates of a GS1 barcode. tests/fixtures/gs1.json has examples.
 *
 * A barcode is a sequence of elements, each an application identifier (AI) and a value. Three forms
 * are accepted:
 * - The printed form, with each AI in parentheses.
 * - The form that a scanner sends. It has an optional symbology prefix, and the ASCII group
 *   separator (GS) after each value of variable length.
 * - A plain EAN or UPC number.
 */
#ifndef CLUSTER_GS1_H
#define CLUSTER_GS1_H

#include "commands/lots/dates/expiry_date.h"

#define GS1_GTIN_DIGITS 14
#define GS1_LOT_BYTES   20

/* A member is "" if the barcode lacks that element. Elements with other AIs are skipped. */
struct gs1_code {
    char gtin[GS1_GTIN_DIGITS + 1];      /* AI 01 or 02, padded with leading zeros */
    char lot[GS1_LOT_BYTES + 1];         /* AI 10 */
    char expires[EXPIRY_DATE_BYTES];     /* AI 17, or else 7003, as YYYY-MM-DD */
    char best_before[EXPIRY_DATE_BYTES]; /* AI 15, or 16 (sell by) if there is no other date */
};

/* `year` is the current year, which determines the century of the dates. */
[[nodiscard]] bool gs1_parse(const char *text, int year, struct gs1_code *code,
                             struct error *error);

#endif

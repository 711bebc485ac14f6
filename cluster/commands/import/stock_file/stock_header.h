/*
 * stock_header.h - interprets the header row of a stock list.
 */
#ifndef CLUSTER_STOCK_HEADER_H
#define CLUSTER_STOCK_HEADER_H

#include "stock_reader.h"

/* Decides which of the layout's columns are read, and whether the file is a feed. Call it first. */
void stock_header_choose_columns(struct stock_reader *reader);
/* Adds an error if the columns contradict the options. Returns true if there are no errors. */
bool stock_header_check(const struct stock_reader *reader, struct line_errors *line_errors);
/* Prints how the file is read and how on_hand is computed, so that the user can check it. */
void stock_header_report(const struct stock_reader *reader);

#endif

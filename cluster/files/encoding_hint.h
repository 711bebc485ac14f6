/* encoding_hint.h - handles a text that is not UTF-8. */
#ifndef CLUSTER_ENCODING_HINT_H
#define CLUSTER_ENCODING_HINT_H

#include "remedies.h"

/* Returns advice of the form "save the file as UTF-8, or ...". Adds the command-line options that
 * the advice mentions to `remedies`. */
const char *encoding_advice(struct remedies *remedies);

/* Appends the text in UTF-8 to `out`. Returns false if it is not valid GBK. */
bool encoding_decode_gbk(struct bytes text, struct buffer *out);

#endif

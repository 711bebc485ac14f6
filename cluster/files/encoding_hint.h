/* encoding_hint.h - suggests the encoding of a text that is not UTF-8. */
#ifndef CLUSTER_ENCODING_HINT_H
#define CLUSTER_ENCODING_HINT_H

#include "remedies.h"

/* Returns true if the bytes outside ASCII are typical of Chinese in GBK, or if there are none. */
bool encoding_fits_gbk(struct bytes text);

/* Returns advice of the form "save the file as UTF-8, or ...". Adds the command-line options that
 * the advice mentions to `remedies`. */
const char *encoding_advice(bool fits_gbk, struct remedies *remedies);

/* Appends the text in UTF-8 to `out`. Returns false if it is not valid GBK. */
bool encoding_decode_gbk(struct bytes text, struct buffer *out);

#endif

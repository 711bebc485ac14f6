/*
 * kept_text.h - storage for the texts of a request that are computed, and do not point into argv.
 * They must outlive the line of a batch that computed them.
 */
#ifndef CLUSTER_KEPT_TEXT_H
#define CLUSTER_KEPT_TEXT_H

/* Returns a copy that is valid until the subcommand, or the whole batch, has ended. */
char *kept_text(const char *text);
void kept_texts_free(void);

#endif

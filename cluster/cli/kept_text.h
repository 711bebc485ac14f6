/*
 * kept_text.h - keeps computed strings alive until the request that points to them has been sent.
 *
 * Most strings in a request point into argv, but a computed string needs its own storage. In a
 * batch, that storage must outlive the subcommand that built the request.
 */
#ifndef CLUSTER_KEPT_TEXT_H
#define CLUSTER_KEPT_TEXT_H

/* Returns a copy that is valid until the subcommand, or the whole batch, has ended. */
char *kept_text(const char *text);
/* Frees all copies. */
void kept_texts_free(void);

#endif

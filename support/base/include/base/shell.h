/* shell.h - quotes text so that a shell reads it as one literal word. */
#ifndef BASE_SHELL_H
#define BASE_SHELL_H

#include "base/bytes.h"

/* For scripts: appends the word in single quotes. Any POSIX shell reads every byte back. */
void shell_append_quoted(struct buffer *out, const char *word);

struct shell_word {
    char text[4096];
};

/* For messages, from which a user pastes the word. The result is printable: invisible characters
 * and invalid UTF-8 are written as $'\xNN'. A word that does not fit becomes the placeholder "...".
 * The result's text is valid until the end of the calling expression. */
struct shell_word shell_quote(struct bytes word);
/* Like shell_quote, but omits quotes that are not needed. */
struct shell_word shell_word(const char *word);

#endif

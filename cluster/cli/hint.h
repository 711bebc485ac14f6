/* hint.h - builds the commands that messages suggest, so that they are safe to paste. */
#ifndef CLUSTER_HINT_H
#define CLUSTER_HINT_H

#include <stddef.h>

#define HINT_OPERANDS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Returns "holdfast NAME OPERAND... OPTIONS", with each operand quoted for the shell. If an operand
 * looks like an option, the operands come last, after "--". `options` is a printf format or NULL;
 * pass any text in it through shell_word. The result is a kept_text.
 *
 * Put the command at the end of its message, so that no other words are pasted with it. */
const char *hint_command(const char *name, const char *const *operands, const char *options, ...)
    __attribute__((format(printf, 3, 4)));

#endif

/* hint.c - see hint.h. */
#include "hint.h"

#include <stdarg.h>
#include <stdio.h>

#include "arguments.h"
#include "base/shell.h"
#include "kept_text.h"

const char *hint_command(const char *name, const char *const *operands, const char *options, ...)
{
    char option_text[2048] = "";
    if (options != NULL) {
        va_list arguments;
        va_start(arguments, options);
        option_text[0] = ' ';
        vsnprintf(option_text + 1, sizeof option_text - 1, options, arguments);
        va_end(arguments);
    }
    bool needs_separator = false;
    for (size_t i = 0; operands[i] != NULL; i++) {
        needs_separator = needs_separator || argument_is_option(operands[i]);
    }
    struct buffer line = {0};
    buffer_printf(&line, "holdfast %s", name);
    if (needs_separator) {
        buffer_printf(&line, "%s --", option_text);
    }
    for (size_t i = 0; operands[i] != NULL; i++) {
        buffer_printf(&line, " %s", shell_word(operands[i]).text);
    }
    if (!needs_separator) {
        buffer_printf(&line, "%s", option_text);
    }
    buffer_append(&line, "", 1);
    const char *command = kept_text((const char *)line.data);
    buffer_free(&line);
    return command;
}

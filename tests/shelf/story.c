/*
 * story.c - see story.h.
 */
#include "story.h"

#include <stdarg.h>
#include <stdio.h>

void story_fail(struct story *story, const char *format, ...)
{
    if (story->violation[0] != '\0') {
        return;
    }
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(story->violation, sizeof story->violation, format, arguments);
    va_end(arguments);
    story_note(story, "VIOLATION: %s", story->violation);
}

void story_note(const struct story *story, const char *format, ...)
{
    if (story->script == NULL) {
        return;
    }
    char text[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    buffer_printf(story->script, "# %s\n", text);
}

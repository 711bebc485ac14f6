/*
 * option_value.h - what is meant by the text of an option, the same wherever it stands: on the
 * command line, in the environment, in a file.
 *
 * Blanks around a value are no part of it, and neither are the quotes that it stands in. In a file
 * a comment may follow it, from a # on. In quotes a # is text, and in a path, too, if text stands
 * on both sides of it.
 *
 * The first release took quotes for a part of a path, and # for its end, wherever it stood. Nodes
 * have run so: data_path.h finds their data.
 */
#ifndef DAEMON_OPTION_VALUE_H
#define DAEMON_OPTION_VALUE_H

#include "base/bytes.h"
#include "base/error.h"
#include "daemon/option_list.h"

/* The text without the blanks around it, in its place. */
char *option_trim(char *text);

/* The value; the caller frees it. NULL: `why` has the words. */
char *option_value(const char *text, enum option_kind kind, bool in_file, struct error *why);

/* What the first release would have taken it for; the caller frees it. */
char *option_value_released(const char *text, bool in_file);

#endif

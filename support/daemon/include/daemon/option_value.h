/*
 * option_value.h - parses the raw text of an option from the command line, the environment or a
 * file.
 *
 * Surrounding white space and quotes are removed. In a file, # starts a comment. A # is literal in
 * two cases:
 * - It is inside quotes.
 * - The option is a path, and the # is between two non-blank characters, as in /data/node#1.
 *
 * The first release kept quotes as part of a path, and always treated # in a file as a comment.
 * An existing node may therefore have its data under a path that was parsed the old way.
 * node/config/data_path.h finds that path.
 */
#ifndef DAEMON_OPTION_VALUE_H
#define DAEMON_OPTION_VALUE_H

#include "base/bytes.h"
#include "base/error.h"
#include "daemon/option_list.h"

/* Trims white space in place, and returns the start of the remaining text. */
char *option_trim(char *text);

/* Returns the parsed value, which the caller frees. Returns NULL and sets `why` if the text is
 * malformed. */
char *option_value(const char *text, enum option_kind kind, bool in_file, struct error *why);

/* Returns the value as the first release would have parsed it. The caller frees it. */
char *option_value_legacy(const char *text, bool in_file);

#endif

/*
 * entry_codec.h - the encoding of the command fields that were added after ledger version 1. Log
 * entries and the request hash (idempotency.c) both use it.
 */
#ifndef LEDGER_ENTRY_CODEC_H
#define LEDGER_ENTRY_CODEC_H

#include "ledger/command.h"

/* Returns the fields to pass to ledger_command_write_fields: all that are set in the command,
 * except the fields of ledger version 1, which are encoded at fixed positions. */
ledger_field_set ledger_command_later_fields(const struct ledger_command *command);
/* Writes each field's number and value, in order of field number. */
void ledger_command_write_fields(struct buffer *out, const struct ledger_command *command,
                                 ledger_field_set fields);

#endif

/*
 * command_reader.h - decodes a protobuf request into a struct ledger_command.
 *
 * The reader rejects messages that replicas could interpret differently (message_check.h). It does
 * not validate the command itself.
 *
 * Ownership: a decoded command points into its message and into the reader's buffers, so it is
 * valid only until the next command is read.
 * Threads: one thread at a time.
 */
#ifndef NODE_COMMAND_READER_H
#define NODE_COMMAND_READER_H

#include "ledger/command.h"
#include "message_check.h"

struct command_reader;

struct command_reader *command_reader_new(void);
void command_reader_free(struct command_reader *reader);

/* Decodes `message`, which is the request message for the command kind `kind`. Returns false, and
 * sets reading->error, if the message is malformed. */
bool command_read(struct command_reader *reader, struct message_reading *reading, unsigned kind,
                  struct bytes message, struct ledger_command *command);
/* Returns the name of the request message for `kind`, such as "ReserveRequest". */
const char *command_request_name(const struct command_reader *reader, unsigned kind);

/*
 * Decodes `part`, the bytes of the protobuf field `field`, into milliseconds. `to` describes the
 * destination field of the command. Its type decides whether `part` is read as a Timestamp or as a
 * Duration.
 */
bool command_read_time(const struct ledger_field *to, struct message_reading *reading,
                       const ProtobufCFieldDescriptor *field, struct bytes part, int64_t *ms);

#endif

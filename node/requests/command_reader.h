/*
 * command_reader.h - from a client's protobuf to the ledger's command. What replicas could read
 * differently is refused (message_check.h); whether the command's form is good is not asked here.
 *
 * Ownership: a command views its message, and the reader until the next one is read. Threads: one
 * at a time.
 */
#ifndef NODE_COMMAND_READER_H
#define NODE_COMMAND_READER_H

#include "ledger/command.h"
#include "message_check.h"

struct command_reader;

struct command_reader *command_reader_new(void);
void command_reader_free(struct command_reader *reader);

/* `message` is the kind's own request. */
bool command_read(struct command_reader *reader, struct message_reading *reading, unsigned kind,
                  struct bytes message, struct ledger_command *command);
/* "ReserveRequest" */
const char *command_request_name(const struct command_reader *reader, unsigned kind);

/* A Timestamp or a Duration, as the command's field has it. */
bool command_read_moment(const struct ledger_field *to, struct message_reading *reading,
                         const ProtobufCFieldDescriptor *field, struct bytes part, int64_t *ms);

#endif

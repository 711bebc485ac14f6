/* command_description.h - what the leader keeps of a command for upcoming_rules.h. */
#ifndef NODE_REQUESTS_COMMAND_DESCRIPTION_H
#define NODE_REQUESTS_COMMAND_DESCRIPTION_H

#include "base/codec.h"
#include "ledger/ledger.h"

struct command_description {
    uint8_t overridden; /* from command_drop_overrides */
    uint8_t kind;
    struct bytes subject; /* the id of the order, transfer or count, or else the SKU */
    struct bytes actor;
    struct bytes request_id;
};

/* Clears the flags that override a rule, and returns a bit for each such enum upcoming_rule. */
uint8_t command_drop_overrides(struct ledger_command *command);

/* Appends the description of a valid command. */
void command_describe(struct buffer *descriptions, const struct ledger_command *command,
                      uint8_t overridden);

/* Returns the next description, which must exist. It points into the reader's bytes. */
struct command_description command_description_read(struct reader *in);

#endif

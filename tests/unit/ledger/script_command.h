/*
 * script_command.h - the commands of scripts: see fixture.h.
 */
#ifndef TESTS_UNIT_LEDGER_SCRIPT_COMMAND_H
#define TESTS_UNIT_LEDGER_SCRIPT_COMMAND_H

#include "fixture.h"
#include "ledger/lot.h"
#include "script_words.h"

struct script_command {
    struct ledger_command command;
    struct ledger_line lines[32];
    char request_id[32];
    uint8_t grants[512];
    uint8_t list[2048]; /* its purchase limits, or the warehouses of a pool */
    uint8_t lots[24 << 10];
    char date[LOT_DATE_TEXT_BYTES];
    char token_hash[TOKEN_HASH_DIGITS + 1];
    bool no_id;
    bool no_reason;
};

/* 0: it is no command's. */
enum ledger_command_kind script_command_kind(const char *verb);
/* The words after the verb. The command has views into them and into `into`. */
void script_read_command(struct fixture *fixture, struct words *words,
                         enum ledger_command_kind kind, struct script_command *into);
/* False: the word is no option. */
bool script_read_option(struct fixture *fixture, const struct words *words, const char *word,
                        struct script_command *into);

#endif

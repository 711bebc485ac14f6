/*
 * script_answer.h - what the ledger answers, as scripts write it: see fixture.h.
 */
#ifndef TESTS_UNIT_LEDGER_SCRIPT_ANSWER_H
#define TESTS_UNIT_LEDGER_SCRIPT_ANSWER_H

#include "fixture.h"
#include "script_words.h"

struct text {
    char data[1024];
    size_t len;
};

__attribute__((format(printf, 2, 3))) void text_add(struct text *text, const char *format, ...);
/* Appends the label and the number, unless the number is 0. */
void text_add_nonzero(struct text *text, const char *label, int64_t number);
/* An answer to a command. */
void text_add_result(struct text *text, const struct ledger_result *result);
/* An answer to a question, whose words follow the verb. False: there is no such question. */
bool script_ask(struct fixture *fixture, const char *verb, struct words *words,
                struct text *answer);

#endif

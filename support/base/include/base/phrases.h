/*
 * phrases.h - the parts of messages on which a program's behavior depends. The code that writes
 * such a message and the code that searches it both take the phrase from here.
 *
 * Released programs and stored data contain these phrases, so none of them may change
 * (tests/link/test_phrases.py). For a new case, prefer a verdict or a field.
 */
#ifndef BASE_PHRASES_H
#define BASE_PHRASES_H

/* A node's errors, which released gateways, command lines or client libraries match. */
#define PHRASE_NEEDS_LEDGER_VERSION "needs ledger version"
#define PHRASE_CANNOT_AUTHENTICATE  "cannot authenticate callers"

/* A node's errors that packaging/helm/files/check-quorum.sh matches. */
#define PHRASE_AUTHENTICATION_REQUIRED "authentication is required"
#define PHRASE_WAITING_TO_JOIN         "waiting to join a cluster"

/* The ledger's refusals, by which the command line chooses its advice. */
#define PHRASE_ORDER_REPLACED   "was replaced by"
#define PHRASE_CHANNEL          " channel"
#define PHRASE_LIST_QUOTAS      "holdfast quota list"
#define PHRASE_LOTS_WITHHELD    "some lots are"
#define PHRASE_COUNT_LOTS_FIRST "count the stock level by lot first"

/* The ledger's doubts about lots, which an import repeats as notes. */
#define PHRASE_BECOME_SELLABLE    "and become sellable"
#define PHRASE_REPORTED_AS_SOLD   "reported as sold"
#define PHRASE_UNDER_ANOTHER_NAME "under another name"
#define PHRASE_NOT_BLOCKED        "no recall or date blocks"

/* Stored in a damage record. It has no field for the last lost entry, so the node reads the index
 * and the term back from its message. */
#define PHRASE_REACHED_ENTRY ", but had reached entry "
#define PHRASE_OF_TERM       " of term "

#endif

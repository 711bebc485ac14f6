/* cancel.h - what the replay of a refused Cancel shares with its execution. */
#ifndef LEDGER_COMMANDS_ORDERS_CANCEL_H
#define LEDGER_COMMANDS_ORDERS_CANCEL_H

/* Explains ORDER_CONFLICT, which Cancel returns for no other reason. */
#define CANCEL_CONFLICT_MESSAGE                                                                    \
    "all or part of the order has shipped, and Cancel would put it on sale; for units that came "  \
    "back or never left, use ReturnOrder; to cancel the rest, use Release"

#endif

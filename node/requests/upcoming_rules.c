/* upcoming_rules.c - see upcoming_rules.h. */
#include "upcoming_rules.h"

#include <stdio.h>

#include "base/limits.h"
#include "command_description.h"
#include "daemon/log.h"

constexpr uint64_t MAX_LOGGED_PER_RULE = 1000;

static const struct {
    const char *name;
    const char *message;
} rules[UPCOMING_RULES] = {
    [UPCOMING_CANCEL] = {"cancel_shipped",
                         "ledger version 8 refuses to cancel a confirmed order that has shipped; "
                         "to restock its units, use ReturnOrder"},
    [UPCOMING_REACTIVATION] = {"reactivation",
                               "ledger version 8 leaves this stock level retired; to put it on "
                               "sale, set `reactivate`"},
    [UPCOMING_NEW_LEVEL] = {"new_level",
                            "the SKU is retired everywhere, so ledger version 8 retires its new "
                            "stock level too; to sell it, send a SetStock with `reactivate`"},
    [UPCOMING_DELIVERY] = {"repeated_delivery",
                           "ledger version 8 refuses the id of a delivery that was received; for a "
                           "further installment, set `reuse_id`"},
    [UPCOMING_LOT] = {"recalled_lot",
                      "ledger version 8 refuses a new lot that resembles a recalled one; if it is "
                      "another lot, first create it with PutLot"},
};

const char *upcoming_rule_name(enum upcoming_rule rule)
{
    return rules[rule].name;
}

struct text {
    char chars[LIMIT_TEXT_BYTES + 1];
};
static_assert(LIMIT_ID_BYTES <= LIMIT_TEXT_BYTES);

static struct text text_of(struct bytes bytes)
{
    struct text text;
    snprintf(text.chars, sizeof text.chars, "%.*s", (int)bytes.len,
             bytes.len != 0 ? (const char *)bytes.data : "");
    return text;
}

static void log_command(const struct command_description *command, enum upcoming_rule rule,
                        uint64_t log_index)
{
    const struct text subject = text_of(command->subject);
    const struct text actor = text_of(command->actor);
    const struct text request_id = text_of(command->request_id);
    log_warning("ambiguous command", LOG_TEXT("rule", rules[rule].name),
                LOG_TEXT("command", ledger_command_row(command->kind)->name),
                LOG_TEXT("subject", subject.chars), LOG_TEXT("actor", actor.chars),
                LOG_TEXT("request_id", request_id.chars), LOG_NUMBER("index", log_index),
                LOG_TEXT("message", rules[rule].message));
}

void upcoming_count(uint64_t totals[static UPCOMING_RULES], struct reader *descriptions,
                    const struct ledger_result *result)
{
    const struct command_description command = command_description_read(descriptions);
    bool is_accepted = result->verdict == LEDGER_OK || result->verdict == LEDGER_AWAITS_APPROVAL;
    if (!is_accepted || result->replayed) {
        return;
    }
    for (enum upcoming_rule rule = UPCOMING_CANCEL; rule < UPCOMING_RULES; rule++) {
        if ((result->upcoming_rules & ~command.overridden & 1U << rule) != 0 &&
            totals[rule]++ < MAX_LOGGED_PER_RULE) {
            log_command(&command, rule, result->log_index);
        }
    }
}

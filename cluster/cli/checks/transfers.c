/* transfers.c - see transfers.h. */
#include "transfers.h"

#include <inttypes.h>
#include <strings.h>

#include "cli/hint.h"
#include "cli/previous_release.h"
#include "output/readable.h"

/* A delivery has no source to restock, and the ledger refuses a transfer that is not open. If the
 * lookup is denied, or a batch has changed the transfer, the units may go back. */
static bool may_restock(struct subject *subject)
{
    const hf_v1_transfer_on_its_way *transfer = subject_transfer(subject);
    if (transfer != NULL) {
        return !transfer->from_outside;
    }
    return subject->transfer == NULL || subject->transfer->verdict != HF_TRANSFER_STATE ||
           find_earlier_change(subject->cli->collector, subject->request) != NULL;
}

void check_lost_reason(struct subject *subject)
{
    const hf_request *request = subject->request;
    const char *reason = request->command.reason;
    if (request->command.kind != HF_CANCEL_TRANSFER || request->lost || reason == NULL ||
        strcasecmp(reason, "LOST") != 0) {
        return;
    }
    if (may_restock(subject)) {
        subject_object(subject,
                       "--reason %s writes nothing off, so the outstanding units would go back on "
                       "sale. If they are back, give another reason. To write them off, run: %s",
                       reason,
                       hint_command("transfer cancel", HINT_OPERANDS(request->transfer_id),
                                    "--lost --reason %s", reason));
    }
}

/* Returns true if the command would start a transfer to the same warehouse as `earlier`, or be its
 * first receipt. After that receipt, the user has already confirmed the transfer. */
static bool may_repeat(struct subject *subject, const hf_v1_transfer_on_its_way *earlier)
{
    const hf_v1_transfer_on_its_way *open = subject_transfer(subject);
    if (subject->request->command.kind == HF_SHIP_TRANSFER) {
        return open == NULL && subject->request->to_warehouse == earlier->to_warehouse;
    }
    return open != NULL && open->to_warehouse == earlier->to_warehouse &&
           (open->total == NULL || open->total->received == 0);
}

/* The ledger itself refuses to ship a supplier's delivery twice. */
static bool is_checked_by_ledger(struct subject *subject, const hf_v1_transfer_on_its_way *earlier)
{
    const hf_v1_transfer_on_its_way *open = subject_transfer(subject);
    bool is_delivery = open != nullptr ? open->from_outside : subject->request->from_outside;
    return is_delivery && earlier->from_outside && !ledger_has_previous_rules(subject->connection);
}

void check_reused_transfer_id(struct subject *subject)
{
    const hf_request *request = subject->request;
    hf_command_kind kind = request->command.kind;
    struct cli *cli = subject->connection;
    if ((kind != HF_SHIP_TRANSFER && kind != HF_RECEIVE_TRANSFER) || !subject_connect(subject)) {
        return;
    }
    const hf_v1_get_transfer_request get = {
        .size = sizeof get, .transfer_id = request->transfer_id, .closed = true};
    hf_v1_get_transfer_response *reply;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_get_transfer(cli->client, &get, NULL, &reply));
    const hf_v1_transfer_on_its_way *earlier =
        subject_accept(subject, verdict, reply->message) ? reply->transfer : NULL;
    if (earlier != NULL && earlier->total != NULL && earlier->total->received > 0 &&
        may_repeat(subject, earlier) && !is_checked_by_ledger(subject, earlier)) {
        char time[READABLE_BYTES];
        subject_object(subject,
                       "an earlier transfer with the id %s was closed at %s (units received: "
                       "%" PRId64 "), so these units may be counted twice. If they are new, %s",
                       request->transfer_id, readable_time(earlier->closed_at_ms, time),
                       earlier->total->received,
                       kind == HF_SHIP_TRANSFER
                           ? "use another id, or add --yes"
                           : "add --yes; if not, use holdfast transfer cancel");
    }
    hf_free(reply);
}

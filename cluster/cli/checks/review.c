/* review.c - see review.h. */
#include "review.h"

#include "cancellation.h"
#include "partial_lots.h"
#include "recalled_lots.h"
#include "retirement.h"
#include "transfers.h"

static bool is_confirmed;

static const struct command_option *const confirmation_options =
    OPTIONS(FLAG_OPTION("yes", &is_confirmed,
                        "Proceed even if the units seem to be counted twice, shipped or recalled"));

const struct command_option *review_options_of(hf_command_kind kind)
{
    return kind == HF_CANCEL || kind == HF_SHIP_TRANSFER || is_checked_for_recalled_lots(kind)
               ? confirmation_options
               : NULL;
}

bool review_request(struct cli *cli, hf_request *request, const char **objection)
{
    static const struct {
        void (*run)(struct subject *subject);
        bool can_be_confirmed;
    } checks[] = {
        {check_partial_lots, false},      {check_lost_reason, false},  {check_cancellation, true},
        {check_reused_transfer_id, true}, {check_recalled_lots, true}, {check_retirement, false},
    };
    request->reuse_id = is_confirmed && request->from_outside;
    struct subject subject = subject_of(cli, request);
    for (size_t i = 0; i < sizeof checks / sizeof *checks && !subject.has_failed; i++) {
        if (!(is_confirmed && checks[i].can_be_confirmed)) {
            checks[i].run(&subject);
        }
    }
    *objection = subject_objections(&subject);
    subject_free(&subject);
    return !subject.has_failed;
}

/* messages.h - the JSON messages of the expiry check. Before an order's hold on stock expires, the
 * gateway asks the shop's order service what to do with the hold. The "question" is the body of
 * that HTTP request, and the "answer" is the body of the response. */
#ifndef GATEWAY_EXPIRY_MESSAGES_H
#define GATEWAY_EXPIRY_MESSAGES_H

#include <holdfast/holdfast.h>

#include "base/bytes.h"
#include "base/error.h"

enum expiry_action {
    EXPIRY_CONFIRM,
    EXPIRY_DEDUCT,
    EXPIRY_EXTEND,
    EXPIRY_RELEASE,
    EXPIRY_EXPIRE, /* leave the hold alone */
    EXPIRY_ACTION_COUNT
};

struct expiry_answer {
    enum expiry_action action;
    int64_t ttl_ms; /* with EXPIRY_EXTEND; 0 if the answer has none */
};

/* Appends the question about this order. `is_late` says that its hold has expired. */
void expiry_question_write(struct buffer *out, const hf_order *order, bool is_late);
/* Parses the answer about `order_id`. Returns false and sets `error` if it is invalid. */
[[nodiscard]] bool expiry_answer_parse(struct bytes body, const char *order_id,
                                       struct expiry_answer *answer, struct error *error);

#endif

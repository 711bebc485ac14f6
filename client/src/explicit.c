/*
 * explicit.c - see holdfast/explicit.h. Each call checks a copy of the request, completes it, and
 * passes it to hf_call_request.
 */
#include <stddef.h>

#include "read_call.h"

bool hf_ok(hf_verdict verdict)
{
    return verdict == HF_OK;
}

hf_verdict hf_stock_list_verdict(const hf_stock_list *list)
{
    if (list == NULL) {
        return HF_INVALID_ARGUMENT;
    }
    hf_verdict verdict = list->verdict;
    for (size_t i = 0; verdict == HF_OK && i < list->count; i++) {
        verdict = list->items[i].verdict;
    }
    return verdict;
}

hf_verdict hf_stock_sums_verdict(const hf_stock_sums *sums)
{
    if (sums == NULL) {
        return HF_INVALID_ARGUMENT;
    }
    hf_verdict verdict = sums->verdict;
    for (size_t i = 0; verdict == HF_OK && i < sums->count; i++) {
        verdict = sums->items[i]->verdict;
    }
    return verdict;
}

/* Copies the application's request into this library's version of hf_request. The two may differ in
 * size if the application was built with another release. */
static bool copy_request(hf_request *copy, const hf_request *request, struct error *error)
{
    *copy = (hf_request){0};
    if (request == NULL || request->size < offsetof(hf_request, command) + sizeof(hf_command)) {
        return error_set(error, "request is NULL or has no size; initialize it with HF_REQUEST");
    }
    if (!encode_copy_sized(copy, sizeof *copy, request, request->size, error)) {
        return false;
    }
    copy->size = sizeof *copy;
    return true;
}

/* Checks that the command has no lines yet, and that lines are optional for its kind. For example,
 * a Deduct without lines applies to the whole order. */
static bool check_selects_lines(const hf_command *command, struct error *error)
{
    hf_command_kind kind = command->kind;
    if (kind != HF_DEDUCT && kind != HF_RELEASE && kind != HF_RETURN_ORDER &&
        kind != HF_RECEIVE_TRANSFER && kind != HF_OPEN_COUNT && kind != HF_POST_COUNT) {
        return error_set(error, "this kind of command does not select lines; use hf_call_request");
    }
    return (command->lines == NULL && command->line_count == 0) ||
           error_set(error, "the request has lines; pass them as arguments of hf_call_lines");
}

hf_verdict hf_call_lines(hf_client *client, const hf_request *request, const hf_line *lines,
                         size_t line_count, const hf_call_options *options, hf_result **out)
{
    struct error error;
    hf_request copy;
    /* error_set returns false, so `condition || error_set(...)` is a check with its message. */
    bool is_valid =
        copy_request(&copy, request, &error) && check_selects_lines(&copy.command, &error) &&
        ((lines != NULL && line_count > 0) ||
         error_set(&error, "lines is missing or empty. To select all lines, use hf_call_all."));
    if (!is_valid) {
        return read_call_refuse(client, &error, &REPLY_RESULT, out);
    }
    copy.command.lines = lines;
    copy.command.line_count = line_count;
    return hf_call_request(client, &copy, options, out);
}

hf_verdict hf_call_all(hf_client *client, const hf_request *request, const hf_call_options *options,
                       hf_result **out)
{
    struct error error;
    hf_request copy;
    if (!copy_request(&copy, request, &error) || !check_selects_lines(&copy.command, &error)) {
        return read_call_refuse(client, &error, &REPLY_RESULT, out);
    }
    copy.all = copy.all || copy.command.kind == HF_RETURN_ORDER;
    return hf_call_request(client, &copy, options, out);
}

hf_verdict hf_set_on_hand(hf_client *client, const hf_request *request, int64_t on_hand,
                          const hf_call_options *options, hf_result **out)
{
    struct error error;
    hf_request copy;
    bool is_valid =
        copy_request(&copy, request, &error) &&
        (copy.command.kind == HF_SET_STOCK ||
         error_set(&error, "the kind of the request is not HF_SET_STOCK; use hf_call_request")) &&
        (copy.command.quantity == 0 ||
         error_set(&error, "the request has a quantity; pass it as on_hand instead"));
    if (!is_valid) {
        return read_call_refuse(client, &error, &REPLY_RESULT, out);
    }
    copy.command.quantity = on_hand;
    return hf_call_request(client, &copy, options, out);
}

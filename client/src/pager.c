/*
 * pager.c - keeps the state of an iterator between the pages of a read. See pager.h.
 */
#include "pager.h"

#include "background.h"

bool pager_begin(struct pager *pager, void *copy, size_t size, const void *given,
                 const hf_call_options *options, bool has_visitor)
{
    struct error *error = background_last_error();
    /* Every request struct begins with a size_t that holds the struct's size. */
    size_t given_size = given != NULL ? *(const size_t *)given : 0;
    *pager = (struct pager){.verdict = HF_INVALID_ARGUMENT};
    if (options != NULL) {
        pager->options = *options;
    }
    if (!has_visitor) {
        return error_set(error, "visit is NULL");
    }
    if (given_size < sizeof given_size) {
        return error_set(error,
                         "request is NULL or has no size; set its size to sizeof the struct");
    }
    if (!encode_copy_sized(copy, size, given, given_size, error)) {
        return false;
    }
    *(size_t *)copy = size; /* the copy has this library's size, not the application's */
    return true;
}

bool pager_take(struct pager *pager, void *page, hf_verdict verdict, const char *message,
                uint64_t log_index)
{
    hf_free(pager->page);
    pager->page = page;
    pager->verdict = verdict;
    if (verdict != HF_OK) {
        return error_set(background_last_error(), "%s", message);
    }
    /* Another node may serve the next page of a stale read. That node must have applied at least
     * this page's log index. */
    if (pager->options.consistency != HF_LINEARIZABLE) {
        pager->options.min_log_index = log_index;
    }
    return true;
}

hf_verdict pager_end(struct pager *pager)
{
    hf_free(pager->page);
    return pager->verdict;
}

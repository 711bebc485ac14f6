/* id_lookup.c - see id_lookup.h. */
#include "id_lookup.h"

#include <assert.h>

#include "base/limits.h"
#include "previous_release.h"

hf_verdict id_lookup_run(const struct id_lookup *lookup, uint32_t *done, struct error *failure)
{
    const char *ids[LIMIT_PAGE_ROWS];
    size_t per_call = keys_per_read(lookup->cli, lookup->ids->count);
    assert(per_call <= LIMIT_PAGE_ROWS);
    hf_verdict verdict = HF_OK;
    for (*done = 0; verdict >= HF_OK && *done < lookup->ids->count;) {
        uint32_t count = 0;
        for (; count < per_call && *done + count < lookup->ids->count; count++) {
            ids[count] = id_table_text(lookup->ids, *done + count);
        }
        progress_show(*done, lookup->ids->count, lookup->progress);
        verdict = count == 1 ? lookup->get(lookup->user, ids[0], failure)
                             : lookup->list(lookup->user, ids, count, failure);
        if (verdict == HF_DENIED && count > 1) {
            /* One id is outside the user's scope, or together they have too many lines to check. */
            per_call = 1;
            verdict = HF_OK;
        } else if (verdict >= HF_OK) {
            *done += count;
        }
    }
    progress_clear();
    return verdict >= HF_OK ? HF_OK : verdict;
}

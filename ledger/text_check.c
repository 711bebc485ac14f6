/* text_check.c - reports invalid ids and texts; see text_check.h. */
#include "text_check.h"

#include "ledger/command.h"

bool ledger_id_check(const char *field, struct bytes id, struct error *error)
{
    const char *fault = id_fault(id);
    return fault == NULL ||
           error_set(error, "%s %s: it must be 1 to 255 bytes of UTF-8 without NUL", field, fault);
}

bool ledger_text_check(const char *field, struct bytes text, struct error *error)
{
    const char *fault = text_fault(text);
    return fault == NULL ||
           error_set(error, "%s %s: it must be at most 255 bytes of UTF-8 without NUL", field,
                     fault);
}

/*
 * pages.c - handles the replies to reads, including paginated lists. See pages.h.
 */
#include "pages.h"

/*
 * Reads the common members of a reply of any type. All replies begin like hf_warehouse_list, so
 * that struct serves as the template. Every reply has the members that are declared before `count`.
 * A page of a list also has the members from `count` through next_page_token.
 */
static hf_warehouse_list head_of(const void *reply, bool is_page)
{
    hf_warehouse_list head = {0};
    size_t reply_bytes = offsetof(hf_warehouse_list, count);
    size_t page_bytes = offsetof(hf_warehouse_list, next_page_token) + sizeof head.next_page_token;
    memcpy(&head, reply, is_page ? page_bytes : reply_bytes);
    return head;
}

bool reply_accept(struct cli *cli, hf_verdict verdict, const void *reply)
{
    hf_warehouse_list head = head_of(reply, false);
    if (verdict < 0) {
        cli_fail_call(cli, verdict, head.message, NULL);
        return false;
    }
    cli->exit_code = exit_code_of(verdict);
    cli->reading.has_rows = true;
    if (cli->output == OUTPUT_TABLE) {
        cli_record_reply(cli, head.log_index, head.age_ms);
    }
    return true;
}

struct pages pages_of(struct cli *cli, FILE *out)
{
    return (struct pages){.cli = cli, .out = out, .token = "", .more = true};
}

static void free_last_page(struct pages *pages)
{
    if (!pages->caller_frees_pages) {
        hf_free(pages->last);
    }
    pages->last = NULL;
}

bool pages_next(struct pages *pages)
{
    if (pages->more && (pages->out == NULL || !ferror(pages->out))) {
        return true;
    }
    free_last_page(pages);
    return false;
}

bool pages_accept(struct pages *pages, hf_verdict verdict, void *page)
{
    hf_warehouse_list head = head_of(page, true);
    free_last_page(pages);
    pages->last = page;
    pages->token = head.next_page_token;
    pages->more = verdict == HF_OK && *head.next_page_token != '\0';
    if (verdict == HF_OK && pages->cli != NULL) {
        cli_record_reply(pages->cli, head.log_index, head.age_ms);
        pages->cli->reading.has_rows |= head.count > 0;
    } else if (verdict < 0 && pages->cli != NULL) {
        cli_fail_call(pages->cli, verdict, head.message, NULL);
    }
    return verdict == HF_OK;
}

void listing_print(struct cli *cli, const struct listing *listing)
{
    struct pages pages = pages_of(cli, stdout);
    struct table table;
    bool as_table = cli->output == OUTPUT_TABLE;
    table_begin(&table, stdout, listing->headings);
    while (pages_next(&pages)) {
        void *page;
        hf_verdict verdict = CLI_CALL(cli, listing->fetch(cli, pages.token, &page));
        if (pages_accept(&pages, verdict, page)) {
            for (size_t i = 0, count = head_of(page, true).count; i < count; i++) {
                listing->print(as_table ? &table : NULL, page, i);
            }
            /* Print each page that has rows. Flush the last page even if it is empty. */
            if (as_table && (table.cell_count > 0 || !pages.more)) {
                table_flush(&table);
            }
        } else if (verdict > 0 && listing->refuse != NULL) {
            listing->refuse(cli, verdict);
        }
    }
    table_free(&table);
}

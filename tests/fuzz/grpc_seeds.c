/*
 * grpc_seeds.c - messages, alone and one after the other, and what stands in headers.
 */
#include "protocols/grpc_framing.h"
#include "seeds.h"

static void add_message(struct buffer *out, struct bytes message)
{
    uint8_t prefix[GRPC_PREFIX_BYTES];
    grpc_prefix_write(prefix, message.len);
    buffer_append(out, prefix, sizeof prefix);
    buffer_append_bytes(out, message);
}

static void write_text(const char *text)
{
    struct buffer input = {0};
    buffer_printf(&input, "\3%s", text);
    write_seed(buffer_bytes(&input));
    buffer_free(&input);
}

void write_seeds(void)
{
    struct buffer input = {0};
    buffer_append(&input, "\7", 1);
    add_message(&input, BYTES_LITERAL("\n\1x"));
    write_seed(buffer_bytes(&input));
    add_message(&input, BYTES_LITERAL(""));
    add_message(&input, BYTES_LITERAL("a longer message, which comes in pieces"));
    write_seed(buffer_bytes(&input));
    buffer_free(&input);
    write_text("250m");
    write_text("99999999H");
    write_text("1500u");
    write_text("100% sold out: caf\xc3\xa9");
    write_text("a%20word%");
    write_text("application/grpc+proto");
}

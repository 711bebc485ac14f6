/*
 * frame_fuzz.c - whatever another node sends is refused, or is a message that we could have sent:
 * encoded again, it decodes to the same. Members that pass our check, libraft reads and writes as
 * they are.
 *
 * An input is a frame without its first 16 bytes: two bytes that say how long the header is, the
 * header, the body. So the sum is always right, which nothing found by chance would get past. It is
 * also read as it stands, as a frame and as a list of members.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/codec.h"
#include "base/hash.h"
#include "configuration.h"
#include "frame.h"
#include "frame_wire.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void fail(const char *what, const struct error *error)
{
    fprintf(stderr, "%s: %s\n", what, error->text);
    abort();
}

static struct buffer seal(struct bytes header, struct bytes body)
{
    struct buffer frame = {0};
    write_u32(&frame, FRAME_MAGIC);
    write_u32(&frame, (uint32_t)header.len);
    write_u32(&frame, (uint32_t)body.len);
    uint32_t crc = crc32c(0, frame.data, frame.len);
    crc = crc32c(crc, header.data, header.len);
    write_u32(&frame, crc32c(crc, body.data, body.len));
    buffer_append_bytes(&frame, header);
    buffer_append_bytes(&frame, body);
    return frame;
}

static struct buffer encode(const struct frame_content *content)
{
    struct frame *frame =
        content->kind == FRAME_MESSAGE        ? frame_of_message(&content->message)
        : content->kind == FRAME_MEMBER_HOSTS ? frame_of_member_hosts(&content->members)
        : content->kind == FRAME_MARK         ? frame_of_mark(&content->mark)
        : content->kind == FRAME_LOG_REPORT   ? frame_of_log_report(&content->log_report)
        : content->kind == FRAME_HELLO        ? frame_of_hello(&content->hello)
        : content->is_temporary
            ? frame_of_temporary_refusal(&content->hello, content->refusal)
            : frame_of_removal(&content->hello, content->refusal, content->removed_index);
    struct buffer bytes = {0};
    for (size_t i = 0; i < frame_part_count(frame); i++) {
        buffer_append_bytes(&bytes, frame_part(frame, i));
    }
    frame_free(frame);
    return bytes;
}

static void discard(struct frame_content *content)
{
    if (content->kind == FRAME_MESSAGE) {
        peer_message_free(&content->message);
    }
}

/* False: it is refused. Takes the bytes. */
static bool decode(struct buffer frame, struct frame_content *content, struct error *error)
{
    size_t total = 0;
    bool good = frame_measure(buffer_bytes(&frame), LIMIT_PEER_FRAME_BYTES, &total, error) &&
                (total == frame.len || error_set(error, "%zu bytes, not %zu", frame.len, total)) &&
                frame_decode(buffer_bytes(&frame), content, error);
    buffer_free(&frame);
    return good;
}

static void take_frame(struct buffer frame)
{
    struct frame_content content;
    struct error error;
    if (!decode(frame, &content, &error)) {
        return;
    }
    struct buffer once = encode(&content);
    discard(&content);
    struct buffer copy = {0};
    buffer_append_bytes(&copy, buffer_bytes(&once));
    if (!decode(copy, &content, &error)) {
        fail("our own frame", &error);
    }
    struct buffer twice = encode(&content);
    discard(&content);
    if (!bytes_equal(buffer_bytes(&once), buffer_bytes(&twice))) {
        error_set(&error, "it is another one when it comes back");
        fail("a message", &error);
    }
    buffer_free(&once);
    buffer_free(&twice);
}

static void take_members(struct bytes encoded)
{
    struct raft_configuration configuration;
    struct raft_buffer again;
    struct error error;
    if (!configuration_is_valid(encoded, &error)) {
        return;
    }
    if (!configuration_decode(encoded, &configuration, &error)) {
        fail("members that were sound", &error);
    }
    if (raft_configuration_encode(&configuration, &again) != 0 ||
        !bytes_equal(bytes_of(again.base, again.len), encoded)) {
        error_set(&error, "libraft writes them in another way");
        fail("members", &error);
    }
    raft_free(again.base);
    raft_configuration_close(&configuration);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return -1;
    }
    size_t left = size - 2;
    size_t header = ((size_t)data[0] | (size_t)data[1] << 8) % (left + 1);
    take_frame(seal(bytes_of(data + 2, header), bytes_of(data + 2 + header, left - header)));
    struct buffer copy = {0};
    buffer_append(&copy, data, size);
    take_members(buffer_bytes(&copy));
    take_frame(copy);
    return 0;
}

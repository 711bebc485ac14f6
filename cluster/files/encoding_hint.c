/* encoding_hint.c - see encoding_hint.h. */
#include "encoding_hint.h"

#include "csv.h"

const char *encoding_advice(struct remedies *remedies)
{
    remedies_add(remedies, "encoding", "gbk");
    remedies_add(remedies, "encoding", "cp1252");
    return "save the file as UTF-8, or specify its encoding, such as --encoding gbk if it is "
           "Chinese or --encoding cp1252 if it is Western";
}

bool encoding_decode_gbk(struct bytes text, struct buffer *out)
{
    enum { BLOCK_BYTES = 256 };
    struct error ignored;
    struct text_reader *reader = text_reader_open(bytes_source, &text, "GBK", &ignored);
    long len = reader != NULL ? 1 : -1;
    while (len > 0) {
        len = text_reader_read(reader, buffer_reserve(out, BLOCK_BYTES), BLOCK_BYTES, &ignored);
        out->len += len > 0 ? (size_t)len : 0;
    }
    text_reader_close(reader);
    return len == 0;
}

/* encoding_hint.c - suggests an encoding for a file that is not UTF-8. The candidates are GBK
 * (Chinese) and cp1252 (Western). */
#include "encoding_hint.h"

#include "csv.h"

/* A GBK character outside ASCII has two bytes. It counts as common if both bytes are at least
 * GBK_COMMON_MIN, and otherwise as rare. In Western text, an accented letter followed by an
 * ASCII letter looks like a rare GBK character. A text with mostly rare characters is therefore
 * not taken for GBK. */
enum { GBK_FIRST_MIN = 0x81, GBK_SECOND_MIN = 0x40, GBK_COMMON_MIN = 0xa1, GBK_MAX = 0xfe };

bool encoding_fits_gbk(struct bytes text)
{
    size_t common = 0;
    size_t rare = 0;
    size_t at = 0;
    while (at < text.len) {
        uint8_t first = text.data[at++];
        if (first < 0x80) {
            continue;
        }
        uint8_t second = at < text.len ? text.data[at++] : 0;
        if (first < GBK_FIRST_MIN || first > GBK_MAX || second < GBK_SECOND_MIN ||
            second > GBK_MAX) {
            return false;
        }
        if (first >= GBK_COMMON_MIN && second >= GBK_COMMON_MIN) {
            common++;
        } else {
            rare++;
        }
    }
    return common >= rare;
}

const char *encoding_advice(bool fits_gbk, struct remedies *remedies)
{
    if (fits_gbk) {
        remedies_add(remedies, "encoding", "gbk");
    }
    remedies_add(remedies, "encoding", "cp1252");
    return fits_gbk ? "save the file as UTF-8, or specify its encoding: --encoding gbk if it is "
                      "Chinese, which its bytes suggest, or --encoding cp1252 if it is Western"
                    : "save the file as UTF-8, or specify its encoding, such as --encoding cp1252";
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

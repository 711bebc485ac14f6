/* base64.c - base64, which encodes each group of three bytes as four 6-bit characters. */
#include "base64.h"

void base64_append(struct buffer *out, struct bytes data)
{
    static const char alphabet[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    uint8_t *at = buffer_reserve(out, (data.len + 2) / 3 * 4);
    out->len += (data.len + 2) / 3 * 4;
    for (size_t i = 0; i < data.len; i += 3) {
        size_t left = data.len - i;
        uint32_t bits = (uint32_t)data.data[i] << 16;
        bits |= left > 1 ? (uint32_t)data.data[i + 1] << 8 : 0;
        bits |= left > 2 ? data.data[i + 2] : 0;
        *at++ = (uint8_t)alphabet[bits >> 18];
        *at++ = (uint8_t)alphabet[bits >> 12 & 63];
        *at++ = (uint8_t)(left > 1 ? alphabet[bits >> 6 & 63] : '=');
        *at++ = (uint8_t)(left > 2 ? alphabet[bits & 63] : '=');
    }
}

/* Returns the 6-bit value of a character, or 64 if the character is invalid. */
static uint32_t bits_of(uint8_t c)
{
    if (c >= 'A' && c <= 'Z') {
        return (uint32_t)(c - 'A');
    }
    if (c >= 'a' && c <= 'z') {
        return (uint32_t)(c - 'a' + 26);
    }
    if (c >= '0' && c <= '9') {
        return (uint32_t)(c - '0' + 52);
    }
    /* '-' and '_' belong to the URL-safe alphabet. */
    if (c == '+' || c == '-') {
        return 62;
    }
    if (c == '/' || c == '_') {
        return 63;
    }
    return 64;
}

bool base64_decode(struct buffer *out, struct bytes text)
{
    /* Drop the padding, which is up to two '=' that complete the last group of four. */
    if (text.len % 4 == 0) {
        for (int i = 0; i < 2 && text.len > 0 && text.data[text.len - 1] == '='; i++) {
            text.len--;
        }
    }
    /* A last group of one character has only six bits, which is less than a byte. */
    if (text.len % 4 == 1) {
        return false;
    }
    /* Each full group yields three bytes, and a partial last group at most two. */
    uint8_t *at = buffer_reserve(out, text.len / 4 * 3 + 2);
    uint32_t bits = 0;
    for (size_t i = 0; i < text.len; i++) {
        uint32_t next = bits_of(text.data[i]);
        if (next > 63) {
            return false;
        }
        bits = bits << 6 | next;
        /* The second, third and fourth character of a group each complete a byte. The shift
         * drops the low bits that belong to the next byte: 4, 2 and 0 bits respectively. */
        if (i % 4 > 0) {
            *at++ = (uint8_t)(bits >> (6 - i % 4 * 2));
        }
    }
    out->len = (size_t)(at - out->data);
    return true;
}

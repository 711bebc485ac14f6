/*
 * table_seeds.c - stock lists as exports, spreadsheets and programs write them.
 */
#include "seeds.h"

static void write_text(uint8_t form, struct bytes text)
{
    struct buffer input = {0};
    buffer_append(&input, &form, 1);
    buffer_append_bytes(&input, text);
    write_seed(buffer_bytes(&input));
    buffer_free(&input);
}

void write_seeds(void)
{
    write_text(2,
               BYTES_LITERAL("sku,on_hand,remark\nMUG,12,\n'=1+1,0,'-A\n\"a \"\"b\"\", c\",7,x\n"));
    write_text(0,
               BYTES_LITERAL("Stock of today\r\n\r\nOn Hand;Stock Code\r\n1.2E+01; \"MUG\" \r\n"));
    write_text(1, BYTES_LITERAL("sku|on_hand\r 536366.0 |3\rTotal|3\r"));
    write_text(8, BYTES_LITERAL("MUG\t12\t\\N\nA\\\\B\t1\ta\\\tb\\\nc\n"));
    write_text(8, BYTES_LITERAL("\"MUG\",12,\"a \\\"b\\\", c\"\r\nCUP,1,\\\\\n"));
    write_text(0, BYTES_LITERAL("sku\ton_hand\tremark\nMUG\t12\t[{\"a\": 1}]\nCUP\t1\tNULL\n"));
    write_text(0,
               BYTES_LITERAL("sku\ton_hand\tremark\nJUG\t12.000\t\"Tall\"  jug\nA\t1250.000\t\n"));
    write_text(0, BYTES_LITERAL("sku;on_hand;remark\n\xb2\xe8;1.234.567;20261226081500\n"
                                "B;1.200;2026年12月26日 下午8时15分\n"));
    write_text(0,
               BYTES_LITERAL("sku,on_hand,remark\nA,1,sku=A%26B&lot=L%C3%A9&name=x&warehouse=1"
                             "&created=1700000000000&on_hand=-3&other_rows=9007199254740991&z=\n"));
    write_text(4, BYTES_LITERAL("sku\ton_hand\ncaf\xe9\t5\n"));
    write_text(0,
               BYTES_LITERAL("{\"sku\": \"MUG\", \"on_hand\": 12}\n{\"item\": 7, \"on_hand\": 1.0, "
                             "\"remark\": null}\n"));
    write_text(0, BYTES_LITERAL("\xff\xfes\0k\0u\0,\0o\0n\0_\0h\0a\0n\0d\0\n\0A\0,\0"
                                "1\0\n\0"));
}

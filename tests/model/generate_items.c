/*
 * generate_items.c - names and barcodes that share words. See generator.h.
 */
#include "generator.h"

void generator_item_command(struct generator *g, struct ledger_command *command)
{
    static const char *const names[] = {
        "",
        "Tea",
        "green TEA",
        "Red teapot, for tea",
        "tea-pot (red) 400",
        "Extraordinarilylong",
        "extraordinarilyshort and extraordinarilylonger",
        "?",
    };
    static const char *const barcodes[] = {"", "400", "4001", "4001-T"};
    command->kind = LEDGER_PUT_ITEM;
    command->sku = generator_sku(below(g, g->shape.skus));
    command->has_name = chance(g, 700);
    command->has_barcode = chance(g, 500);
    if (command->has_name) {
        command->name = bytes_of_string(names[below(g, sizeof names / sizeof names[0])]);
    }
    if (command->has_barcode) {
        command->barcode =
            bytes_of_string(barcodes[below(g, sizeof barcodes / sizeof barcodes[0])]);
    }
}

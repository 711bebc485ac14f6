/*
 * json_needs.c - the numbers of which 0 is allowed and destroys something: a request that forgets
 * or misspells one would empty a stock. And the lists whose absence means all there is: a program
 * that has found nothing to release would release the whole order.
 */
#include "json_needs.h"

#include "holdfast/v1/ledger.pb-c.h"

const struct message_need json_needs[] = {
    {&holdfast__v1__set_stock_request__descriptor, NULL, "on_hand"},
    {&holdfast__v1__submit_count_request__descriptor, "lines", "quantity"},
    {&holdfast__v1__release_request__descriptor, NULL, "lines"},
    {&holdfast__v1__deduct_request__descriptor, NULL, "lines"},
    {&holdfast__v1__return_order_request__descriptor, NULL, "lines"},
    {&holdfast__v1__receive_transfer_request__descriptor, NULL, "lines"},
    {&holdfast__v1__open_count_request__descriptor, NULL, "lines"},
    {&holdfast__v1__post_count_request__descriptor, NULL, "lines"},
    {0},
};

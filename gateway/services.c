/* services.c - the list of all services. */
#include "services.h"

const struct service *const services[] = {
    &goods_service, &inventory_service, &product_service, &shelf_service, &stock_service,
};
const size_t service_count = sizeof services / sizeof *services;

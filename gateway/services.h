/*
 * services.h - the inventory services that the gateway implements. To add one, add a .proto file, a
 * source file in services/, and a line both here and in services.c.
 */
#ifndef GATEWAY_SERVICES_H
#define GATEWAY_SERVICES_H

#include "job.h"

extern const struct service goods_service;
extern const struct service inventory_service;
extern const struct service product_service;
extern const struct service shelf_service;
extern const struct service stock_service;

extern const struct service *const services[];
extern const size_t service_count;

#endif

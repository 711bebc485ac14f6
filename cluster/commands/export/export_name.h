/* export_name.h - what the name of an export's file says about its format. */
#ifndef CLUSTER_EXPORT_NAME_H
#define CLUSTER_EXPORT_NAME_H

#include "base/error.h"

/* Returns true if the name ends with .gz. */
bool export_name_is_gzip(const char *path);
/* Returns true if the name ends with .xlsx. */
bool export_name_is_workbook(const char *path);
/* Refuses a name that promises a format that an export as text would not have. */
[[nodiscard]] bool export_name_check(const char *path, bool as_json, struct error *error);

#endif

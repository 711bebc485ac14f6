/*
 * table_reader.h - `holdfast --read-table`, which a node runs to read a file for its console
 * (node/tables). It is an internal mode, not a subcommand.
 *
 * Standard input has one line of JSON, and then the file:
 *
 *     {"protocol": 1, "name": "stock.xlsx", "purpose": "import", "ledgerVersion": 5,
 *      "options": {"map": "sku=Article", "skip-empty": true}, "zones": ["Asia/Shanghai", "+08:00"],
 *      "warehouses": [{"warehouse": 2, "name": "North"}]}
 *
 * `purpose` is import, count or costs. `options` holds the command-line options for reading a
 * table, without their dashes. The default time zone is the first of `zones` that this machine
 * knows.
 *
 * Standard output gets one JSON object: the type Reading of console/imports/upload.js. If the
 * file or the request is refused, the object's "stops" array lists the errors, and the exit status
 * is still 0.
 *
 * The request is untrusted. No option names another file, and the cluster is never contacted.
 */
#ifndef CLUSTER_TABLE_READER_H
#define CLUSTER_TABLE_READER_H

#define TABLE_READER_FLAG "--read-table"

/* Returns the exit status. */
int table_reader_run(void);

#endif

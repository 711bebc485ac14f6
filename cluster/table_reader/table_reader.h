/*
 * table_reader.h - `holdfast --read-table`, which parses a table file that was uploaded to the web
 * console. A node runs it as a child process (node/tables). It is an internal mode, not a
 * subcommand.
 *
 * Standard input has one line of JSON, and then the file:
 *
 *     {"protocol": 2, "name": "stock.xlsx", "purpose": "import",
 *      "options": {"map": "sku=Article", "skip-empty": true}, "zones": ["Asia/Shanghai", "+08:00"],
 *      "warehouses": [{"warehouse": 2, "name": "North"}],
 *      "blockedLots": [{"sku": "MILK", "lot": "L1"}]}
 *
 * `purpose` is "import", "count" (a stocktake) or "costs". `options` holds the command-line options
 * for reading a table, without their dashes. The default time zone is the first of `zones` that
 * this machine knows. `blockedLots` is optional, and lists recalled and expired lots.
 *
 * Standard output gets one JSON object: the type Reading of console/imports/upload.js. If the
 * file or the request is refused, the object's "stops" array lists the errors, and the exit status
 * is still 0.
 *
 * The purpose "workbook" writes a file instead. The request is followed by JSON Lines, optionally
 * compressed with gzip: an array of headings, and then an array of cells for each row. Its optional
 * "summary" has the rows of a second sheet, which begin with a label. A cell is a text, a number,
 * null, {"decimal": 12}, {"percent": 0.25}, {"date": "2026-12-31"} or {"time": UNIX_MILLISECONDS}.
 * The reply is a line of JSON with the "stops", which the workbook follows if there are none.
 *
 * The request is untrusted. For that reason, no option can name another file, and this mode never
 * contacts the cluster.
 */
#ifndef CLUSTER_TABLE_READER_H
#define CLUSTER_TABLE_READER_H

#define TABLE_READER_FLAG "--read-table"

/* Returns the exit status. */
int table_reader_run(void);

#endif

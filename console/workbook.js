// Has the node write a workbook. The console only chooses the cells; cluster/table_reader/table_reader.h lists their types.
import { CallError } from "./calls.js";
import { MAX_FILE_BYTES, postTable } from "./table_route.js";

/** @typedef {string | number | undefined | {decimal: number} | {percent: number} | {date: string} | {time: number}} Cell */
/** A line of the second sheet. @typedef {[label: string, ...cells: Cell[]]} Fact */

const TYPE = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
const TOO_LARGE = "this table is too large for a workbook. Filter it, or export it as CSV";
/** The node words its limits for an import. @type {Record<string, string>} */
const FAILURES = {
  invalid_argument: TOO_LARGE,
  permission_denied: "a workbook needs a login with the role read or stock. Export the table as CSV instead",
};

/** @param {string | number | undefined} when @returns {Cell} */
export const timeCell = (when) => (when ? { time: new Date(when).getTime() } : undefined);

/** @param {string[]} heads @param {Cell[][]} rows @param {Fact[]} summary */
export async function workbook(heads, rows, summary) {
  const lines = new Blob([heads, ...rows].map((row) => `${JSON.stringify(row)}\n`));
  const content = await new Response(lines.stream().pipeThrough(new CompressionStream("gzip"))).blob();
  if (content.size > MAX_FILE_BYTES) {
    throw new Error(TOO_LARGE);
  }
  const { reply, file } = await postTable({ name: "table", purpose: "workbook", summary }, content).catch((error) => {
    throw error instanceof CallError && error.code in FAILURES ? new Error(FAILURES[error.code]) : error;
  });
  if (reply.stopCount > 0) {
    throw new Error(`${reply.stops[0].text}. Export the table as CSV instead`);
  }
  return new Blob([file], { type: TYPE });
}

// Submitting the quantities of a count sheet to an open count.
import { href } from "../address.js";
import { readLevelHistory } from "../batches.js";
import { readNow } from "../calls.js";
import { el } from "../dom.js";
import { checkField, field, fieldRow, hint, selectField, Slip, textOf, timeOf } from "../forms/fields.js";
import { openTask } from "../forms/task_dialog.js";
import { itemLabel } from "../items.js";
import { readAll, readWhole } from "../paging.js";
import { currentStore } from "../store.js";
import { submissionBasis } from "../tasks/counts.js";
import { levelsNow } from "../tasks/levels.js";
import { warehouseName } from "../warehouse_names.js";
import { counted, name, nameText, number } from "../words.js";
import { lotText, UNREAD_LOTS } from "./file_lots.js";
import { groupBy } from "./groups.js";

/** @typedef {import('./upload.js').CountRow} CountRow */
/** @typedef {import('./file_form.js').FileForm} FileForm */

const MAX_COUNTS_READ = 10000;
const MAX_LINES_READ = 100000;
const MAX_SKUS_NAMED = 20;
const MAX_COMMAND_LOTS = 1000;
const MINUTE_MS = 60000;

/**
 * A time on the full minute stands for that whole minute. If the quantity changed in it, nobody knows whether the shelf
 * was counted before or after.
 * @param {CountRow[]} rows @param {number} warehouse
 */
async function refuseAmbiguousTimes(rows, warehouse) {
  const levels = await levelsNow(rows.map(({ sku }) => ({ sku, warehouse })));
  /** @param {CountRow} row @param {number} i */
  const isAmbiguous = async ({ sku, countedAt }, i) => {
    const start = Date.parse(countedAt);
    if (start % MINUTE_MS !== 0 || !(Date.parse(levels[i]?.updatedAt ?? "") >= start)) {
      return false;
    }
    const period = { since: countedAt, until: new Date(start + MINUTE_MS).toISOString() };
    const history = await readLevelHistory({ sku, warehouse, ...period, count: MAX_LINES_READ });
    return history.isPartial || history.rows.some(({ onHandChange }) => onHandChange !== 0);
  };
  const verdicts = await Promise.all(rows.map(isAmbiguous));
  const ambiguous = rows.filter((_, i) => verdicts[i]).map(({ sku }) => nameText(sku));
  if (ambiguous.length > 0) {
    const named = ambiguous.slice(0, MAX_SKUS_NAMED).join(", ");
    throw new Slip(
      `${counted(ambiguous.length, "SKU was", "SKUs were")} sold or moved in the minute of counting: ${named}. Recount, or give the time with seconds.`,
    );
  }
}

/** Divides the rows so that no command has too many lots. @param {CountRow[]} rows */
function partsOf(rows) {
  /** @type {CountRow[][]} */
  const parts = [[]];
  let total = 0;
  for (const row of rows) {
    const lots = row.lots?.length ?? 0;
    if (total + lots > MAX_COMMAND_LOTS) {
      parts.push([]);
      total = 0;
    }
    parts[parts.length - 1].push(row);
    total += lots;
  }
  return parts;
}

/** The fields of SubmitCount that state the quantities. @param {CountRow[]} rows */
function linesOf(rows) {
  const lines = rows.map((row) => ({ sku: row.sku, quantity: row.counted }));
  const lots = rows.flatMap((row) => (row.lots ?? []).map((lot) => ({ ...lot, sku: row.sku })));
  return rows[0].lots ? { lines, lots, byLot: true } : { lines };
}

/** @param {FileForm} form @param {FormData} data @returns {Promise<import('../forms/task_dialog.js').Plan>} */
async function planSubmission(form, data) {
  const countId = textOf(data, "count");
  if (countId === "") {
    throw new Slip("No count is open in this store. Choose another store's count, or open one first.");
  }
  const add = data.has("add");
  form.fixed = { "as-of": timeOf(data, "countedAt") ?? "" };
  const { counts: rows = [], hasUnreadLots = false } = await form.rows();
  /** @type {import('../messages.d.ts').GetCountResponse} */
  const { count } = await readNow("GetCount", { countId });
  if (count?.state !== "OPEN") {
    throw new Slip("This count is no longer open.");
  }
  const stray = rows.find(({ warehouse }) => warehouse !== 0 && warehouse !== count.warehouse);
  if (stray) {
    throw new Slip(
      `Line ${stray.line} is for ${warehouseName(stray.warehouse)}, but the count is for ${warehouseName(count.warehouse)}.`,
    );
  }
  await refuseAmbiguousTimes(rows, count.warehouse);
  const submitted = await readWhole("ListCountLines", "lines", { countId, which: "COUNTED" }, MAX_LINES_READ);
  /** @type {Map<string, number>} */
  const earlier = new Map(submitted.map((line) => [line.sku, line.counted]));
  const replaced = add ? 0 : rows.filter(({ sku }) => earlier.has(sku)).length;
  return {
    steps: [...groupBy(rows, ({ countedAt }) => countedAt)].flatMap(([countedAt, all]) =>
      partsOf(all).map((some) => ({ method: "SubmitCount", request: { countId, add, countedAt, ...linesOf(some) } })),
    ),
    basis: submissionBasis(rows, submitted),
    words: `Submit ${counted(rows.length, "SKU")}`,
    warehouse: count.warehouse,
    heads: ["Counted before", "Counted"],
    changes: rows.map((row) => {
      const before = earlier.get(row.sku);
      return [
        [
          itemLabel(row.sku),
          ...(row.lots ?? []).map((lot) => el("small", {}, `${lotText(lot)}: ${number(lot.quantity)}`)),
        ],
        before === undefined ? "" : number(before),
        number(row.counted + (add ? (before ?? 0) : 0)),
      ];
    }),
    cautions: [
      replaced > 0 && `This replaces the earlier quantity of ${counted(replaced, "SKU")}.`,
      hasUnreadLots && UNREAD_LOTS,
    ],
    done: () => [
      `Submitted ${counted(rows.length, "SKU")} to count `,
      el("a", { href: href(["count", countId]) }, name(countId)),
      ".",
    ],
  };
}

/** @param {FileForm} form */
export async function submitCountSheet(form) {
  /** @type {{rows: import('../messages.d.ts').Count[], next: string}} */
  const { rows, next } = await readAll("ListCounts", "counts", {}, MAX_COUNTS_READ);
  const open = rows.filter(({ state }) => state === "OPEN");
  if (open.length === 0) {
    throw new Slip(
      next === ""
        ? "No count is open. Open one on the Counts page first."
        : `None of the first ${number(MAX_COUNTS_READ)} counts is open. For a later one, use holdfast count submit --file.`,
    );
  }
  form.fixed = { "as-of": "now" }; // only for showing the file, until the user has entered the time
  await form.read();
  const countedAt = field(
    "Counted at",
    "countedAt",
    { type: "datetime-local", step: 1 },
    hint("For rows without a time. Later sales are not taken for differences."),
  );
  form.follow(({ columns = [] }) => {
    const hasTimes = columns.some((column) => column.name === "counted_at" && column.heading);
    countedAt.control?.toggleAttribute("required", !hasTimes);
  });
  /** @type {[string, string][]} */
  const choices = open.map(({ countId, warehouse }) => [countId, `${nameText(countId)} (${warehouseName(warehouse)})`]);
  const proposed = open.find(({ warehouse }) => [0, warehouse].includes(currentStore()))?.countId;
  if (proposed === undefined) {
    choices.unshift(["", "Choose…"]);
  }
  openTask({
    title: `Submit ${form.file.name}`,
    wide: true,
    fields: [
      form.node,
      fieldRow(selectField("Count", "count", choices, proposed), countedAt),
      ...(next === "" ? [] : [hint(`Only the first ${number(MAX_COUNTS_READ)} counts were searched for open ones.`)]),
      checkField("Add to quantities that were submitted before, as for a second shelf", "add"),
    ],
    plan: (data) => planSubmission(form, data),
  });
}

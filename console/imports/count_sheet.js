// Submitting the quantities of a count sheet to an open count.
import { href } from "../address.js";
import { readLevelHistory } from "../batches.js";
import { el } from "../dom.js";
import { field, fieldRow, hint, selectField, Slip, textOf, timeOf } from "../forms/fields.js";
import { openTask } from "../forms/task_dialog.js";
import { itemLabel } from "../items.js";
import { readAll } from "../paging.js";
import { currentStore } from "../store.js";
import { strayDoubt } from "../tasks/count_conflicts.js";
import { MAX_LINES_READ, openCountNow, submittedLines } from "../tasks/count_reads.js";
import { RepeatChoices, submissionBasis } from "../tasks/count_repeats.js";
import { levelsNow } from "../tasks/levels.js";
import { warehouseName } from "../warehouse_names.js";
import { counted, name, nameText, number } from "../words.js";
import { lotText, readWithBlockedLots, UNREAD_LOTS } from "./file_lots.js";
import { groupBy } from "./groups.js";
import { unsellableStop } from "./unsellable.js";

/** @typedef {import('./upload.js').CountRow} CountRow */
/** @typedef {import('./file_form.js').FileForm} FileForm */

const MAX_COUNTS_READ = 10000;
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

/** The rows whose total would put the units of a recalled or expired lot on sale. @param {import('./upload.js').Reading} reading @param {number} warehouse */
async function unsellableStops(reading, warehouse) {
  const rows = (reading.counts ?? [])
    .filter(({ blocked }) => blocked)
    .map(({ line, sku, counted: onHand, blocked: units = 0 }) => {
      const unsellable = { units, stop: 0, isMarks: false, isPartlyExpired: false, isCertain: false };
      return { line, sku, warehouse, onHand, unsellable, policy: {} };
    });
  const levels = await levelsNow(rows);
  const stops = [];
  for (const [i, row] of rows.entries()) {
    const stop = await unsellableStop(reading, { row, stock: levels[i] });
    stops.push(...(stop ? [{ ...stop, text: `line ${row.line}: "${row.sku}" ${stop.text}` }] : []));
  }
  return stops;
}

/** @param {FileForm} form @param {RepeatChoices} choices @param {FormData} data @returns {Promise<import('../forms/task_dialog.js').Plan>} */
async function planSubmission(form, choices, data) {
  const countId = textOf(data, "count");
  if (countId === "") {
    throw new Slip("No count is open in this store. Choose another store's count, or open one first.");
  }
  form.fixed = { "as-of": timeOf(data, "countedAt") ?? "" };
  const reading = await readWithBlockedLots(form);
  const { counts: rows = [], hasUnreadLots = false } = reading;
  const count = await openCountNow(countId);
  const stray = rows.find(({ warehouse }) => warehouse !== 0 && warehouse !== count.warehouse);
  if (stray) {
    throw new Slip(
      `Line ${stray.line} is for ${warehouseName(stray.warehouse)}, but the count is for ${warehouseName(count.warehouse)}.`,
    );
  }
  form.ask(reading, await unsellableStops(reading, count.warehouse));
  await refuseAmbiguousTimes(rows, count.warehouse);
  const submitted = await submittedLines(countId);
  const earlier = new Map(submitted.map((line) => [line.sku, line]));
  const entered = rows.map(({ sku, counted: quantity }) => ({ sku, quantity }));
  const addedTo = await choices.addedTo(entered, earlier);
  const replaced = rows.filter(({ sku }) => earlier.has(sku) && !addedTo.has(sku)).length;
  const alike = groupBy(rows, ({ sku, countedAt }) => `${addedTo.has(sku)} ${countedAt}`);
  return {
    steps: [...alike.values()].flatMap(partsOf).map((some) => {
      const [{ sku, countedAt }] = some;
      return { method: "SubmitCount", request: { countId, add: addedTo.has(sku), countedAt, ...linesOf(some) } };
    }),
    doubts: [await strayDoubt(count, rows)],
    basis: submissionBasis(rows, submitted),
    words: `Submit ${counted(rows.length, "SKU")}`,
    warehouse: count.warehouse,
    heads: ["Counted before", "Counted"],
    changes: rows.map((row) => {
      const before = earlier.get(row.sku)?.counted;
      return [
        [
          itemLabel(row.sku),
          ...(row.lots ?? []).map((lot) => el("small", {}, `${lotText(lot)}: ${number(lot.quantity)}`)),
        ],
        before === undefined ? "" : number(before),
        number(row.counted + (addedTo.get(row.sku)?.counted ?? 0)),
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
  const repeats = new RepeatChoices();
  openTask({
    title: `Submit ${form.file.name}`,
    wide: true,
    fields: [
      repeats.node,
      form.node,
      fieldRow(selectField("Count", "count", choices, proposed), countedAt),
      ...(next === "" ? [] : [hint(`Only the first ${number(MAX_COUNTS_READ)} counts were searched for open ones.`)]),
    ],
    plan: (data) => planSubmission(form, repeats, data),
  });
}

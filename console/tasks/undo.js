// Undoing an import. The ledger does not list imports, so the browser remembers those that it has made.
import { newId, readNow } from "../calls.js";
import { field, Slip, textOf } from "../forms/fields.js";
import { openTask } from "../forms/task_dialog.js";
import { ledgerNow } from "../live.js";
import { readAll } from "../paging.js";
import { ownName } from "../session.js";
import { noteOf, warningText } from "../warnings.js";
import { counted, number } from "../words.js";
import { levelsNow, shift, subject } from "./levels.js";
import { policyParts } from "./policies.js";

/** @typedef {import('../forms/task_dialog.js').Change} Change */
/** @typedef {import('../forms/task_dialog.js').Plan} Plan */
/** @typedef {import('../messages.d.ts').CommandResult} CommandResult */
/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */
/** @typedef {import('../messages.d.ts').Stock} Stock */
/** `isFinal`: it has nothing that an undo restores. @typedef {{importId: string, title: string, changes: number, at: number, undone: boolean, isFinal?: boolean}} Import */

const STORAGE_KEY = ownName("holdfast.imports");
const MAX_REMEMBERED = 50;
/** The browser's estimate of the ledger's time may be this far ahead. */
const CLOCK_MARGIN_MS = 10000;
const MAX_HISTORY_PAGES = 30;
const MAX_DRY_RUN_PAGES = 100;
const NOT_FOUND =
  "This import cannot be undone. Its id is unknown, it changed nothing, or it is older than the order retention.";
const KEEPS_MOVEMENTS =
  "Sales and other movements since the import are kept. Stock levels that were set or counted since keep their quantity.";

export const newImportId = () => newId().slice(-16);

/** Newest first. @returns {Import[]} */
export function rememberedImports() {
  return JSON.parse(localStorage.getItem(STORAGE_KEY) ?? "[]");
}

/** @param {Import[]} imports */
const store = (imports) => localStorage.setItem(STORAGE_KEY, JSON.stringify(imports.slice(0, MAX_REMEMBERED)));

/** Call it before sending, so that the id is not lost with the reply. @param {string} importId @param {string} title @param {number} changes @param {boolean} [isFinal] */
export function rememberImport(importId, title, changes, isFinal) {
  const imports = rememberedImports();
  if (!imports.some((each) => each.importId === importId)) {
    store([{ importId, title, changes, at: ledgerNow(), undone: false, isFinal }, ...imports]);
  }
}

/** Call it if the ledger has refused the whole import. @param {string} importId */
export const forgetImport = (importId) => store(rememberedImports().filter((each) => each.importId !== importId));

/** Records what the ledger has accepted. An import without changes is forgotten. @param {string} importId @param {number} changes @param {boolean} isFinal */
export function settleImport(importId, changes, isFinal) {
  const imports = rememberedImports().map((each) =>
    each.importId === importId ? { ...each, changes, isFinal } : each,
  );
  store(imports.filter((each) => each.changes > 0));
}

/** The import's history rows. They follow each other closely, so the search ends at the first page without any. @param {Import} made */
async function rowsOf({ importId, at }) {
  /** @type {HistoryRow[]} */
  const found = [];
  const request = { allSkus: true, since: new Date(at - CLOCK_MARGIN_MS).toISOString() };
  let token = "";
  for (let pages = 0; pages < MAX_HISTORY_PAGES; pages++) {
    const { rows, next } = await readAll("ListHistory", "rows", request, 1000, undefined, { from: token });
    const own = rows.filter((row) => row.importId === importId);
    found.push(...own);
    token = next;
    if (next === "" || (own.length === 0 && found.length > 0)) {
      break;
    }
  }
  return found;
}

/** What undoing a history row is expected to do to a policy. @param {HistoryRow} row @param {Stock} stock @returns {Change[]} */
function reversal(row, stock) {
  return policyParts
    .filter(({ part }) => row[`${part}Before`] !== row[part] && stock[part] === row[part])
    .map(({ part, label }) => [subject(row, label), number(stock[part]), number(row[`${part}Before`])]);
}

/** Asks the ledger what the undo would do. @param {string} importId */
async function dryRun(importId) {
  /** @type {CommandResult[]} */
  const pages = [];
  let cursor = {};
  while (pages.length < MAX_DRY_RUN_PAGES && !pages.at(-1)?.undo?.done) {
    /** @type {CommandResult} */
    const page = await readNow("UndoImport", { importId, dryRun: true, requestId: newId(), ...cursor });
    if (page.verdict !== "OK") {
      throw new Slip(page.verdict === "IMPORT_NOT_FOUND" ? NOT_FOUND : `Refused: ${page.message}.`);
    }
    pages.push(page);
    cursor = { sku: page.nextSku, warehouse: page.nextWarehouse };
  }
  return pages;
}

/** The policy changes that the history suggests, if this browser made the import. @param {string} importId */
async function policyReversals(importId) {
  const made = rememberedImports().find((each) => each.importId === importId);
  const rows = (made && !made.undone ? await rowsOf(made) : []).filter(({ op }) => op === "POLICY");
  const levels = await levelsNow(rows);
  return rows.flatMap((row, i) => (levels[i] ? reversal(row, levels[i]) : []));
}

/**
 * Counts the stock levels that the import created among those that its undo empties. They are the newest ones, so a
 * binary search finds the first of them.
 * @param {string} importId @param {Stock[]} emptied
 */
async function countCreated(importId, emptied) {
  const createdAt = (/** @type {Stock} */ stock) => Date.parse(stock.createdAt ?? "");
  const sorted = [...emptied].sort((a, b) => createdAt(a) - createdAt(b));
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const { sku, warehouse } = sorted[middle];
    /** @type {import('../messages.d.ts').ListHistoryResponse} */
    const { rows } = await readNow("ListHistory", { sku, warehouse, pageSize: 1 });
    const isImported = rows[0]?.importId === importId && Date.parse(rows[0].time ?? "") === createdAt(sorted[middle]);
    [low, high] = isImported ? [low, middle] : [middle + 1, high];
  }
  return sorted.length - low;
}

/** @param {number} created */
const remainingText = (created) =>
  created > 0 &&
  `${counted(created, "stock level that the import created remains", "stock levels that the import created remain")}, with 0 units.`;

/** The stock levels that need attention come first. @param {string} importId @returns {Promise<Pick<Plan, 'changes' | 'cautions'> & {created?: number}>} */
export async function previewUndo(importId) {
  const pages = await dryRun(importId);
  const corrected = pages.flatMap(({ correctedLines }) => correctedLines);
  const attention = pages.flatMap(({ failedLines }) => failedLines);
  const levels = await levelsNow(corrected);
  const emptied = levels.flatMap((stock, i) => (stock && stock.onHand + corrected[i].quantity <= 0 ? [stock] : []));
  const created = await countCreated(importId, emptied);
  return {
    created,
    changes: [
      ...attention.map((line) => /** @type {Change} */ ([subject(line, "Needs attention"), "", warningText(line)])),
      ...corrected.map((line, i) => shift(subject(line, "On hand"), levels[i]?.onHand ?? 0, line.quantity)),
      ...(await policyReversals(importId)), // a dry run lists no policies
    ],
    cautions: [
      attention.length > 0 && `${counted(attention.length, "stock level")} will need attention after the undo.`,
      remainingText(created),
      corrected.length === 0 && "The undo changes no quantity on hand.",
      !pages.at(-1)?.undo?.done && "This preview covers only a part of the import. The undo covers all of it.",
      ...new Set(pages.map(noteOf)),
      KEEPS_MOVEMENTS,
    ],
  };
}

/** Returns the notification. @param {string} importId @param {CommandResult} result @param {number} [created] from the preview */
export function markUndone(importId, { undo }, created = 0) {
  store(rememberedImports().map((each) => (each.importId === importId ? { ...each, undone: true } : each)));
  const skipped = Number(undo?.skipped) > 0 && ` ${number(undo?.skipped ?? 0)} could not be restored.`;
  return [
    `The import was undone: ${counted(undo?.restored ?? 0, "stock level")} restored.`,
    skipped,
    created > 0 && ` ${remainingText(created)}`,
  ];
}

/** @param {string} importId @returns {Promise<Plan>} */
async function planUndo(importId) {
  const { created, ...preview } = await previewUndo(importId);
  return {
    steps: [{ method: "UndoImport", request: { importId } }],
    words: "Undo import",
    ...preview,
    done: (outcome) => markUndone(importId, outcome, created),
    refused: ({ verdict }) => verdict === "IMPORT_NOT_FOUND" && NOT_FOUND,
  };
}

/** @param {Import} [made] omit it to ask for an id */
export function undoImport(made) {
  openTask({
    title: made ? `Undo ${made.title}` : "Undo an import",
    wide: true,
    fields: [
      !made && field("Import id", "id", { required: true, placeholder: "From the history, or from holdfast import" }),
    ],
    reasons: ["UNDO"],
    reason: "UNDO",
    plan: (data) => planUndo(made?.importId ?? textOf(data, "id").trim()),
  });
}

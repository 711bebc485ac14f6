// Importing stock levels and items from a file: check how it is read, preview the changes, and apply them.
import { href } from "../address.js";
import { read, unlessDenied } from "../calls.js";
import { el } from "../dom.js";
import { field, fieldRow, hint, Slip, timeOf } from "../forms/fields.js";
import { skuDoubt } from "../forms/lookalikes.js";
import { isAccepted } from "../forms/outcomes.js";
import { openTask } from "../forms/task_dialog.js";
import { warehouseField, warehouseOf } from "../forms/warehouse_field.js";
import { itemEntries, levelEntries } from "../imports/entries.js";
import { AS_OF_ADVICE, loadLaterMovements, lostExportDoubt, mergeEdits, OUTDATED } from "../imports/exported.js";
import {
  loadLots,
  lotChanges,
  omittedLots,
  readWithBlockedLots,
  refuseNewRecalls,
  unitsIn,
  UNREAD_LOTS,
} from "../imports/file_lots.js";
import { groupBy } from "../imports/groups.js";
import { expectedOnHand, isSuperseded, loadSince } from "../imports/later_movements.js";
import { unsellableStop } from "../imports/unsellable.js";
import { withoutAdvice } from "../imports/wording.js";
import { hasPreviousRules } from "../ledger_version.js";
import { mayStock } from "../scope.js";
import { counted, number, timeText } from "../words.js";
import { levelsNow } from "./levels.js";
import { retiredEverywhere } from "./retirement.js";
import { sellableWith } from "./stock.js";
import { forgetImport, newImportId, rememberImport, settleImport } from "./undo.js";

/** @typedef {import('../imports/entries.js').Entry} Entry */
/** @typedef {import('../imports/entries.js').Pair} Pair */
/** @typedef {import('../imports/file_form.js').FileForm} FileForm */
/** A change that was not applied. @typedef {{sku: string, warehouse?: number, line?: number, problem: string}} Leftover */

const MAX_LINES_NAMED = 10;

/** @param {{row: {line: number}}[]} some */
function linesText(some) {
  const lines = some.slice(0, MAX_LINES_NAMED).map(({ row }) => row.line);
  return `${lines.join(", ")}${some.length > MAX_LINES_NAMED ? ", …" : ""}`;
}

/** @param {Pair} pair */
const differs = (pair) => pair.row.onHand !== pair.stock?.onHand || lotChanges(pair).length > 0;

/** Why a row is left out, if it is. @param {Pair} pair */
function reasonToSkip(pair) {
  const { row, stock } = pair;
  if (!mayStock(row.sku, row.warehouse)) {
    return "your role does not cover the stock level";
  }
  if (row.version !== undefined && row.version !== Number(stock?.version ?? 0)) {
    return "the stock level has changed since the export or does not exist";
  }
  if (row.lots && unitsIn(row.lots) > (row.onHand ?? 0)) {
    return "the lots add up to more than is on hand";
  }
  const wouldSell = !stock?.retired || hasPreviousRules();
  return row.retired && wouldSell && differs(pair) ? "the file marks the stock level as retired" : undefined;
}

/**
 * Returns what is to be applied, the rows that are skipped in whole or in part, by reason, and the questions to answer
 * first. A feed asks none. It skips those rows, or applies them with a warning.
 * @param {import('../imports/upload.js').Reading} reading @param {Pair[]} all
 */
async function sortOut(reading, all) {
  const merged = [];
  const warned = [];
  const edits = all.map(mergeEdits).map((edit) => ({ ...edit, reason: reasonToSkip(edit.pair) }));
  const stops = await Promise.all(
    edits.map(({ pair, reason }) => (reason ? undefined : unsellableStop(reading, pair))),
  );
  for (const [i, { pair, problems, reason }] of edits.entries()) {
    const stop = stops[i];
    const objection = stop && `the stock level ${withoutAdvice(stop.text)} (see More options)`;
    merged.push({ pair, problems, stop, reason: reason ?? (stop?.isApplied ? undefined : objection) });
    if (objection && stop.isApplied) {
      warned.push({ row: pair.row, problem: objection });
    }
  }
  const listed = merged.flatMap(({ pair, problems, reason }) =>
    (reason ? [reason] : problems).map((problem) => ({ row: pair.row, problem })),
  );
  return {
    pairs: merged.filter(({ reason }) => !reason).map(({ pair }) => pair),
    skipped: groupBy(listed, ({ problem }) => problem),
    warned: groupBy(warned, ({ problem }) => problem),
    stops: merged.flatMap(({ pair: { row }, stop }) =>
      stop && !row.asOf ? [{ ...stop, text: `line ${row.line}: "${row.sku}" ${stop.text}` }] : [],
    ),
  };
}

/** @param {Pair[]} pairs */
function refuseUnstockedPolicies(pairs) {
  const unstocked = pairs.filter(
    ({ row, stock }) => !stock && row.onHand === undefined && Object.values(row.policy).some(Boolean),
  );
  if (unstocked.length > 0) {
    throw new Slip(
      `A SKU that is not stocked in the warehouse needs a quantity beside its policy. Lines: ${linesText(unstocked)}.`,
    );
  }
}

/** @param {Pair[]} pairs */
async function retirementCautions(pairs) {
  const set = pairs.filter((pair) => pair.row.onHand !== undefined && (pair.row.isEdited || differs(pair)));
  const everywhere = await retiredEverywhere(set.filter(({ stock }) => !stock).map(({ row }) => row.sku));
  const retired = set.filter(({ row, stock }) => stock?.retired ?? everywhere.has(row.sku));
  const revived = retired.filter(({ row }) => row.reactivates || (hasPreviousRules() && !row.asOf));
  const kept = retired.filter((pair) => !revived.includes(pair));
  return [
    revived.length > 0 && `${counted(revived.length, "retired stock level")} will be on sale again.`,
    kept.length > 0 &&
      `${counted(kept.length, "stock level stays", "stock levels stay")} retired, and off sale. To sell one, use “Set quantity” on its page. Lines: ${linesText(kept)}.`,
  ];
}

/** @param {Pair[]} pairs */
function levelCautions(pairs) {
  const set = pairs.filter((pair) => pair.row.onHand !== undefined && differs(pair));
  const created = set.filter(({ stock }) => stock === undefined).length;
  const short = set.filter(
    (pair) => sellableWith(pair.stock, expectedOnHand(pair)) < (pair.stock?.reserved ?? 0),
  ).length;
  const belowLots = set.filter((pair) => {
    const { hasLots = false, onHand = 0, unassigned = 0 } = pair.stock ?? {};
    return hasLots && !pair.row.lots && expectedOnHand(pair) < Math.min(onHand, onHand - unassigned);
  });
  const stale = pairs.filter(({ row, stock }) => row.onHand !== undefined && isSuperseded(row, stock));
  const backorderable = set.filter(
    ({ row, stock }) => row.onHand === 0 && (row.policy.backorderLimit ?? stock?.backorderLimit ?? 0) > 0,
  ).length;
  const keeping = pairs.filter((pair) => omittedLots(pair, true).length > 0).length;
  const [time, otherTime] = new Set(pairs.map(({ row }) => row.asOf).filter(Boolean));
  return [
    created > 0 &&
      `${counted(created, "stock level is", "stock levels are")} new. If you did not expect that, check the SKUs and the warehouse.`,
    short > 0 && `${counted(short, "stock level")} will have fewer units than orders have reserved.`,
    belowLots.length > 0 &&
      `${counted(belowLots.length, "stock level")} will have fewer units than the lots add up to, because a total changes no lot. Use “Adjust” with the lot, or count by lot. Lines: ${linesText(belowLots)}.`,
    stale.length > 0 &&
      `${counted(stale.length, "quantity", "quantities")} will be refused, because the stock level was set or counted after that time. Lines: ${linesText(stale)}.`,
    backorderable > 0 &&
      `${counted(backorderable, "stock level is", "stock levels are")} set to 0, but can still be backordered.`,
    keeping > 0 && `${counted(keeping, "stock level")} will also keep the blocked lots that the file omits.`,
    pairs.some(({ row }) => row.hasLotPolicy) && "The policies for lots are not imported.",
    time !== undefined &&
      `Sales and other movements since ${otherTime ? "each row's time" : timeText(time)} are added to the file's quantities.`,
  ];
}

/** The SKUs of these entries that the file does not show to exist. @param {Entry[]} entries @param {Pair[]} pairs */
function newSkus(entries, pairs) {
  const stocked = new Set(pairs.filter(({ stock }) => stock).map(({ row }) => row.sku));
  return entries.map(({ sku }) => sku).filter((sku) => !stocked.has(sku));
}

/** Announces the changes that exceed the setting largest_adjustment. @param {Entry[]} entries */
async function limitCaution(entries) {
  /** @type {import('../messages.d.ts').GetSettingsResponse | undefined} */
  const reply = await unlessDenied(read("GetSettings", {}));
  const setting = (/** @type {string} */ name) =>
    Number(reply?.settings.find((each) => each.name === name)?.value ?? 0);
  const limit = setting("largest_adjustment");
  const large = entries.filter(({ units = 0 }) => limit > 0 && Math.abs(units) > limit).length;
  const outcome = setting("larger_adjustments_wait") ? "need another person's approval" : "be refused";
  return large > 0 && `${counted(large, "change")} of more than ${number(limit)} units will ${outcome}.`;
}

/** @param {Entry[]} entries @param {import('../messages.d.ts').CommandResult[]} results @returns {Leftover[]} */
function leftoversOf(entries, results) {
  /** @type {Record<string, string>} */
  const problems = {
    VERSION_MISMATCH: `The stock level changed after the preview. ${AS_OF_ADVICE}`,
    ALREADY_EXISTS: "The stock level was created after the preview.",
    AWAITS_APPROVAL: "The change is large, and awaits approval.",
  };
  return results.flatMap(({ verdict, message }, i) =>
    verdict === "OK" ? [] : [{ ...entries[i], problem: problems[verdict] ?? `Refused: ${message}.` }],
  );
}

/** @param {string} fileName @param {import('../messages.d.ts').CommandResult[]} results */
function noticeOf(fileName, results) {
  const applied = results.filter(({ verdict }) => verdict === "OK").length;
  const pending = results.filter(({ verdict }) => verdict === "AWAITS_APPROVAL").length;
  const refused = results.length - applied - pending;
  const approvals = el(
    "a",
    { href: href(["approvals"]) },
    `${counted(pending, "change awaits", "changes await")} approval`,
  );
  return [
    `Imported ${counted(applied, "change")} from ${fileName}.`,
    ...(pending > 0 ? [" ", approvals, "."] : []),
    refused > 0 && ` ${counted(refused, "change was", "changes were")} not applied.`,
  ];
}

/** An export has both quantities, and a user may edit the wrong one. @param {import('../imports/upload.js').Reading} reading */
function unreadAvailable({ headings, columns = [] }) {
  const available = headings.find((heading) => heading.trim().toLowerCase() === "available");
  const onHand = columns.find(({ name }) => name === "on_hand")?.heading;
  return (
    available !== undefined &&
    onHand !== undefined &&
    !columns.some(({ heading }) => heading === available) &&
    `The column “${available}” is not read. To change a quantity, edit “${onHand}”.`
  );
}

/** Pairs each row with its current stock level. @param {import('../imports/upload.js').Reading} reading @param {FormData} data @returns {Promise<Pair[]>} */
async function pairsOf({ levels = [], hasWarehouses }, data) {
  const chosen = hasWarehouses || levels.length === 0 ? undefined : await warehouseOf(data, "warehouse");
  const rows = levels.map((row) =>
    chosen === undefined || chosen === row.warehouse
      ? row
      : {
          ...row,
          warehouse: chosen,
          exported: row.exported && { fault: /** @type {const} */ ("copied"), ...row.exported },
        },
  );
  rows.sort((a, b) => a.line - b.line);
  const own = rows.filter(({ sku, warehouse }) => mayStock(sku, warehouse));
  const stocks = new Map((await levelsNow(own)).map((stock, i) => [own[i], stock]));
  return rows.map((row) => ({ row, stock: stocks.get(row) }));
}

/**
 * @param {FileForm} form @param {FormData} data
 * @param {(leftovers: Leftover[]) => void} onDone
 * @returns {Promise<import('../forms/task_dialog.js').Plan>}
 */
async function planImport(form, data, onDone) {
  form.fixed = { "as-of": timeOf(data, "asOf") ?? "" };
  const reading = await readWithBlockedLots(form);
  const { levels = [], items = [], net } = reading;
  const isFeed = levels.some(({ asOf }) => asOf);
  const all = await pairsOf(reading, data);
  await loadLots(all);
  await loadLaterMovements(all);
  const { pairs, skipped, warned, stops } = await sortOut(reading, all);
  form.ask(reading, stops);
  refuseUnstockedPolicies(pairs);
  await refuseNewRecalls(reading, pairs);
  await loadSince(pairs);

  const importId = newImportId();
  const ofLevels = levelEntries(pairs, { ...net, importId }, isFeed);
  const ofItems = await itemEntries(items);
  const entries = [...ofLevels.entries, ...ofItems.entries];
  const omissions = [
    ...[...skipped].map(
      ([reason, some]) =>
        `${counted(some.length, "row is", "rows are")} skipped, because ${reason}. Lines: ${linesText(some)}.`,
    ),
    skipped.has(OUTDATED) && AS_OF_ADVICE,
    ofLevels.omission,
    ofItems.omission,
    reading.hasUnreadLots === true && UNREAD_LOTS,
  ].filter(Boolean);
  if (entries.length === 0) {
    const reasons = [...omissions, unreadAvailable(reading)].filter(Boolean);
    const isExport = levels.some(({ exported }) => exported);
    const usual = isExport ? "The file has no edits to apply." : "The ledger already matches this file.";
    throw new Slip(`There is nothing to import. ${reasons.join(" ") || usual}`);
  }
  return {
    steps: entries,
    independent: true,
    words: `Apply ${counted(entries.length, "change")}`,
    changes: entries.flatMap(({ changes }) => changes),
    doubts: [await skuDoubt(newSkus(entries, all)), lostExportDoubt(reading, pairs)],
    cautions: [
      await limitCaution(entries),
      ...levelCautions(pairs),
      ...(await retirementCautions(pairs)),
      Object.keys(net ?? {}).length > 0 && "The units that the feed leaves out are added to these quantities.",
      ...[...warned].map(
        ([problem, some]) =>
          `${counted(some.length, "row is", "rows are")} applied, although ${problem}. Skipping could leave more units on sale. Lines: ${linesText(some)}.`,
      ),
      ...omissions,
      unreadAvailable(reading),
      ofItems.entries.length > 0 && "Undo does not restore names and barcodes.",
    ],
    onSend: () => rememberImport(importId, form.file.name, entries.length, ofLevels.entries.length === 0),
    onUnchanged: () => forgetImport(importId),
    done({ results = [] }) {
      const accepted = entries.filter((_, i) => isAccepted(results[i]));
      settleImport(importId, accepted.length, !accepted.some(({ request }) => request.importId));
      onDone([
        ...leftoversOf(entries, results),
        ...[...skipped].flatMap(([reason, some]) =>
          some.map(({ row }) => ({
            ...row,
            problem: `Skipped: ${reason}.${reason === OUTDATED ? ` ${AS_OF_ADVICE}` : ""}`,
          })),
        ),
      ]);
      return noticeOf(form.file.name, results);
    },
  };
}

/** @param {FileForm} form has read its file @param {(leftovers: Leftover[]) => void} onDone */
export function importFile(form, onDone) {
  const warehouse = warehouseField("Warehouse for all rows", "warehouse");
  const asOf = field(
    "Quantities as of",
    "asOf",
    { type: "datetime-local", step: 1 },
    hint("Optional. Keeps the sales since that time."),
  );
  form.follow(({ levels, hasWarehouses, items }) => {
    warehouse.hidden = levels === undefined || hasWarehouses === true;
    asOf.hidden = levels === undefined && items !== undefined;
  });
  openTask({
    title: `Import ${form.file.name}`,
    wide: true,
    fields: [form.node, fieldRow(warehouse, asOf)],
    reasons: ["IMPORT"],
    reason: "IMPORT",
    plan: (data) => planImport(form, data, onDone),
  });
}

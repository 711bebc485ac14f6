// Importing a sheet: choose its columns, preview the changes, and apply them.
import { el, fill } from "../dom.js";
import { field, hint, selectField, Slip, textOf, timeOf } from "../forms/fields.js";
import { openTask } from "../forms/task_dialog.js";
import { warehouseField, warehouseOf } from "../forms/warehouse_field.js";
import { hasItems, itemLabel, readItems } from "../items.js";
import { counted, number, timeText } from "../words.js";
import { levelsNow, shift, subject } from "./levels.js";
import { policyDifference } from "./policies.js";
import { guessMapping, readWanted, refuseIfAny, sheetFields } from "./sheet_rows.js";
import { sellableWith } from "./stock.js";
import { newImportId, rememberImport } from "./undo.js";

/** @typedef {import('../forms/sheet.js').Sheet} Sheet */
/** @typedef {import('../forms/task_dialog.js').Change} Change */
/** @typedef {import('../messages.d.ts').Stock} Stock */
/** @typedef {import('./sheet_rows.js').Wanted} Wanted */
/** A command of the import, with its preview. @typedef {import('../calls.js').Step & {sku: string, warehouse?: number, line?: number, changes: Change[]}} Entry */
/** A change that was not applied. @typedef {{sku: string, warehouse?: number, line?: number, problem: string}} Leftover */

const SAMPLES = 3;

/** @param {Wanted} row @param {Stock | undefined} stock @param {string | undefined} importId @param {string | undefined} asOf @returns {Entry[]} */
function levelEntries(row, stock, importId, asOf) {
  const { sku, warehouse, line, onHand } = row;
  const entries = [];
  if (onHand !== undefined && (onHand !== stock?.onHand || asOf)) {
    // Without a time, the quantity replaces the previewed one and no other, so a sale since then is not overwritten.
    const guard = asOf
      ? { asOf }
      : { expectedVersion: stock?.version ?? 0, force: sellableWith(stock, onHand) < (stock?.reserved ?? 0) };
    const label = subject(row, "On hand");
    /** @type {Change} */
    const change =
      stock && !asOf
        ? shift(label, stock.onHand, onHand - stock.onHand)
        : [label, stock ? number(stock.onHand) : "new", number(onHand)];
    entries.push({ method: "SetStock", request: { sku, warehouse, onHand, importId, ...guard }, changes: [change] });
  }
  const { fields, changes } = policyDifference(row, stock, row.policy);
  if (changes.length > 0) {
    entries.push({ method: "SetPolicy", request: { sku, warehouse, importId, ...fields }, changes });
  }
  return entries.map((entry) => ({ ...entry, sku, warehouse, line }));
}

/** @param {Map<string, Wanted['item']>} items @returns {Promise<Entry[]>} */
async function itemEntries(items) {
  const described = [...items].filter(([, { name, barcode }]) => name || barcode);
  const current = await readItems(described.map(([sku]) => sku));
  return described.flatMap(([sku, item]) => {
    const parts = /** @type {const} */ (["name", "barcode"]).filter(
      (part) => item[part] && item[part] !== current.get(sku)?.[part],
    );
    /** @type {Change[]} */
    const changes = parts.map((part) => [
      [itemLabel(sku), el("small", {}, part === "name" ? "Name" : "Barcode")],
      current.get(sku)?.[part],
      item[part],
    ]);
    const request = { sku, ...Object.fromEntries(parts.map((part) => [part, item[part]])) };
    return parts.length > 0 ? [{ method: "PutItem", request, sku, changes }] : [];
  });
}

/** @param {{row: Wanted, stock: Stock | undefined}[]} pairs @param {string | undefined} asOf */
function levelCautions(pairs, asOf) {
  const set = pairs.filter(({ row, stock }) => row.onHand !== undefined && row.onHand !== stock?.onHand);
  const created = set.filter(({ stock }) => stock === undefined).length;
  const short = set.filter(({ row, stock }) => sellableWith(stock, row.onHand ?? 0) < (stock?.reserved ?? 0)).length;
  const backorderable = set.filter(
    ({ row, stock }) => row.onHand === 0 && (row.policy.backorderLimit ?? stock?.backorderLimit ?? 0) > 0,
  ).length;
  const revived = asOf ? 0 : set.filter(({ stock }) => stock?.retired).length;
  return [
    created > 0 &&
      `${counted(created, "stock level is", "stock levels are")} new. If you did not expect that, check the SKUs and the warehouse.`,
    short > 0 && `${counted(short, "stock level")} will have fewer units than orders have reserved.`,
    backorderable > 0 &&
      `${counted(backorderable, "stock level is", "stock levels are")} set to 0, but can still be backordered.`,
    revived > 0 && `${counted(revived, "retired stock level")} will be on sale again.`,
    asOf !== undefined && `Sales and other movements since ${timeText(asOf)} are added to these quantities.`,
  ];
}

/** @param {Entry[]} entries @param {import('../messages.d.ts').CommandResult[]} results @returns {Leftover[]} */
function leftoversOf(entries, results) {
  /** @type {Record<string, string>} */
  const problems = {
    VERSION_MISMATCH: "The quantity changed after the preview. Import the file again if it is still right.",
    ALREADY_EXISTS: "The stock level was created after the preview.",
    AWAITS_APPROVAL: "The change is large, and awaits approval.",
  };
  return results.flatMap(({ verdict, message }, i) =>
    verdict === "OK" ? [] : [{ ...entries[i], problem: problems[verdict] ?? `Refused: ${message}.` }],
  );
}

/**
 * @param {string} fileName @param {Sheet} sheet @param {FormData} data
 * @param {(leftovers: Leftover[]) => void} onDone
 * @returns {Promise<import('../forms/task_dialog.js').Plan>}
 */
async function planImport(fileName, sheet, data, onDone) {
  const columns = sheetFields.map(({ name }) => [name, textOf(data, `column-${name}`)]);
  const mapping = Object.fromEntries(
    columns.map(([name, column]) => [name, column === "" ? undefined : Number(column)]),
  );
  const asOf = timeOf(data, "asOf");
  const { levels, items } = await readWanted(sheet, mapping, await warehouseOf(data, "warehouse"));
  if (!hasItems() && (asOf || mapping.name !== undefined || mapping.barcode !== undefined)) {
    throw new Slip(
      "Names, barcodes and “Quantities as of” need ledger version 4. Leave them out, or run: holdfast cluster upgrade",
    );
  }
  const stocks = await levelsNow(levels);
  const all = levels.map((row, i) => ({ row, stock: stocks[i] }));
  const outdated = new Set(
    all.filter(({ row, stock }) => !asOf && row.version !== undefined && row.version !== Number(stock?.version ?? 0)),
  );
  const pairs = all.filter((pair) => !outdated.has(pair));
  const unstocked = pairs.filter(
    ({ row, stock }) => !stock && row.onHand === undefined && Object.values(row.policy).some(Boolean),
  );
  refuseIfAny(
    unstocked.map(
      ({ row }) => `Row ${row.line}: This SKU is not stocked in this warehouse, so its policy needs a quantity.`,
    ),
  );

  const importId = hasItems() ? newImportId() : undefined;
  const undoable = pairs.flatMap(({ row, stock }) => levelEntries(row, stock, importId, asOf));
  const entries = [...undoable, ...(await itemEntries(items))];
  const skipped =
    outdated.size > 0 &&
    `${counted(outdated.size, "row is", "rows are")} skipped, because the stock level has changed since the export or does not exist.`;
  if (entries.length === 0) {
    throw new Slip(`There is nothing to import. ${skipped || "The ledger already matches this file."}`);
  }
  return {
    steps: entries,
    independent: true,
    words: `Apply ${counted(entries.length, "change")}`,
    changes: entries.flatMap(({ changes }) => changes),
    cautions: [
      ...levelCautions(pairs, asOf),
      skipped,
      importId === undefined && "This import cannot be undone, because that needs ledger version 4.",
      entries.length > undoable.length && "Undo does not restore names and barcodes.",
    ],
    onSend: () => importId && undoable.length > 0 && rememberImport(importId, fileName, undoable.length),
    done({ results = [] }) {
      const leftovers = leftoversOf(entries, results);
      onDone([
        ...leftovers,
        ...[...outdated].map(({ row }) => ({ ...row, problem: "Skipped: its version is out of date." })),
      ]);
      const applied = `Imported ${counted(entries.length - leftovers.length, "change")} from ${fileName}.`;
      return [
        applied,
        leftovers.length > 0 && ` ${counted(leftovers.length, "change was", "changes were")} not applied.`,
      ];
    },
  };
}

/** A choice of column for each field, with the first values of the chosen one. @param {Sheet} sheet */
function mappingFields(sheet) {
  const guessed = guessMapping(sheet);
  /** @type {[string | number, string][]} */
  const choices = [
    ["", "Not imported"],
    ...sheet.heads.map((head, i) => /** @type {[number, string]} */ ([i, head || `Column ${i + 1}`])),
  ];
  return sheetFields.map(({ name, label }) => {
    const sample = el("small", { class: "sample" });
    /** @param {number | undefined} column */
    const showSample = (column) =>
      fill(
        sample,
        column !== undefined &&
          sheet.rows
            .slice(0, SAMPLES)
            .map(({ cells }) => cells[column] || "–")
            .join(", "),
      );
    const select = selectField(label, `column-${name}`, choices, guessed[name]);
    showSample(guessed[name]);
    return el(
      "div",
      { oninput: ({ target }) => showSample(target.value === "" ? undefined : Number(target.value)) },
      select,
      sample,
    );
  });
}

/** @param {string} fileName @param {Sheet} sheet @param {(leftovers: Leftover[]) => void} onDone */
export function importSheet(fileName, sheet, onDone) {
  openTask({
    title: `Import ${fileName}`,
    wide: true,
    fields: [
      el(
        "p",
        {},
        `The file has ${counted(sheet.rows.length, "row")}. Choose the column for each field. Blank cells change nothing.`,
      ),
      el("div", { class: "fields mapping" }, mappingFields(sheet)),
      el(
        "div",
        { class: "fields" },
        warehouseField("Warehouse for rows without one", "warehouse"),
        field(
          "Quantities as of",
          "asOf",
          { type: "datetime-local", step: 1 },
          hint("Optional. Keeps the sales since that time."),
        ),
      ),
    ],
    reasons: ["IMPORT"],
    reason: "IMPORT",
    plan: (data) => planImport(fileName, sheet, data, onDone),
  });
}

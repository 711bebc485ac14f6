// The quarantine that keeps the unverified stock levels of a recalled SKU off sale until they are counted by lot.
import { stockHref } from "../address.js";
import { el } from "../dom.js";
import { Slip } from "../forms/fields.js";
import { openTask } from "../forms/task_dialog.js";
import { action } from "../page.js";
import { mayStock } from "../scope.js";
import { readSums } from "../stock_sums.js";
import { currentStore } from "../store.js";
import { levelNow, shift, subject } from "../tasks/levels.js";
import { warehouseName } from "../warehouse_names.js";
import { counted, nameText } from "../words.js";
import { QUARANTINE_REASON, readQuarantine } from "./marks.js";
import { CANNOT_TELL, countButton, readUnverified, reasonText, unlessFailed } from "./unverified.js";

/** @typedef {{sku: string, warehouse: number}} Key */

/** @param {Key} key @param {boolean} lifts */
function changeMarks(key, lifts) {
  const { sku, warehouse } = key;
  const [fromCondition, condition] = lifts ? ["INSPECTION", "SELLABLE"] : ["SELLABLE", "INSPECTION"];
  openTask({
    title: `${lifts ? "End the quarantine of" : "Quarantine"} ${nameText(sku)} in ${warehouseName(warehouse)}`,
    fields: [],
    reasons: [QUARANTINE_REASON],
    reason: QUARANTINE_REASON,
    async plan(data) {
      if (data.get("reason") !== QUARANTINE_REASON) {
        throw new Slip(`Keep the reason ${QUARANTINE_REASON}, by which quarantined units are recognized.`);
      }
      const stock = await levelNow(key);
      const [unverified] = await readUnverified(key);
      const quarantine = lifts && stock ? await readQuarantine(stock) : undefined;
      const quantity = lifts ? quarantine?.units : unverified?.sellable;
      if (!quantity) {
        throw new Slip(quarantine?.caveat ?? "No units are left to change.");
      }
      return {
        // `force` lets the marks take held units, and name no lot.
        steps: [{ method: "MarkStock", request: { sku, warehouse, quantity, fromCondition, condition, force: true } }],
        basis: String(quantity),
        words: `${lifts ? "Release" : "Quarantine"} ${counted(quantity, "unit")}`,
        changes: [shift(subject(key, "In inspection"), stock?.inspection ?? 0, lifts ? -quantity : quantity)],
        cautions: [
          quarantine?.caveat ?? false,
          !lifts && "Orders cannot ship these units. Count this SKU by lot next.",
          lifts && "Units of blocked lots stay off sale.",
          lifts && Boolean(unverified) && "This stock level is still unverified, so recalled units may go on sale.",
        ],
        done: () => [`${nameText(sku)}: ${counted(quantity, "unit")} ${lifts ? "released" : "quarantined"}.`],
      };
    },
  });
}

/** @param {Key} key @param {string} text @param {(HTMLElement | false)[]} buttons */
const notice = ({ sku, warehouse }, text, ...buttons) =>
  el(
    "p",
    { class: "caution" },
    `${warehouseName(warehouse)}: ${text}`,
    mayStock(sku, warehouse) && buttons.flatMap((button) => (button ? [" ", button] : [])),
  );

/** A recall concerns all warehouses, but the user acts in one. @template {Key} Level @param {Level[]} levels */
function storeFirst(levels) {
  const store = currentStore();
  return levels.toSorted((a, b) => Number(b.warehouse === store) - Number(a.warehouse === store));
}

/** What to do about a lot in each stock level of its SKU. @param {import('../messages.d.ts').Lot} lot @param {AbortSignal} signal */
export async function quarantineNotices({ sku, recalled }, signal) {
  const [unverified, [{ places }]] = await Promise.all([
    unlessFailed(readUnverified({ sku }, signal)),
    readSums([sku], signal),
  ]);
  if (!unverified) {
    return [el("p", { class: "caution" }, `${CANNOT_TELL} In a recall, count all of them by lot.`)];
  }
  const notices = storeFirst(unverified)
    .filter(({ sellable }) => recalled && sellable > 0)
    .map((level) =>
      notice(
        level,
        `the ${counted(level.sellable, "sellable unit")} may include this lot, because ${reasonText(level)}.`,
        action("Quarantine", "", () => changeMarks(level, false)),
      ),
    );
  const levels = storeFirst(places.flatMap((place) => place.stock ?? []));
  const quarantines = await Promise.all(levels.map((stock) => readQuarantine(stock, signal)));
  for (const [i, stock] of levels.entries()) {
    const { units, caveat } = quarantines[i];
    const needsCount = unverified.some(({ warehouse }) => warehouse === stock.warehouse);
    if (units > 0) {
      notices.push(
        notice(
          stock,
          `${caveat ? "at least " : ""}${counted(units, "unit is", "units are")} in quarantine${needsCount ? " until you have counted by lot" : ""}.`,
          needsCount && countButton(stock),
          action("End quarantine", "", () => changeMarks(stock, true)),
        ),
      );
    }
    if (caveat) {
      const link = el("a", { href: stockHref(sku, stock.warehouse) }, "Open the stock level to change their condition");
      notices.push(notice(stock, caveat, link));
    }
  }
  return notices;
}

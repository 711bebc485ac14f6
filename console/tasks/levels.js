// What the tasks' previews share: the current stock levels, and rows that show a quantity before and after.
import { stockHref } from "../address.js";
import { readNow } from "../calls.js";
import { el } from "../dom.js";
import { itemLabel, loadItems } from "../items.js";
import { chunks } from "../paging.js";
import { mayRead } from "../scope.js";
import { inWarehouse } from "../warehouse_names.js";
import { change, name, number } from "../words.js";

/** @typedef {import('../dom.js').Child} Child */
/** @typedef {import('../forms/task_dialog.js').Change} Change */
/** @typedef {import('../messages.d.ts').Stock} Stock */
/** @typedef {{sku: string, warehouse: number}} Key */

/** @param {Key} key */
export const keyText = ({ sku, warehouse }) => `${warehouse} ${sku}`;

/** Reads stock levels linearizably, with their names. Undefined: not stocked. @param {Key[]} keys */
export async function levelsNow(keys) {
  /** @type {(Stock | undefined)[]} */
  const levels = [];
  for (const some of chunks(keys)) {
    /** @type {import('../messages.d.ts').BatchGetStockResponse} */
    const { stocks } = await readNow("BatchGetStock", { keys: some.map(({ sku, warehouse }) => ({ sku, warehouse })) });
    levels.push(...stocks.map(({ stock }) => stock));
  }
  await loadItems(keys.map(({ sku }) => sku));
  return levels;
}

/** @param {Key} key */
export async function levelNow(key) {
  return (await levelsNow([key]))[0];
}

/** The subject of a preview row. @param {Key} key @param {string} what such as "On hand" */
export function subject(key, what) {
  return [itemLabel(key.sku), el("small", {}, `${what}${inWarehouse(key.warehouse)}`)];
}

/** @param {Child | Child[]} label @param {number} before @param {number} by @returns {Change} */
export function shift(label, before, by) {
  return [label, number(before), by === 0 ? number(before) : `${number(before + by)} (${change(by)})`];
}

/** The quantity, which is negative in a shortfall. @param {Stock | undefined} stock */
const signedQuantity = (stock) => (stock?.onHand ?? 0) - (stock?.shortfall ?? 0);

/** Arrivals repay a shortfall first. @param {Stock | undefined} stock @param {number} by */
export const onHandAfter = (stock, by) => Math.max(0, signedQuantity(stock) + by);

/**
 * The rows for a movement: the quantity on hand, and the shortfall if that changes.
 * @param {(what: string) => Child | Child[]} label @param {Stock | undefined} stock @param {number} by
 * @returns {Change[]}
 */
export function movementRows(label, stock, by) {
  const onHand = stock?.onHand ?? 0;
  const moved = onHandAfter(stock, by) - onHand;
  const shortfall = moved === by ? [] : [shift(label("Shortfall"), stock?.shortfall ?? 0, moved - by)];
  return [shift(label("On hand"), onHand, moved), ...shortfall];
}

/** Such as "11 on hand, of which 4 damaged and 2 reserved". @param {Stock} stock @param {number} held the units that other orders have */
export function onHandText(stock, held) {
  const parts = {
    damaged: stock.damaged,
    "in inspection": stock.inspection,
    "in blocked or expired lots": stock.blocked,
    reserved: held,
  };
  const named = Object.entries(parts).flatMap(([what, units]) => (units > 0 ? `${number(units)} ${what}` : []));
  return `${number(stock.onHand)} on hand${named.length > 0 ? `, of which ${named.join(" and ")}` : ""}`;
}

/** @param {{quantity: number}[]} lines */
export function unitsOf(lines) {
  return lines.reduce((sum, { quantity }) => sum + quantity, 0);
}

/** Adds up the lines of each stock level. @param {(Key & {quantity: number})[]} lines */
export function byLevel(lines) {
  /** @type {Map<string, Key & {quantity: number}>} */
  const sums = new Map();
  for (const { sku, warehouse, quantity } of lines) {
    const key = keyText({ sku, warehouse });
    sums.set(key, { sku, warehouse, quantity: quantity + (sums.get(key)?.quantity ?? 0) });
  }
  return [...sums.values()];
}

/**
 * Rows for one quantity of some stock levels. A user may ship to a warehouse that they cannot read, and then sees only
 * the change.
 * @param {(Key & {quantity: number})[]} lines
 * @param {'onHand' | 'incoming' | 'damaged' | 'inspection'} part
 * @param {1 | -1} sign
 */
export async function shifts(lines, part, sign) {
  const labels = { onHand: "On hand", incoming: "Incoming", damaged: "Damaged", inspection: "In inspection" };
  const sums = byLevel(lines);
  const levels = sums.every(({ sku, warehouse }) => mayRead(sku, warehouse)) ? await levelsNow(sums) : undefined;
  return sums.flatMap((line, i) => {
    const [label, by] = [subject(line, labels[part]), sign * line.quantity];
    if (levels && part === "onHand") {
      return movementRows((what) => subject(line, what), levels[i], by);
    }
    return [levels ? shift(label, levels[i]?.[part] ?? 0, by) : /** @type {Change} */ ([label, "", change(by)])];
  });
}

/** The notification for a command on one stock level. @param {import('../calls.js').Outcome} outcome @returns {Child[]} */
export function levelNotice({ stock }) {
  if (stock === undefined) {
    return ["Done."];
  }
  return [
    el("a", { href: stockHref(stock.sku, stock.warehouse) }, name(stock.sku)),
    `${inWarehouse(stock.warehouse)}: ${number(stock.onHand)} on hand now, ${number(stock.available)} available.`,
    stock.retired && " It is retired.",
    stock.shortfall > 0 && ` The shortfall is ${number(stock.shortfall)}.`,
  ];
}

/** An id that people can read out, such as "count-20260131-7f3a". @param {string} prefix */
export function suggestId(prefix) {
  const now = new Date();
  const day = now.getFullYear() * 10000 + (now.getMonth() + 1) * 100 + now.getDate();
  return `${prefix}-${day}-${crypto.getRandomValues(new Uint16Array(1))[0].toString(16).padStart(4, "0")}`;
}

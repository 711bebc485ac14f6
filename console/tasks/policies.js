// Tasks on policies: of one stock level, or of many at once.
import { hint, optionalQuantityOf, quantityField, quantityOf, Slip } from "../forms/fields.js";
import { el } from "../dom.js";
import { planEdits } from "../forms/edits.js";
import { openTask } from "../forms/task_dialog.js";
import { LOT_POLICY_PARTS, lotPolicyDifference, lotPolicyFields, lotPolicyOf } from "../lots/policies.js";
import { counted, number } from "../words.js";
import { levelNotice, levelNow, levelsNow, subject } from "./levels.js";
import { titleOf } from "./stock.js";

/** @typedef {import('../forms/task_dialog.js').Plan} Plan */
/** @typedef {import('../messages.d.ts').Stock} Stock */
/** @typedef {import('./levels.js').Key} Key */
/** @typedef {'lowStockThreshold' | 'safetyStock' | 'backorderLimit'} Part */
/** The values to set. Omitted ones stay. @typedef {Partial<Record<Part, number>> & import('../lots/policies.js').LotPolicy} Policy */

/** @type {{part: Part, label: string, about: string}[]} */
export const policyParts = [
  {
    part: "lowStockThreshold",
    label: "Low-stock threshold",
    about: "Stock is low at or below this available quantity. With 0, it is low only when sold out.",
  },
  { part: "safetyStock", label: "Safety stock", about: "Units withheld from sale." },
  {
    part: "backorderLimit",
    label: "Backorder limit",
    about: "Maximum units that can be ordered beyond the available stock.",
  },
];

/** The values of a policy that differ from a stock level's, as request fields and preview rows. @param {Key} key @param {Stock | undefined} stock @param {Policy} policy */
export function policyDifference(key, stock, policy) {
  const parts = policyParts.filter(({ part }) => policy[part] !== undefined && policy[part] !== (stock?.[part] ?? 0));
  /** @type {import('../forms/task_dialog.js').Change[]} */
  const changes = parts.map(({ part, label }) => [
    subject(key, label),
    number(stock?.[part] ?? 0),
    number(policy[part] ?? 0),
  ]);
  const forLots = lotPolicyDifference(key, stock, policy);
  /** @type {Policy} */
  const fields = { ...Object.fromEntries(parts.map(({ part }) => [part, policy[part]])), ...forLots.fields };
  return { fields, changes: [...changes, ...forLots.changes] };
}

/**
 * Sets all of these policies or none.
 * @param {(Key & {policy: Policy})[]} wanted
 * @param {string} [importId] makes it possible to undo them
 * @returns {Promise<Plan>}
 */
export async function planPolicies(wanted, importId) {
  const levels = await levelsNow(wanted);
  const changed = wanted
    .map(({ sku, warehouse, policy }, i) => ({
      sku,
      warehouse,
      stock: levels[i],
      ...policyDifference(wanted[i], levels[i], policy),
    }))
    .filter(({ changes }) => changes.length > 0);
  if (changed.length === 0) {
    throw new Slip("There are no changes to save.");
  }
  const withheld = changed.filter(
    ({ stock, fields }) =>
      stock && stock.available > 0 && (fields.safetyStock ?? 0) - stock.safetyStock >= stock.available,
  );
  return {
    steps: changed.map(({ sku, warehouse, fields }) => ({
      method: "SetPolicy",
      request: { sku, warehouse, importId, ...fields },
    })),
    words: changed.length === 1 ? "Save policy" : `Save ${number(changed.length)} policies`,
    changes: changed.flatMap(({ changes }) => changes),
    cautions: [
      changed.some(({ fields }) => fields.lotsRequired) &&
        "Shipments and other movements that name no lot will be refused, including those of your shop and tills.",
      withheld.length > 0 &&
        `The new safety stock leaves nothing for sale in ${counted(withheld.length, "stock level")}.`,
    ],
    done: (outcome) =>
      changed.length === 1 ? levelNotice(outcome) : [`${number(changed.length)} policies were saved.`],
  };
}

const REASONS = ["SEASON", "SUPPLIER", "ADJUST"];
const PARTS = { ...Object.fromEntries(policyParts.map(({ part, label }) => [part, { label }])), ...LOT_POLICY_PARTS };

/** @param {Stock} stock */
export function editPolicy(stock) {
  openTask({
    ...titleOf(stock, "Edit policy for"),
    fields: [
      ...policyParts.map(({ part, label, about }) => quantityField(label, part, { value: stock[part] }, hint(about))),
      lotPolicyFields(stock),
    ],
    reasons: REASONS,
    async plan(data) {
      const key = { sku: stock.sku, warehouse: stock.warehouse };
      const quantities = policyParts.map(({ part, label }) => [part, quantityOf(data, part, label)]);
      const wanted = { ...Object.fromEntries(quantities), ...lotPolicyOf(data) };
      const { fields, basis, doubts } = planEdits(PARTS, { ...stock }, { ...(await levelNow(key)) }, wanted);
      return { ...(await planPolicies([{ ...key, policy: fields }])), basis, doubts };
    },
  });
}

/** @param {string} scope says which stock levels are meant @param {() => Promise<Key[]>} readKeys */
export function editPolicies(scope, readKeys) {
  const attributes = { required: false, placeholder: "Unchanged" };
  openTask({
    title: "Edit policies",
    fields: [
      el("p", {}, scope),
      ...policyParts.map(({ part, label, about }) => quantityField(label, part, attributes, hint(about))),
      lotPolicyFields(),
    ],
    reasons: REASONS,
    async plan(data) {
      const quantities = policyParts.map(({ part, label }) => [part, optionalQuantityOf(data, part, label)]);
      const policy = { ...Object.fromEntries(quantities), ...lotPolicyOf(data) };
      return planPolicies((await readKeys()).map(({ sku, warehouse }) => ({ sku, warehouse, policy })));
    },
  });
}

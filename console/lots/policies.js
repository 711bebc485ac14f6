// The three policies for lots, as a part of the forms that edit policies.
import { el } from "../dom.js";
import { field, fieldRow, hint, optionalQuantityOf, selectField, Slip, textOf } from "../forms/fields.js";
import { subject } from "../tasks/levels.js";
import { counted, span } from "../words.js";
import { DAY_MS } from "./records.js";

/** @typedef {import('../forms/task_dialog.js').Change} Change */
/** @typedef {import('../messages.d.ts').Stock} Stock */
/** The values to set. Omitted ones stay. @typedef {{minShelfLife?: string, shippingWindow?: string, lotsRequired?: boolean}} LotPolicy */

const MAX_DAYS = 3660;

/** @type {{part: 'minShelfLife' | 'shippingWindow', label: string, about: string}[]} */
const PERIODS = [
  { part: "minShelfLife", label: "Minimum shelf life", about: "Shipping stops this long before a lot expires." },
  { part: "shippingWindow", label: "Shipping window", about: "New orders stop this long before shipping does." },
];

/** @param {string | undefined} duration as in JSON: "86400s" */
const daysOf = (duration) => (parseFloat(duration ?? "0") * 1000) / DAY_MS;

/** Empty for 0. @param {string | undefined} duration */
export function durationText(duration) {
  const days = daysOf(duration);
  return days === 0 ? "" : Number.isInteger(days) ? counted(days, "day") : span(days * DAY_MS);
}

/** A blank field changes nothing, which also keeps a period that is not whole days. @param {Stock} [stock] omit it for many stock levels */
export function lotPolicyFields(stock) {
  const periods = PERIODS.map(({ part, label, about }) => {
    const value = stock && Number.isInteger(daysOf(stock[part])) && daysOf(stock[part]);
    return field(`${label} in days`, part, { inputmode: "numeric", placeholder: "Unchanged", value }, hint(about));
  });
  /** @type {[string, string][]} */
  const choices = [
    ["", "Unchanged"],
    ["no", "No: assume the earliest expiry"],
    ["yes", "Yes: every movement names its lot"],
  ];
  const required = selectField(
    "Lots required",
    "lotsRequired",
    choices.slice(stock ? 1 : 0),
    stock?.lotsRequired ? "yes" : "",
  );
  const fields = el("div", { class: "stack" }, fieldRow(...periods), required);
  return el("details", { open: stock?.hasLots }, el("summary", {}, "Lots and expiry dates"), fields);
}

/** @type {Record<string, import('../forms/edits.js').Part>} */
export const LOT_POLICY_PARTS = {
  ...Object.fromEntries(PERIODS.map(({ part, label }) => [part, { label, text: durationText }])),
  lotsRequired: { label: "Lots required" },
};

/** Leaves out the blank fields. @param {FormData} data */
export function lotPolicyOf(data) {
  /** @type {LotPolicy} */
  const policy = {};
  for (const { part, label } of PERIODS) {
    const days = optionalQuantityOf(data, part, label);
    if (days !== undefined && days > MAX_DAYS) {
      throw new Slip(`${label} must be at most ${counted(MAX_DAYS, "day")}.`);
    }
    if (days !== undefined) {
      policy[part] = `${(days * DAY_MS) / 1000}s`;
    }
  }
  const required = textOf(data, "lotsRequired");
  if (required !== "") {
    policy.lotsRequired = required === "yes";
  }
  return policy;
}

/** The values that differ from a stock level's, as request fields and preview rows. @param {import('../tasks/levels.js').Key} key @param {Stock | undefined} stock @param {LotPolicy} policy */
export function lotPolicyDifference(key, stock, policy) {
  /** @type {LotPolicy} */
  const fields = {};
  /** @type {Change[]} */
  const changes = [];
  for (const { part, label } of PERIODS) {
    if (policy[part] !== undefined && daysOf(policy[part]) !== daysOf(stock?.[part])) {
      fields[part] = policy[part];
      changes.push([subject(key, label), durationText(stock?.[part]) || "none", durationText(policy[part]) || "none"]);
    }
  }
  const { lotsRequired } = policy;
  if (lotsRequired !== undefined && lotsRequired !== Boolean(stock?.lotsRequired)) {
    fields.lotsRequired = lotsRequired;
    changes.push([subject(key, "Lots required"), lotsRequired ? "no" : "yes", lotsRequired ? "yes" : "no"]);
  }
  return { fields, changes };
}

// Form fields, and the parsing of their values.
import { el } from "../dom.js";

/** @typedef {import('../dom.js').Attributes} Attributes */
/** @typedef {import('../dom.js').Child} Child */

/** Invalid input. The message is shown to the user. */
export class Slip extends Error {}

/** An answer to a Question. Afterwards the task is planned again, unless the answer `leaves` it. @typedef {{label: string, choose: () => void, leaves?: boolean}} Answer */

/** The task cannot go on until the user has made a decision. */
export class Question extends Slip {
  /** @param {string} message @param {Answer[]} answers */
  constructor(message, answers) {
    super(message);
    this.answers = answers;
  }
}

/** @param {string} label @param {string} name @param {Attributes} [attributes] @param {Child[]} more */
export function field(label, name, attributes = {}, ...more) {
  const input = el("input", { name, autocomplete: "off", maxlength: 255, ...attributes });
  return el("label", { class: "field" }, el("span", {}, label), input, ...more);
}

/** @param {string} label @param {string} name @param {Attributes} [attributes] @param {Child[]} more */
export function quantityField(label, name, attributes = {}, ...more) {
  return field(label, name, { inputmode: "numeric", required: true, ...attributes }, ...more);
}

/** The one field of its form that a scan goes to. @param {string} [value] */
export function barcodeField(value) {
  return field("Barcode", "barcode", { value, placeholder: "Type or scan", "data-barcode": true });
}

/** Free text with suggestions. @param {string} label @param {string} name @param {string[]} choices @param {Attributes} [attributes] */
export function wordField(label, name, choices, attributes = {}) {
  const id = `${name}-choices`;
  const options = choices.map((value) => el("option", { value }));
  return field(label, name, { list: id, ...attributes }, el("datalist", { id }, options));
}

/**
 * @param {string} label @param {string} name
 * @param {[string | number, string][]} choices value, text
 * @param {string | number} [chosen] default: the first
 */
export function selectField(label, name, choices, chosen) {
  const options = choices.map(([value, text]) => el("option", { value, selected: value === chosen }, text));
  return el("label", { class: "field" }, el("span", {}, label), el("select", { name }, options));
}

/** Radio buttons, of which the first is chosen. @param {string} label @param {string} name @param {[string, string][]} choices value, text */
export function radioField(label, name, choices) {
  return el(
    "fieldset",
    { class: "choice" },
    el("legend", { class: "unseen" }, label),
    choices.map(([value, text], i) =>
      el("label", {}, el("input", { type: "radio", name, value, checked: i === 0 }), text),
    ),
  );
}

/** @param {string} label @param {string} name @param {boolean} [checked] */
export function checkField(label, name, checked = false) {
  return el("label", { class: "check" }, el("input", { type: "checkbox", name, checked }), label);
}

/** Fields side by side, if the screen is wide enough. @param {Child[]} fields */
export function fieldRow(...fields) {
  return el("div", { class: "fields" }, fields);
}

/** @param {string} text */
export function hint(text) {
  return el("small", {}, text);
}

/** @param {FormData} data @param {string} name */
export function textOf(data, name) {
  return String(data.get(name) ?? "");
}

/** A new id or a reason, without the spaces around it. @param {FormData} data @param {string} name @param {string} label */
export function trimmedOf(data, name, label) {
  const text = textOf(data, name).trim();
  if (text === "") {
    throw new Slip(`${label} is blank. Enter a value.`);
  }
  return text;
}

/** A whole number, 0 or more. @param {string} typed @param {string} label */
export function parseQuantity(typed, label) {
  const text = typed.replace(/\s/g, "").replace(/[０-９]/g, (digit) => digit.normalize("NFKC"));
  if (/^\d+[.,']\d/.test(text)) {
    throw new Slip(`${label}: “${text}” is ambiguous. Enter digits only, such as 1000.`);
  }
  if (!/^\d+$/.test(text)) {
    throw new Slip(`${label}: “${text}” is not valid. Enter a whole number, 0 or more.`);
  }
  if (Number(text) > Number.MAX_SAFE_INTEGER) {
    throw new Slip(`${label} must be at most ${Number.MAX_SAFE_INTEGER}.`);
  }
  return Number(text);
}

/** @param {FormData} data @param {string} name @param {string} label */
export function quantityOf(data, name, label) {
  return parseQuantity(textOf(data, name), label);
}

/** Undefined if the field is blank. @param {FormData} data @param {string} name @param {string} label */
export function optionalQuantityOf(data, name, label) {
  return textOf(data, name).trim() === "" ? undefined : quantityOf(data, name, label);
}

/** @param {FormData} data @param {string} name @param {string} label */
export function positiveQuantityOf(data, name, label) {
  const quantity = quantityOf(data, name, label);
  if (quantity === 0) {
    throw new Slip(`${label} must be greater than 0.`);
  }
  return quantity;
}

/** A date or datetime-local field in the browser's time zone. A date means the end of that day. @param {FormData} data @param {string} name */
export function timeOf(data, name) {
  const text = textOf(data, name);
  const time = new Date(text.includes("T") ? text : `${text}T23:59:59`);
  if (text !== "" && Number.isNaN(time.getTime())) {
    throw new Slip(`“${text}” is not a valid date.`);
  }
  return text === "" ? undefined : time.toISOString();
}

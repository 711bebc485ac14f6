// What people fill in, and what is made of it.
import { el } from './dom.js';

/** @typedef {import('./dom.js').Attributes} Attributes */
/** @typedef {import('./dom.js').Child} Child */

const QUANTITY_MOST = Number.MAX_SAFE_INTEGER;

/** What was filled in can't be used. The message says why. */
export class Slip extends Error {}

/** @param {string} label @param {string} name @param {Attributes} [attributes] @param {Child[]} more */
export function field(label, name, attributes = {}, ...more) {
  return el('label', {}, el('span', {}, label), el('input', { name, autocomplete: 'off', maxlength: 255, ...attributes }), ...more);
}

/** @param {string} label @param {string} name @param {Attributes} [attributes] */
export function quantityField(label, name, attributes = {}) {
  return field(label, name, { inputmode: 'numeric', class: 'number', required: true, ...attributes });
}

/** A text that can be chosen from some, or written. @param {string} label @param {string} name @param {string[]} choices */
export function wordField(label, name, choices) {
  const id = `${name}-choices`;
  return field(
    label,
    name,
    { list: id, required: true },
    el('datalist', { id }, choices.map((choice) => el('option', { value: choice }))),
  );
}

/** @param {FormData} data @param {string} name */
export function textOf(data, name) {
  return String(data.get(name) ?? '');
}

/** @param {FormData} data @param {string} name @param {string} label */
export function quantityOf(data, name, label) {
  const text = textOf(data, name).replace(/\s/g, '');
  if (/^\d+[.,']\d/.test(text)) {
    throw new Slip(`${label}: “${text}” is ambiguous. Enter digits only, such as 1000.`);
  }
  if (!/^\d+$/.test(text)) {
    throw new Slip(`${label}: “${text}” is not valid. Enter a whole number, 0 or more.`);
  }
  if (Number(text) > QUANTITY_MOST) {
    throw new Slip(`${label} must be at most ${QUANTITY_MOST}.`);
  }
  return Number(text);
}

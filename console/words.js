// Numbers, times and names as people read them. Numbers and times look as they do in the holdfast command.
import { el, seen } from './dom.js';

/** @typedef {import('./messages.d.ts').Int} Int */

/** 1,234,567; numbers beyond 2^53 come as text. @param {Int} value */
export function number(value) {
  const digits = String(value);
  return digits.replace(/^-/, '\u2212').replace(/\B(?=(\d{3})+$)/g, ',');
}

/** 1,234.5 @param {number} value @param {number} [digits] after the point */
export function decimal(value, digits = 1) {
  return value.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits }).replace('-', '\u2212');
}

/** 12.5% @param {number} share from 0 to 1 */
export function percent(share) {
  return `${decimal(100 * share)}%`;
}

/** +5, −3, and nothing for 0. @param {Int} value */
export function change(value) {
  return Number(value) === 0 ? '' : Number(value) > 0 ? `+${number(value)}` : number(value);
}

/** "1 order", "2 orders" @param {Int} count @param {string} one @param {string} [many] */
export function counted(count, one, many = `${one}s`) {
  return `${number(count)} ${Number(count) === 1 ? one : many}`;
}

/** "A, B, …" @param {string[]} texts @param {number} [most] */
export function someOf(texts, most = 20) {
  return [...texts.slice(0, most), ...(texts.length > most ? ['…'] : [])].join(', ');
}

/** @param {Int} bytes */
export function size(bytes) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let value = Number(bytes);
  let unit = 0;
  while (value >= 1024 && unit + 1 < units.length) {
    value /= 1024;
    unit++;
  }
  return `${value.toFixed(unit === 0 ? 0 : 1)} ${units[unit]}`;
}

/** "LOW_STOCK": "low stock" @param {string} name of an enum */
export function word(name) {
  return name.toLowerCase().replaceAll('_', ' ');
}

/* ---- spans ---- */

/** @type {[number, string][]} */
const spanUnits = [
  [86400000, 'd'],
  [3600000, 'h'],
  [60000, 'min'],
  [1000, 's'],
];

/** The two largest units of it: "2 d 3 h", "45 s". @param {number} ms */
export function span(ms) {
  let rest = Math.max(0, Math.round(ms / 1000) * 1000);
  const parts = [];
  for (const [length, unit] of spanUnits) {
    const count = Math.floor(rest / length);
    if (count > 0) {
      parts.push(`${number(count)} ${unit}`);
      rest -= count * length;
    } else if (parts.length > 0) {
      break;
    }
  }
  return parts.slice(0, 2).join(' ') || '0 s';
}

/* ---- times ---- */

/** @param {number} value */
const two = (value) => String(value).padStart(2, '0');

/** @param {Date} date */
function day(date) {
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
}

/** @param {Date} date */
function clock(date) {
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
}

/** +01:00 @param {Date} date */
function zone(date) {
  const minutes = -date.getTimezoneOffset();
  return `${minutes < 0 ? '-' : '+'}${two(Math.floor(Math.abs(minutes) / 60))}:${two(Math.abs(minutes) % 60)}`;
}

/** In the viewer's zone; of today, the time alone. @param {number | string} when */
export function timeText(when) {
  const date = new Date(when);
  return day(date) === day(new Date()) ? clock(date) : `${day(date)} ${clock(date)}`;
}

/** In the viewer's zone, always with the date. @param {number | string} when */
export function fullTimeText(when) {
  const date = new Date(when);
  return `${day(date)} ${clock(date)}`;
}

/** The date alone, in the viewer's zone. @param {number | string} when */
export function dayText(when) {
  return day(new Date(when));
}

/** All that is known of it, for who wants it exactly. @param {number | string} when */
function exactTime(when) {
  const date = new Date(when);
  const fraction = typeof when === 'string' ? (when.match(/\.\d+/) ?? [''])[0] : '';
  return `${day(date)} ${clock(date)}${fraction} ${zone(date)}`;
}

/** @param {number | string | undefined} when @param {string} [text] instead of the time itself */
export function time(when, text) {
  if (when === undefined) {
    return '';
  }
  return el('time', { datetime: new Date(when).toISOString(), title: exactTime(when) }, text ?? timeText(when));
}

/** Nobody wants to see the seconds of half an hour go by. @param {number} ms */
function restText(ms) {
  return ms <= 0 ? 'expired' : ms < 120000 ? `${Math.ceil(ms / 1000)} s` : span(Math.floor(ms / 60000) * 60000);
}

/** How long it is until then, counted down by `countDown`. @param {string | undefined} when by the ledger's time */
export function left(when) {
  const element = time(when, ' ');
  if (element !== '') {
    element.classList.add('left');
  }
  return element;
}

/** The time since this call, counted up by `countDown`. A screen reader must not announce each second. */
export function elapsed() {
  return el('span', { class: 'elapsed', 'data-since': performance.now(), 'aria-live': 'off' }, span(0));
}

/** The age of rows that were just read, and are refreshed only once a minute. */
export function updatedAgo() {
  return ['Updated ', elapsed(), ' ago'];
}

/** @param {number} now the ledger's time */
export function countDown(now) {
  for (const element of document.querySelectorAll('span.elapsed')) {
    element.textContent = span(performance.now() - Number(element.getAttribute('data-since')));
  }
  for (const element of document.querySelectorAll('time.left')) {
    const text = restText(Date.parse(/** @type {HTMLTimeElement} */ (element).dateTime) - now);
    if (element.textContent !== text) {
      element.textContent = text;
    }
  }
}

/* ---- names ---- */

/** An id as plain text, in quotes where a blank stands at an end. @param {string} text */
export function nameText(text) {
  const shown = seen(text);
  return shown !== shown.trim() ? `"${shown}"` : shown;
}

/** So long a name stays on one line. */
const SHORT = 24;

/** The same as an element: text from right to left keeps to itself. @param {string} text */
export function name(text) {
  return el('bdi', { class: text.length <= SHORT ? 'name short' : 'name' }, nameText(text));
}

// A table as a file that spreadsheets open: as `holdfast export` writes it (cluster/files/cell.c), for `holdfast import` reads both.

/** @typedef {string | number | undefined} Value */
/** A number that is kept as text so that it stays exact. @typedef {{digits: string}} Figure */

// What a spreadsheet runs as a formula, also in the wide forms of East Asian keyboards.
const formula = /^[=+\-@\uff1d\uff0b\uff0d\uff20]/;
const blankAtEnd = /^[\s\u200b]|[\s\u200b]$/;
// What an import refuses unless it is guarded: an id that a program seems to have taken for a number, a formula's error, a sum of other rows.
const doubtful = /^\u2212?(\d+([.,]0|([.,]\d+)?[eE]\+\d+)|\d{8,}[.,]00)$|^#(N\/[ADB]|NV|UNCALCULATED|[^]+[!?]|##[^]*)$|^Err:\d{3}$/;
const markedDigits = /^'+\d+$/;
const total = /^(totals?|grandtotal|subtotal|sum)$/i;

/** @param {string} text */
export function needsGuard(text) {
  const bare = text.replace(/^'+/, '');
  return formula.test(bare) || blankAtEnd.test(bare) || doubtful.test(bare) || markedDigits.test(text) || total.test(bare.replace(/[\t-\r _-]/g, ''));
}

/**
 * An apostrophe before a text says that it is one, and no formula; an import takes it away. Numbers stay numbers.
 * @param {Value | Figure} value
 */
export function cell(value) {
  if (typeof value === 'object') {
    return value.digits;
  }
  if (typeof value !== 'string') {
    return value === undefined ? '' : String(value);
  }
  const text = needsGuard(value) ? `'${value}` : value;
  return /[,;"\r\n\t|]/.test(text) || blankAtEnd.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** @param {string[]} heads @param {(Value | Figure)[][]} rows */
export function sheet(heads, rows) {
  return [heads, ...rows].map((row) => `${row.map(cell).join(',')}\r\n`).join('');
}

/** @param {string} text */
export function csvFile(text) {
  // Without the byte order mark Excel takes UTF-8 for the code page of its country.
  return new Blob(['\ufeff', text], { type: 'text/csv;charset=utf-8' });
}

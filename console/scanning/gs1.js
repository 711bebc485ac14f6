// Reads GS1 barcodes, as printed or as a scanner sends them. The command line has the same rules
// (cluster/commands/lots/gs1.c), and tests/fixtures/gs1.json has the cases for both. AI means application identifier.
import { Slip } from "../forms/fields.js";

/** The GTIN has 14 digits, and dates are YYYY-MM-DD. @typedef {{gtin?: string, lot?: string, expires?: string, bestBefore?: string}} Label */
/** @typedef {[ai: string, value: string]} Element */

export const GROUP_SEPARATOR = "\u001d";
/** A year of two digits is at most this many years ago, and otherwise in the future. */
const MAX_YEARS_AGO = 49;
/** GS1-128, DataBar, DataMatrix, QR Code and DotCode. */
const SYMBOLOGY = /^\](C1|e0|d2|Q3|J1)/;
const PRINTED_AI = /\((\d{2,4})\)/;
const NOT_GS1 = "This is not a GS1 barcode such as (01)04006381333931(17)270331(10)L1.";

/** The elements that need no separator, by their first two digits. The length includes the AI. */
const PREDEFINED_LENGTHS = [
  { from: 0, to: 0, length: 20 },
  { from: 1, to: 3, length: 16 },
  { from: 4, to: 4, length: 18 },
  { from: 11, to: 19, length: 8 },
  { from: 20, to: 20, length: 4 },
  { from: 31, to: 36, length: 10 },
  { from: 41, to: 41, length: 16 },
];

/** @param {string} value */
function readGtin(value) {
  if (!/^\d{14}$/.test(value)) {
    throw new Slip("The barcode's GTIN must have 14 digits.");
  }
  if ([...value].reduce((sum, digit, i) => sum + Number(digit) * (i % 2 === 0 ? 3 : 1), 0) % 10 !== 0) {
    throw new Slip("The barcode's GTIN has a wrong check digit. Scan it again.");
  }
  return value;
}

/** @param {string} value */
function readLot(value) {
  if (!/^[ -~]{1,20}$/.test(value)) {
    throw new Slip(
      "The barcode's lot must have 1 to 20 ASCII characters. Check that the scanner sends the separator GS.",
    );
  }
  return value;
}

/** Day 00 is the last day of the month. @param {string} value YYMMDD @param {number} currentYear */
function readDate(value, currentYear) {
  const [shortYear, month, day] = [0, 2, 4].map((start) => Number(value.slice(start, start + 2)));
  const earliest = currentYear - MAX_YEARS_AGO;
  const year = earliest + ((shortYear - (earliest % 100) + 100) % 100);
  const date = new Date(Date.UTC(year, day === 0 ? month : month - 1, day));
  if (!/^\d{6}$/.test(value) || date.getUTCMonth() !== month - 1) {
    throw new Slip(`The barcode's date ${value} (YYMMDD) does not exist.`);
  }
  return date.toISOString().slice(0, "YYYY-MM-DD".length);
}

/** A lot has only a date, so the time is dropped. @param {string} value YYMMDDHHMM @param {number} currentYear */
function readExpiryTime(value, currentYear) {
  if (!/^\d{10}$/.test(value)) {
    throw new Slip("The barcode's expiry time must have 10 digits. Check that the scanner sends the separator GS.");
  }
  return readDate(value.slice(0, "YYMMDD".length), currentYear);
}

/** With the dates that count only if there is no better one. @typedef {Label & {sellBy?: string, expiryTime?: string}} Parts */

/** @type {Record<string, {part: keyof Parts, plural: string, read: (value: string, year: number) => string} | undefined>} */
const READERS = {
  "01": { part: "gtin", plural: "GTINs", read: readGtin },
  "02": { part: "gtin", plural: "GTINs", read: readGtin },
  10: { part: "lot", plural: "lots", read: readLot },
  15: { part: "bestBefore", plural: "dates", read: readDate },
  17: { part: "expires", plural: "dates", read: readDate },
  16: { part: "sellBy", plural: "dates", read: readDate },
  7003: { part: "expiryTime", plural: "dates", read: readExpiryTime },
};

/** @param {string} text @returns {Generator<Element>} */
function* printedElements(text) {
  const parts = text.split(PRINTED_AI);
  for (let i = 1; i < parts.length; i += 2) {
    yield [parts[i], parts[i + 1].trim()];
  }
}

/** @param {string} text @returns {Generator<Element>} */
function* scannedElements(text) {
  for (let rest of text.split(GROUP_SEPARATOR)) {
    while (rest !== "") {
      if (!/^\d\d/.test(rest)) {
        throw new Slip(NOT_GS1);
      }
      const ai = rest.startsWith("7003") ? "7003" : rest.slice(0, 2);
      const { length } = PREDEFINED_LENGTHS.find(({ from, to }) => from <= Number(ai) && Number(ai) <= to) ?? rest;
      if (length > rest.length) {
        throw new Slip("The barcode is cut off. Scan it again.");
      }
      yield [ai, rest.slice(ai.length, length)];
      rest = rest.slice(length);
    }
  }
}

/** @param {string} text @returns {Iterable<Element>} */
function elementsOf(text) {
  if (text.length < 3) {
    throw new Slip(NOT_GS1);
  }
  if (SYMBOLOGY.test(text)) {
    return scannedElements(text.replace(SYMBOLOGY, ""));
  }
  const plainGtin = /^(?:\]..)?(\d{8}|\d{12,14})$/.exec(text)?.[1];
  if (plainGtin) {
    return [["01", plainGtin.padStart(14, "0")]];
  }
  return text.search(PRINTED_AI) === 0 ? printedElements(text) : scannedElements(text);
}

/** Throws a Slip if the code is invalid. @param {string} code @param {number} [currentYear] */
export function parseGs1(code, currentYear = new Date().getFullYear()) {
  /** @type {Parts} */
  const label = {};
  for (const [ai, text] of elementsOf(code.trim())) {
    const reader = READERS[ai];
    if (reader) {
      const value = reader.read(text, currentYear);
      if ((label[reader.part] ?? value) !== value) {
        throw new Slip(`The barcode has two different ${reader.plural}. Scan one label.`);
      }
      label[reader.part] = value;
    }
  }
  if (Object.keys(label).length === 0) {
    throw new Slip("The barcode has no item, lot or date. Scan another one on the label.");
  }
  const { sellBy, expiryTime, ...result } = label;
  if (expiryTime) {
    result.expires ??= expiryTime;
  }
  if (sellBy && !result.expires) {
    result.bestBefore ??= sellBy;
  }
  return result;
}

/** Stricter than parseGs1, which would take a mistyped SKU such as 10442 for a lot. @param {string} code */
export const looksLikeGs1 = (code) =>
  /^(\][A-Za-z]\d|\(\d{2,4}\)|0[012]\d{14})/.test(code) || code.includes(GROUP_SEPARATOR);

/** Empty if the label has no date. @param {Label} label */
export const expiryOf = (label) => label.expires ?? label.bestBefore ?? "";

/** Such as "lot L1, expires 2027-03-31". @param {Label} label */
export function labelText({ lot, expires, bestBefore }) {
  const parts = [
    lot ? `lot ${lot}` : "no lot",
    expires && `expires ${expires}`,
    bestBefore && `best before ${bestBefore}`,
  ];
  return parts.filter(Boolean).join(", ");
}

// Reads a CSV file as spreadsheets write it. The inverse of csv.js.
import { needsGuard } from "../csv.js";
import { Slip } from "./fields.js";

/** `line` is the row's number as a spreadsheet shows it. @typedef {{line: number, cells: string[]}} Row */
/** @typedef {{heads: string[], rows: Row[]}} Sheet */

const MAX_BYTES = 20 * 1024 * 1024;
const MAX_ROWS = 10000;
const SEPARATORS = [",", ";", "\t", "|"];

/** @param {Uint8Array} bytes */
function decode(bytes) {
  if (bytes[0] === 0x50 && bytes[1] === 0x4b && bytes[2] === 3) {
    throw new Slip("This file is a workbook or an archive. Save it as CSV, or use holdfast import, which reads .xlsx.");
  }
  const encoding =
    bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : bytes[0] === 0xfe && bytes[1] === 0xff ? "utf-16be" : "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Slip("This file is not valid UTF-8. Save it as “CSV UTF-8”.");
  }
}

/** The separator that occurs most often in the header, outside of quotes. @param {string} text */
function separatorOf(text) {
  const header = text
    .slice(0, 65536)
    .replace(/"[^"]*"/g, "")
    .trimStart()
    .split(/[\r\n]/)[0];
  return SEPARATORS.reduce((best, each) => (header.split(each).length > header.split(best).length ? each : best));
}

/** @param {string} text @param {string} separator @returns {Row[]} without blank rows */
function split(text, separator) {
  const cell = new RegExp(
    `(?:"([^"]*(?:""[^"]*)*)" *|([^"${separator}\\r\\n][^${separator}\\r\\n]*|))([${separator}]|\\r\\n?|\\n|$)`,
    "y",
  );
  const rows = [];
  for (let line = 1; cell.lastIndex < text.length; line++) {
    const cells = [];
    for (let end = separator; end === separator;) {
      const match = cell.exec(text);
      if (match === null) {
        throw new Slip(`Row ${line} has a misplaced or unclosed quote. Correct the file.`);
      }
      cells.push(match[1]?.replaceAll('""', '"') ?? match[2]);
      end = match[3];
    }
    if (cells.some((each) => each.trim() !== "")) {
      rows.push({ line, cells });
    }
    if (rows.length > MAX_ROWS + 1) {
      throw new Slip(`This file has more than 10,000 rows. Split it, or use holdfast import.`);
    }
  }
  return rows;
}

/** @param {File} file @returns {Promise<Sheet>} */
export async function readSheet(file) {
  if (file.size > MAX_BYTES) {
    throw new Slip("This file is larger than 20 MiB. Use holdfast import.");
  }
  const text = decode(new Uint8Array(await file.arrayBuffer()));
  const declared = text.match(/^sep=([,;\t|])\r?\n/);
  const [header, ...rows] = split(text.slice(declared?.[0].length), declared?.[1] ?? separatorOf(text));
  if (rows.length === 0) {
    throw new Slip("This file has no rows. It needs a header, and one row for each stock level.");
  }
  return { heads: header.cells.map((head) => head.trim()), rows };
}

/** @param {string} cell */
const isGuarded = (cell) => cell.startsWith("'") && needsGuard(cell.slice(1));

/** The text of a cell, without the apostrophe that an export puts before text that looks like a formula. @param {string} cell */
export function cellText(cell) {
  return isGuarded(cell) ? cell.slice(1) : cell.trim();
}

/** The same for an id. It is refused if a spreadsheet seems to have changed it. @param {string} cell @param {string} label */
export function cellId(cell, label) {
  const text = cellText(cell);
  if (!isGuarded(cell) && !/^[=+\-@]/.test(text) && needsGuard(text)) {
    throw new Slip(
      `${label}: “${text}” looks like a converted number, a formula error or a total. Correct it, or put an apostrophe before it.`,
    );
  }
  return text;
}

// Has the node read a file. The console parses no tables: the node runs the readers of the holdfast command.
// cluster/table_reader/table_reader.h describes the request and the reply.
import { CallError, failureOf } from "../calls.js";
import { Slip } from "../forms/fields.js";
import { logIn } from "../session.js";
import { loadWarehouses, warehouses } from "../warehouse_names.js";

/** @typedef {'import' | 'count' | 'costs'} Purpose */
/** The options of the command line, without their dashes. A flag is `true`. @typedef {Record<string, string | true>} Options */
/** An option that lets the reading continue. `needs` is what the user must append to the value. @typedef {{option: string, value?: string, needs?: 'column' | 'warehouse'}} Remedy */
/** @typedef {{text: string, remedies: Remedy[]}} Stop */
/** @typedef {{line: number, sku: string, name?: string, barcode?: string, exportedName?: string}} ItemRow */
/** @typedef {{lot: string, quantity: number, exported?: number, expires?: string, expiresAt?: string}} FileLot */
/** `warehouse` is 0 if the row has none. @typedef {{line: number, sku: string, warehouse: number, counted: number, countedAt: string, lots?: FileLot[]}} CountRow */
/** The cost is an exact decimal number. @typedef {{sku: string, cost: string}} CostRow */

/**
 * A stock level's values when it was exported.
 * @typedef {object} Exported
 * @property {number} observedMs
 * @property {number} version
 * @property {number} onHand
 * @property {number} shortfall
 * @property {import('../tasks/policies.js').Policy} policy
 * @property {number} damaged
 * @property {number} inspection
 * @property {boolean} retired
 * @property {boolean} isComplete the file still has the rows of all its lots
 * @property {boolean} hasEditedMarks
 * @property {boolean} hasOtherEdits of the shortfall or the policies for lots
 * @property {'copied' | 'displaced' | 'alteredSku' | 'damaged'} [fault] why no value is known; only a feed has the last two
 */

/**
 * A stock level. Values that the row does not state are omitted.
 * @typedef {object} LevelRow
 * @property {number} line
 * @property {string} sku
 * @property {number} warehouse
 * @property {number} [onHand]
 * @property {number} [version]
 * @property {string} [asOf]
 * @property {import('../tasks/policies.js').Policy} policy
 * @property {number} [damaged]
 * @property {number} [inspection]
 * @property {number} [shortfall]
 * @property {boolean} [retired]
 * @property {FileLot[]} [lots] present if the file is by lot
 * @property {boolean} [hasLotPolicy]
 * @property {boolean} [statesMarks] damaged and inspection also apply to an existing stock level
 * @property {Exported} [exported]
 * @property {{units: number, stop: number, isMarks: boolean, isPartlyExpired: boolean, isCertain: boolean}} [unsellable] `stop` is an index into the reading's `unsellable`
 * @property {boolean} [isEdited] set by mergeEdits if the quantity is to be sent
 */

/**
 * What the node has read. It has rows only if it has no stops.
 * @typedef {object} Reading
 * @property {string[]} headings
 * @property {{name: string, heading?: string}[]} [columns] the fields of the layout, and where each is read from
 * @property {string[]} notes
 * @property {Stop[]} stops the first ones
 * @property {number} stopCount
 * @property {boolean} [hasWarehouses] the file says which warehouse its stock levels are in
 * @property {{netOfConfirmed?: boolean, ordersUntil?: string}} [net] the fields of SetStock that say what a feed's quantities leave out
 * @property {boolean} [hasUnreadLots] the file has a lot column, but is not read by lot
 * @property {{line: number, sku: string, lot: string, isUnedited?: boolean}[]} [recalls] the lots that the file marks as recalled
 * @property {Stop[]} [unsellable] the stops that depend on the ledger
 * @property {LevelRow[]} [levels]
 * @property {ItemRow[]} [items]
 * @property {CountRow[]} [counts]
 * @property {CostRow[]} [costs]
 */

const PATH = "/holdfast.console.Tables/ReadTable";
const PROTOCOL = 2;
const MAX_FILE_BYTES = 20 * 1024 * 1024;
const PART_BYTES = 256 * 1024;
/** The node allows 120 s for the upload, and 30 s for reading. */
const TIMEOUT_MS = 160000;
/** In a Connect stream, each message follows one byte of flags and four bytes of length. */
const PREFIX_BYTES = 5;
const END_OF_STREAM = 2;

/** Copies the file, so that it can be sent again even if it changes on disk. @param {File} file */
export async function snapshotOf(file) {
  if (file.size > MAX_FILE_BYTES) {
    throw new Slip("This file is larger than 20 MiB. Split it, or use the command holdfast import.");
  }
  return new File([await file.arrayBuffer()], file.name);
}

/** @param {Blob} content */
function enveloped(content) {
  const parts = [];
  for (let start = 0; start < content.size; start += PART_BYTES) {
    const part = content.slice(start, start + PART_BYTES);
    const prefix = new DataView(new ArrayBuffer(PREFIX_BYTES));
    prefix.setUint32(1, part.size);
    parts.push(prefix, part);
  }
  return new Blob(parts);
}

/** Returns the reply's one message, or throws the error that ends the stream. @param {ArrayBuffer} body @returns {Reading} */
function unwrapped(body) {
  const view = new DataView(body);
  let message;
  for (let start = 0; start + PREFIX_BYTES <= body.byteLength;) {
    const length = view.getUint32(start + 1);
    const content = JSON.parse(
      new TextDecoder().decode(body.slice(start + PREFIX_BYTES, start + PREFIX_BYTES + length)),
    );
    if (view.getUint8(start) !== END_OF_STREAM) {
      message = content;
    } else if (content.error) {
      throw new CallError(content.error.code, content.error.message, true);
    }
    start += PREFIX_BYTES + length;
  }
  if (message === undefined) {
    throw new CallError("unknown", "the reply is empty", false);
  }
  return message;
}

/** @param {Blob} content */
async function post(content) {
  let response;
  let body;
  try {
    response = await fetch(PATH, {
      method: "POST",
      headers: { "Content-Type": "application/connect+proto", "Connect-Protocol-Version": "1" },
      body: enveloped(content),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    body = await (response.ok ? response.arrayBuffer() : response.json().catch(() => null));
  } catch {
    throw new CallError("unreachable", "the node is not responding", false);
  }
  if (!response.ok) {
    throw failureOf(response, body);
  }
  return unwrapped(body);
}

/** The browser's time zone by name, and as an offset for a node that does not know the name. */
function zones() {
  const minutes = -new Date().getTimezoneOffset();
  const digits = (/** @type {number} */ value) => String(value).padStart(2, "0");
  const offset = `${minutes < 0 ? "-" : "+"}${digits(Math.floor(Math.abs(minutes) / 60))}:${digits(Math.abs(minutes) % 60)}`;
  return [Intl.DateTimeFormat().resolvedOptions().timeZone, offset];
}

/** @param {File} file @param {Purpose} purpose @param {Options} options @returns {Promise<Reading>} */
export async function readTable(file, purpose, options) {
  try {
    await loadWarehouses(0);
    const request = {
      protocol: PROTOCOL,
      name: file.name,
      purpose,
      options,
      zones: zones(),
      warehouses: warehouses().map(({ warehouse, name }) => ({ warehouse, name })),
    };
    return await post(new Blob([JSON.stringify(request), "\n", file]));
  } catch (error) {
    if (!(error instanceof CallError)) {
      throw error;
    }
    if (error.code === "unauthenticated") {
      logIn();
    }
    throw new Slip(`The file could not be read: ${error.message}.`);
  }
}

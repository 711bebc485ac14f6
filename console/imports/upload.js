// Has the node read a file. The console parses no tables: the node runs the readers of the holdfast command.
// cluster/table_reader/table_reader.h describes the request and the reply.
import { CallError } from "../calls.js";
import { Slip } from "../forms/fields.js";
import { MAX_FILE_BYTES, postTable } from "../table_route.js";
import { loadWarehouses, warehouses } from "../warehouse_names.js";

/** @typedef {'import' | 'count' | 'costs'} Purpose */
/** The options of the command line, without their dashes. A flag is `true`. @typedef {Record<string, string | true>} Options */
/** An option that lets the reading continue. `needs` is what the user must append to the value. @typedef {{option: string, value?: string, needs?: 'column' | 'warehouse'}} Remedy */
/** @typedef {{sku: string, lot: string}} BlockedLot */
/** @typedef {{text: string, remedies: Remedy[]}} Stop */
/** @typedef {{line: number, sku: string, name?: string, barcode?: string, exportedName?: string}} ItemRow */
/** @typedef {{lot: string, quantity: number, exported?: number, expires?: string, expiresAt?: string}} FileLot */
/** `warehouse` is 0 if the row has none. `blocked` units have an unread lot that is recalled or expired. @typedef {{line: number, sku: string, warehouse: number, counted: number, countedAt: string, lots?: FileLot[], blocked?: number}} CountRow */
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
 * @property {boolean} [hasEditedAvailable] and no other quantity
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
 * @property {boolean} [reactivates] set by mergeEdits if the file explicitly puts the stock level on sale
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

/** Copies the file, so that it can be sent again even if it changes on disk. @param {File} file */
export async function snapshotOf(file) {
  if (file.size > MAX_FILE_BYTES) {
    throw new Slip("This file is larger than 20 MiB. Split it, or use the command holdfast import.");
  }
  return new File([await file.arrayBuffer()], file.name);
}

/** @param {File} file @param {Purpose} purpose @param {Options} options @param {BlockedLot[]} blockedLots @returns {Promise<Reading>} */
export async function readTable(file, purpose, options, blockedLots) {
  try {
    await loadWarehouses(0);
    const names = warehouses().map(({ warehouse, name }) => ({ warehouse, name }));
    return (await postTable({ name: file.name, purpose, options, warehouses: names, blockedLots }, file)).reply;
  } catch (error) {
    throw error instanceof CallError ? new Slip(`The file could not be read: ${error.message}.`) : error;
  }
}

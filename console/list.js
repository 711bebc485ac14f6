// A table over a paginated list of the ledger. The ledger lists in one order only, so sorting and filtering read the
// first rows of the list and arrange them in the browser.
import { href } from "./address.js";
import { CallError } from "./calls.js";
import { el, fill } from "./dom.js";
import { warn } from "./notices.js";
import { markCostly } from "./pacing.js";
import { MAX_PAGE_SIZE, readAll } from "./paging.js";
import { EXPORT_ADVICE } from "./table.js";
import { counted, number, updatedAgo } from "./words.js";

/** @typedef {import('./address.js').Address} Address */

/**
 * Reads the rows for the screen, if they are not simply the first of the list. `which` describes them, as in the
 * table's warning. `hasGap` means that rows are missing to which `next` does not lead.
 * @typedef {(count: number, signal: AbortSignal, reading: import('./paging.js').Reading) =>
 *   Promise<{rows: any[], next: string, pages: number, which?: string, hasGap?: boolean}>} Reader
 */

const PAGE_ROWS = 100;
export const MAX_ARRANGED_ROWS = 10000;
/** The browser keeps all rows of an export in memory. */
const MAX_EXPORTED_ROWS = 100000;
/** Bounds the search for rows that are rare in their list, such as the closed orders of one store. */
const MAX_PAGES = 250;
const PAGER = { class: "pager", "aria-label": "Pagination" };

export class List {
  /** The table has the rows for sorting and filtering, and not one page. */
  #hasAll = false;
  /** An export cannot take the table's rows. */
  #exportReads = false;
  /** A filter that the request lacks. @type {((row: any) => boolean) | undefined} */
  keep;
  /** Exports do not use it. @type {Reader | undefined} */
  reader;
  /** If not, the rows for sorting and filtering are always read. */
  isPaged = true;
  /** Where the whole answer is, if the table has only a part of it. */
  advice = EXPORT_ADVICE;
  /** The rows for sorting and filtering are not the whole list. */
  isCapped = false;

  /**
   * @param {Address} address has the position in the list
   * @param {import('./table.js').Table<any>} table
   * @param {() => void} again refreshes the page
   */
  constructor(address, table, again) {
    this.address = address;
    this.table = table;
    table.everything = () => this.everything();
    table.onArranged = () => (this.#needsAll && this.#hasAll ? void table.show(table.rows) : again());
    this.pager = el("nav", PAGER);
    this.age = el("p", { class: "note" });
    this.node = el("div", {}, this.age, table.node, this.pager);
  }

  get #needsAll() {
    return this.table.isArranged || !this.isPaged;
  }

  get #token() {
    return this.address.query.get("from") ?? "";
  }

  get isAtBeginning() {
    return this.#token === "";
  }

  /** Reads the rows to show. @param {string} method @param {string} part @param {object} request @param {AbortSignal} signal */
  async read(method, part, request, signal) {
    this.asked = { method, part, request };
    const all = this.#needsAll;
    const reader = this.reader ?? ((...rest) => readAll(method, part, request, ...rest));
    const reading = { from: all ? "" : this.#token, keep: this.keep, maxPages: MAX_PAGES };
    /** @type {Awaited<ReturnType<Reader>>} */
    const list = await reader(all ? MAX_ARRANGED_ROWS : PAGE_ROWS, signal, reading).catch((error) => {
      this.node.hidden ||= error instanceof CallError && !error.isPassing; // its rows belong to other filters
      throw error;
    });
    const { rows, next, pages, which, hasGap = false } = list;
    const isPartial = next !== "" || reading.from !== "" || hasGap;
    this.node.hidden = false;
    this.#hasAll = all;
    this.#exportReads = isPartial || this.reader !== undefined;
    this.isCapped = all && isPartial;
    this.table.setPartial(isPartial && { which, advice: this.advice, isEvident: !all && !hasGap });
    // Calls beyond those that the rows would fill were spent on rows that do not match.
    const isCostly = pages > 2 * (Math.floor(rows.length / MAX_PAGE_SIZE) + 1);
    if (isCostly) {
      markCostly(signal);
    }
    fill(this.age, isCostly && updatedAgo());
    if (all) {
      fill(this.pager);
    } else {
      this.#offer(next);
    }
    return rows;
  }

  /** @param {string} method @param {string} part @param {object} request @param {AbortSignal} signal */
  async show(method, part, request, signal) {
    await this.table.show(await this.read(method, part, request, signal));
  }

  /** Reads all pages for an export. Its button shows the progress. */
  async everything() {
    if (this.asked === undefined || !this.#exportReads) {
      return this.table.rows;
    }
    const { method, part, request } = this.asked;
    const all = [];
    let token = "";
    do {
      const { rows, next } = await readAll(method, part, request, 1000, undefined, { from: token, keep: this.keep });
      all.push(...rows);
      token = next;
      fill(this.table.saveButton, counted(all.length, "row"));
    } while (token !== "" && all.length < MAX_EXPORTED_ROWS);
    if (token !== "") {
      const command = el("code", {}, "holdfast export");
      warn(`Only the first ${number(MAX_EXPORTED_ROWS)} rows were exported. Use `, command, " to export all rows.");
    }
    return all;
  }

  /** @param {string} next the token of the next page; empty on the last one */
  #offer(next) {
    const { path, query } = this.address;
    const { from, ...others } = Object.fromEntries(query);
    const links = [
      from && el("a", { href: href(path, others), "aria-keyshortcuts": "[" }, "First page"),
      next && el("a", { href: href(path, { ...others, from: next }), "aria-keyshortcuts": "]" }, "Next page"),
    ];
    // Replacing a link would take the focus from it.
    if (!this.pager.isEqualNode(el("nav", PAGER, links))) {
      fill(this.pager, links);
    }
  }
}

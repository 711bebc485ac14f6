// What all lists that take scans share: the scan field, the scans that wait for the node or for the user, and the
// quantity fields. The draft holds all state; a subclass shows its entries as rows.
import { CallError, newId } from "../calls.js";
import { el, fill } from "../dom.js";
import { parseQuantity, Slip } from "../forms/fields.js";
import { loadItems } from "../items.js";
import { ledgerNow } from "../live.js";
import { counted, nameText } from "../words.js";
import { isKnownCode, matchesOf, matchScan, UnclearCode } from "./codes.js";
import { firstTimeOf, lotEntries, lotKey, unitsIn, unitsOfLine, whenDraftsChange } from "./draft.js";
import { expiryOf, labelText } from "./gs1.js";
import { isUndecided, takeScans, unlessScanned } from "./scanner.js";

/** @typedef {import('./draft.js').Content} Content */
/** @typedef {import('./draft.js').Draft} Draft */
/** @typedef {import('./draft.js').Entry} Entry */
/** @typedef {import('./draft.js').Scan} Scan */
/** @typedef {import('./codes.js').Match} Match */

/**
 * @typedef {object} Options
 * @property {boolean} [acceptsNew] an unknown code is offered as a new SKU
 * @property {boolean} [outlivesTask] the list is on a page, so unrecognized scans can stay in it after a submission
 * @property {(sku: string, lot?: string) => Promise<void>} [check] throws a Slip to reject a scan
 * @property {(sku: string) => Promise<string | false>} [question] why the user must confirm a SKU that is not listed yet
 * @property {'named' | 'dated'} [lots] lines can name lots; a dated lot can be a new one
 * @property {() => void} [onChange]
 */

const RETRY_MS = 1000;
const SUGGEST_AFTER_MS = 200;
const VIBRATION_MS = 200;
/** That of EAN-8. */
const MIN_BARCODE_LENGTH = 8;
let lists = 0;

/** Whether a text can be a quantity, or its beginning, rather than a code. @param {string} text */
export const mayBeQuantity = (text) => text.trim().length < MIN_BARCODE_LENGTH && !/\p{L}/u.test(text);

/** @param {string} text @param {string} label */
export function enteredQuantity(text, label) {
  if (text.trim().length >= MIN_BARCODE_LENGTH) {
    throw new Slip(`${label}: “${text}” looks like a barcode that was scanned into the wrong field.`);
  }
  return parseQuantity(text, label);
}

export class ScanList {
  /** The entries that review() has last returned. @type {Entry[]} */
  reviewed = [];
  /** Codes that were accepted before need no node. @type {Map<string, Match>} */
  #matches = new Map();
  #matching = Promise.resolve();
  #retryTimer = 0;
  /** Why the waiting scans could not be looked up. */
  #outage = "";
  #shownProblems = "";

  /** A subclass must call start() last. @param {Draft} draft @param {Options} options */
  constructor(draft, options) {
    this.draft = draft;
    this.options = options;
    this.takesLots = options.lots !== undefined;
    this.suggestions = el("datalist", { id: `suggestions-${++lists}` });
    this.scanner = el("input", {
      name: "scan",
      list: this.suggestions.id,
      placeholder: "Scan, or type and press Enter",
      autocomplete: "off",
      autocapitalize: "off",
      spellcheck: "false",
      enterkeyhint: "enter",
      maxlength: 255,
      onkeydown: (event) => event.key === "Enter" && !event.isComposing && (event.preventDefault(), this.#takeTyped()),
      oninput: () => this.#suggestSoon(),
    });
    this.status = el("p", { class: "scanned", role: "status" });
    this.waiting = el("p", { class: "caution waiting", role: "status" });
    this.problems = el("ul", { class: "problems plain", "aria-live": "assertive" });
    this.node = el(
      "div",
      { class: "stack", "data-draft": draft.name },
      el(
        "div",
        { class: "scanner" },
        el("label", { class: "field" }, el("span", {}, "SKU, name or barcode"), this.scanner, this.suggestions),
        el("button", { type: "button", onclick: () => (this.#takeTyped(), this.scanner.focus()) }, "Add"),
      ),
      this.waiting,
      this.problems,
      this.status,
    );
    takeScans(this.node, (code, at) => (this.scan(code, at), true));
  }

  /** Shows the draft, and resumes its scans. @param {HTMLElement} rows @param {string[]} skus of rows that are not in the draft */
  start(rows, skus) {
    this.node.append(rows);
    const removed = new AbortController();
    let wasShown = false;
    const onChange = () => {
      wasShown ||= this.node.isConnected;
      if (wasShown && !this.node.isConnected) {
        removed.abort();
      } else {
        this.#show();
        if (this.#outage === "" && this.#nextScan()) {
          this.#matchLater(); // no tab may be looking it up, if it has returned from the draft's journal
        }
      }
    };
    whenDraftsChange(onChange, removed.signal);
    this.#matching = loadItems([...skus, ...this.draft.read().entries.map(({ sku }) => sku)]).then(onChange);
    void this.#matchSoon();
  }

  /* ---- for subclasses ---- */

  /** The key of the entry that a scan of this SKU adds to. May throw a Slip. @param {string} sku */
  keyFor(sku) {
    return sku;
  }

  /** Brings the rows up to date with the draft. */
  showEntries() {}

  /** The confirmation of a scan. @param {Entry} entry @param {number} units of its whole line */
  scannedText(entry, units) {
    return `${nameText(entry.sku)}: ${units}`;
  }

  /** Called after a SKU or a name was typed into the scan field, and counted. @type {(entry: Entry) => void} */
  onTyped = () => {};

  /**
   * Stores a typed quantity, which replaces the scans and their times. A running total keeps the time of its first units.
   * @param {string} key @param {string} sku @param {string} quantity
   */
  setQuantity(key, sku, quantity) {
    this.draft.update(({ entries }) => {
      const entry = entries.find((each) => each.key === key);
      const isRunning = entry?.isContinued && !entry.needsRecount;
      const start = isRunning ? {} : { firstAt: undefined, isContinued: undefined, needsRecount: undefined };
      const edited = { id: newId(), key, sku, quantity, at: ledgerNow(), isTotal: true, ...start };
      if (entry) {
        Object.assign(entry, edited);
      } else {
        entries.push(edited);
      }
    });
    fill(this.status);
  }

  /** @param {string} key @param {string} sku @param {import('../dom.js').Attributes} attributes */
  quantityInput(key, sku, attributes) {
    const store = () => this.setQuantity(key, sku, input.value);
    const input = el("input", {
      class: "number",
      inputmode: "numeric",
      autocomplete: "off",
      onfocus: () => input.select(),
      oninput: () => unlessScanned(store),
      ...attributes,
    });
    return input;
  }

  /** Leaves a field alone while keys arrive in it. @param {HTMLInputElement} input @param {string} text */
  showQuantity(input, text) {
    const hasFocus = document.activeElement === input;
    if (input.value !== text && !(hasFocus && isUndecided())) {
      input.value = text;
      if (hasFocus) {
        input.select();
      }
    }
  }

  /* ---- for tasks ---- */

  /** Stores the scan before anything else can fail. @param {string} code @param {number} at @param {Pick<Scan, 'isTyped' | 'quantityOf'>} [origin] */
  scan(code, at, origin) {
    if (this.node.contains(document.activeElement) && document.activeElement?.matches("input.number")) {
      this.scanner.focus({ preventScroll: true }); // digits that are typed next are not meant for that line
    }
    try {
      this.draft.addScan({ id: newId(), code, at, ...origin });
    } catch (error) {
      fill(this.waiting, `“${code}” was not counted. ${/** @type {Error} */ (error).message}`);
      navigator.vibrate?.(VIBRATION_MS);
      return;
    }
    void this.#matchSoon();
  }

  /** Looks up the waiting scans. Text that is still in the scan field counts as one. */
  async flush() {
    this.#takeTyped();
    await this.#matchSoon();
  }

  /** The entries for a preview. Throws a Slip if that would leave out a scan. */
  async review() {
    do {
      await this.flush();
    } while (this.#outage === "" && this.#nextScan());
    const { scans, entries, sent } = this.draft.read();
    if (sent.length > 0) {
      throw new Slip(
        "The previous part of this list is not confirmed yet. Wait for it, or see its notification. Reload the page to show that again.",
      );
    }
    if (this.#nextScan()) {
      throw new Slip(`Some scans could not be looked up: ${this.#outage}. They are kept. Try again in a moment.`);
    }
    if (scans.length > 0 && !this.options.outlivesTask) {
      throw new Slip(
        `${counted(scans.length, "scan is", "scans are")} not counted. Resolve or dismiss each of them first.`,
      );
    }
    this.reviewed = entries;
    return entries;
  }

  /** Whether scans have arrived since review(). */
  get isAheadOfReview() {
    return (
      this.#nextScan() !== undefined || JSON.stringify(this.draft.read().entries) !== JSON.stringify(this.reviewed)
    );
  }

  /* ---- from scans to entries ---- */

  /** Enter in an empty field does nothing. */
  #takeTyped() {
    const code = this.scanner.value;
    this.scanner.value = "";
    fill(this.suggestions);
    if (code.trim() !== "") {
      this.scan(code, ledgerNow(), { isTyped: true });
    }
  }

  #nextScan() {
    return this.draft.read().scans.find((scan) => scan.problem === undefined);
  }

  /** A scanner is faster than the node, so lookups take turns. */
  #matchSoon() {
    this.#matching = this.#matching.then(() => this.#matchAll()).catch(reportError);
    return this.#matching;
  }

  #matchLater() {
    clearTimeout(this.#retryTimer);
    this.#retryTimer = setTimeout(() => this.node.isConnected && this.#matchSoon(), RETRY_MS);
  }

  async #matchAll() {
    clearTimeout(this.#retryTimer);
    for (let scan = this.#nextScan(); scan; scan = this.#nextScan()) {
      try {
        await this.#match(scan);
      } catch (error) {
        if (!(error instanceof CallError)) {
          throw error;
        }
        this.#outage = error.message;
        this.#matchLater();
        this.#show();
        return;
      }
    }
    if (this.#outage !== "") {
      this.#outage = "";
      this.#show();
    }
  }

  /** Throws a CallError if the scan has to wait for the node. @param {Scan} scan */
  async #match(scan) {
    try {
      if (scan.quantityOf) {
        await this.#checkQuantity(scan, scan.quantityOf);
        return;
      }
      const key = JSON.stringify([scan.code, scan.sku]);
      const known = this.#matches.get(key);
      const match = known ?? (await matchScan(scan, this.options.acceptsNew ?? false));
      if (known === undefined) {
        await Promise.all([this.options.check?.(match.sku, match.label?.lot), loadItems([match.sku])]);
        this.#matches.set(key, match);
      }
      const isListed = this.draft.read().entries.some(({ sku }) => sku === match.sku);
      const question = !isListed && !scan.isConfirmed && (await this.options.question?.(match.sku));
      if (question) {
        this.#editScans([scan], { problem: question, isQuestioned: true });
        navigator.vibrate?.(VIBRATION_MS);
        return;
      }
      // A slow scanner types into the scan field too, but it sends barcodes.
      const isByHand = Boolean(scan.isTyped) && !match.isBarcode;
      const entry = this.#count(scan, match, isByHand);
      if (entry && isByHand && !this.#nextScan()) {
        this.onTyped(entry);
      }
    } catch (error) {
      const mayPass = error instanceof CallError && (error.isPassing || error.code === "unauthenticated");
      if (mayPass || !(error instanceof Slip || error instanceof CallError)) {
        throw error;
      }
      const problem = error instanceof Slip ? error.message : `“${scan.code}” was not counted: ${error.message}.`;
      this.#editScans([scan], { problem, choices: error instanceof UnclearCode ? error.choices : [] });
      navigator.vibrate?.(VIBRATION_MS);
    }
  }

  /** A number after a typed SKU is its quantity. If it is a known code too, only the user can tell. @param {Scan} scan @param {Entry} entry */
  async #checkQuantity(scan, { sku }) {
    if (await isKnownCode(scan.code)) {
      this.#editScans([scan], {
        problem: `“${scan.code}” is also a SKU or a barcode. Is it the quantity of ${nameText(sku)}?`,
      });
      navigator.vibrate?.(VIBRATION_MS);
    } else {
      this.draft.update((content) => (content.scans = content.scans.filter(({ id }) => id !== scan.id)));
    }
  }

  /** Takes back the quantities that were codes. Units that were scanned since stay. @param {Scan[]} scans */
  #restoreQuantities(scans) {
    this.draft.update(({ entries }) => {
      for (const { code, quantityOf } of scans) {
        const entry = entries.find(({ key }) => key === quantityOf?.key);
        if (entry && quantityOf && unitsIn(entry) >= Number(code)) {
          Object.assign(entry, { id: newId(), quantity: String(unitsIn(entry) - Number(code) + unitsIn(quantityOf)) });
        }
      }
    });
  }

  /** The row for a scanned lot: one without a name, or else the lot's own. @param {Entry[]} entries @param {Match} match */
  #lotRowFor(entries, { sku, label }) {
    const lineKey = this.keyFor(sku);
    if (!this.takesLots || !label?.lot) {
      return { lineKey };
    }
    const [name, expires] = [label.lot, this.options.lots === "dated" ? expiryOf(label) : ""];
    const lots = lotEntries(entries, lineKey).map(({ lot }) => lot);
    const unnamed = lots.find((lot) => lot.name === "");
    const own = lots.find((lot) => lot.name === name && (expires === "" || lot.expires === expires));
    return { lineKey, lot: unnamed || !own ? { row: unnamed?.row ?? newId(), name, expires } : own };
  }

  /** @param {Scan} scan @param {Match} match @param {boolean} isByHand */
  #count(scan, match, isByHand) {
    const { sku, label } = match;
    /** @type {Entry | undefined} */
    let entry;
    this.draft.update((content) => {
      if (!content.scans.some(({ id }) => id === scan.id)) {
        return; // another tab has counted it, or it was discarded
      }
      const { lineKey, lot } = this.#lotRowFor(content.entries, match);
      const key = lot ? lotKey(lineKey, lot.row) : lineKey;
      const before = content.entries.find((each) => each.key === key);
      const earlier = parseQuantity(before?.quantity.trim() || "0", `Quantity of ${nameText(sku)}`);
      // A scan that names the lot of units that were already entered does not add another one.
      const units = before?.lot?.name === "" ? earlier || 1 : earlier + 1;
      const at = Math.max(scan.at, before?.at ?? 0);
      const firstAt = before && earlier > 0 ? Math.min(scan.at, firstTimeOf(before)) : scan.at;
      const isContinued = earlier > 0 && (isByHand || before?.isTotal || before?.isContinued);
      const marks = { isScanned: true, isContinued, isConfirmed: scan.isConfirmed ?? before?.isConfirmed };
      entry = { id: newId(), ...before, key, sku, quantity: String(units), at, firstAt, ...marks, lot };
      content.entries = [...content.entries.filter((each) => each !== before), entry];
      content.scans = content.scans.filter(({ id }) => id !== scan.id);
      fill(
        this.status,
        this.scannedText(entry, unitsOfLine(content.entries, lineKey)),
        label && `. Read: ${labelText(label)}.`,
        label?.lot && !lot && " This list does not record lots.",
      );
    });
    return entry;
  }

  /** @param {Scan[]} scans @param {Partial<Scan>} values */
  #editScans(scans, values) {
    const ids = new Set(scans.map(({ id }) => id));
    this.draft.update((content) => content.scans.forEach((scan) => ids.has(scan.id) && Object.assign(scan, values)));
  }

  /* ---- showing ---- */

  #show() {
    const { scans, entries, sent } = this.draft.read();
    if (entries.length === 0) {
      fill(this.status);
    }
    const waiting = scans.filter((scan) => scan.problem === undefined).length;
    fill(
      this.waiting,
      waiting > 0 &&
        this.#outage !== "" &&
        `${counted(waiting, "scan is", "scans are")} stored in this browser, and will be counted when the node responds. You can keep scanning. `,
      sent.length > 0 && "Waiting for the ledger to confirm the lines that were sent.",
    );
    this.#showProblems(scans.filter((scan) => scan.problem !== undefined));
    this.showEntries();
    this.options.onChange?.();
  }

  /** One message for each code. It stays, because the user may be looking at the shelf. @param {Scan[]} scans */
  #showProblems(scans) {
    if (this.#shownProblems !== JSON.stringify(scans)) {
      this.#shownProblems = JSON.stringify(scans);
      const codes = [...new Set(scans.map(({ code }) => code))];
      fill(
        this.problems,
        codes.map((code) => this.#problem(scans.filter((scan) => scan.code === code))),
      );
    }
  }

  /** @param {Scan[]} scans of one code */
  #problem(scans) {
    const { code, problem, choices = [], isQuestioned, quantityOf } = scans[0];
    /** @param {string} label @param {Partial<Scan>} answer without a SKU, the code is looked up again */
    const retry = (label, answer) => {
      const onclick = () => {
        this.#restoreQuantities(scans);
        this.#editScans(scans, {
          ...answer,
          quantityOf: undefined,
          problem: undefined,
          choices: undefined,
          isQuestioned: undefined,
        });
        this.scanner.focus();
        void this.#matchSoon();
      };
      return el("button", { type: "button", onclick }, label);
    };
    const dismiss = () => {
      this.draft.update((content) => (content.scans = content.scans.filter((scan) => scan.code !== code)));
      this.scanner.focus();
    };
    const decline = (/** @type {string} */ label) => el("button", { type: "button", onclick: dismiss }, label);
    const buttons = [
      ...(quantityOf ? [decline("It is the quantity"), retry("It is the next SKU", {})] : []),
      ...(isQuestioned ? [decline("Leave it out"), retry("Count it too", { isConfirmed: true })] : []),
      ...choices.map(({ sku, label }) => retry(label, { sku })),
    ];
    return el(
      "li",
      {},
      el(
        "div",
        { class: "answers" },
        el("span", {}, scans.length > 1 && `${scans.length} scans: `, problem),
        buttons.length > 0 ? buttons : retry("Try again", { sku: undefined }),
      ),
      el("button", { type: "button", class: "quiet", "aria-label": `Dismiss ${code}`, onclick: dismiss }, "✕"),
    );
  }

  #suggestSoon() {
    const text = this.scanner.value;
    setTimeout(async () => {
      if (text.trim() !== "" && text === this.scanner.value) {
        const [matches] = await Promise.allSettled([matchesOf(text)]); // the lookup after Enter reports a failure
        const choices = matches.status === "fulfilled" && text === this.scanner.value ? matches.value : [];
        fill(
          this.suggestions,
          choices.map(({ sku, label }) => el("option", { value: sku }, label)),
        );
      }
    }, SUGGEST_AFTER_MS);
  }
}

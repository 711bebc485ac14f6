// The part of a form that shows how a file is read, and lets the user change that. After each change the node reads
// the file again, so the rows always come from the same code as those of the holdfast command.
import { el, fill } from "../dom.js";
import { checkField, field, selectField, Slip } from "../forms/fields.js";
import { action } from "../page.js";
import { counted, number } from "../words.js";
import { Choices } from "./choices.js";
import { stopsOf } from "./questions.js";
import { readTable } from "./upload.js";
import { FIELD_LABELS, fieldLabel, sentenceOf, SETTINGS } from "./wording.js";

/** @typedef {import('./upload.js').Options} Options */
/** @typedef {import('./upload.js').Reading} Reading */

const SAMPLES = 3;
const UNANSWERED = "Nothing was changed. Answer the question about the file first.";

/** @param {Reading} reading */
function rowsOf({ levels = [], items = [], counts, costs }) {
  return counts ?? costs ?? (levels.length > 0 ? levels : items);
}

/** The first values of a field, as they were understood. @param {Reading} reading @param {string} name */
function sampleOf(reading, name) {
  if (name === "exported") {
    return "Each row's values at the time of the export";
  }
  const isItemField = name === "item_name" || name === "barcode";
  const key = { item_name: "name", unit_cost: "cost" }[name] ?? name.replace(/_(.)/g, (_, next) => next.toUpperCase());
  /** @type {Record<string, any>[]} */
  const rows = (isItemField ? (reading.items ?? []) : rowsOf(reading)).slice(0, SAMPLES);
  return rows
    .map((row) => row[key] ?? row.policy?.[key] ?? row.lots?.[0]?.[key] ?? "–")
    .map((value) => (typeof value === "number" ? number(value) : value))
    .join(", ");
}

/** @param {import('./wording.js').Setting} setting @param {string | true | undefined} value */
function settingField({ option, label, isFlag, choices, example }, value) {
  const name = `option-${option}`;
  if (isFlag) {
    return checkField(label, name, value === true);
  }
  return choices
    ? selectField(label, name, [["", "Automatic"], ...Object.entries(choices)], String(value))
    : field(label, name, { value, placeholder: example, maxlength: 4096 });
}

export class FileForm {
  #choices = new Choices();
  /** The newest request, which may still be in flight. @type {{key: string, reading: Promise<Reading>} | undefined} */
  #latest;
  /** @type {Reading | undefined} */
  #shown;
  /** @type {(reading: Reading) => void} */
  #listener = () => {};
  #status = el("p", { role: "status", tabindex: -1 });
  #problem = el("p", { class: "told", role: "alert" });
  #stops = el("div", { class: "stack" });
  #columns = el("div", { class: "fields mapping" });
  #notes = el("ul", { class: "notes" });
  #settings = el("div", { class: "fields mapping" });

  /** Options that come from other fields of the form. Empty ones are left out. @type {Options} */
  fixed = {};
  /** The recalled and expired lots that an unread column could name. @type {import('./upload.js').BlockedLot[]} */
  blockedLots = [];

  /** @param {File} file @param {import('./upload.js').Purpose} purpose */
  constructor(file, purpose) {
    this.file = file;
    this.purpose = purpose;
    const reset = action("Reset all choices", "", () => this.#change(() => void (this.#choices = new Choices())));
    this.node = el(
      "div",
      { class: "file-form" },
      this.#status,
      this.#problem,
      this.#stops,
      this.#columns,
      this.#notes,
      el("details", {}, el("summary", {}, "More options"), this.#settings, reset),
    );
  }

  /** Calls the listener with the reading that is shown, and with each later one. @param {(reading: Reading) => void} listener */
  follow(listener) {
    this.#listener = listener;
    if (this.#shown) {
      listener(this.#shown);
    }
  }

  /** Reads the file with the current choices, and shows the result. Throws a Slip if the node cannot read it. */
  read() {
    const fixed = Object.entries(this.fixed).filter(([, value]) => value !== "");
    const options = { ...this.#choices.options, ...Object.fromEntries(fixed) };
    const key = JSON.stringify([options, this.blockedLots]);
    if (this.#latest?.key !== key) {
      this.#latest = { key, reading: this.#readAfter(this.#latest?.reading, options, key) };
    }
    return this.#latest.reading;
  }

  /** Like read(), but also throws a Slip unless the file has rows and no stops. */
  async rows() {
    const reading = await this.read();
    if (reading.stops.some(({ remedies }) => remedies.length > 0)) {
      throw new Slip(UNANSWERED);
    }
    if (reading.stopCount > 0) {
      throw new Slip(`Nothing was changed. The file has ${counted(reading.stopCount, "problem")}.`);
    }
    if (rowsOf(reading).length === 0) {
      throw new Slip("This file has no rows.");
    }
    return reading;
  }

  /** Shows questions that arise from the ledger, and throws a Slip if there are any. @param {Reading} reading @param {import('./upload.js').Stop[]} stops */
  ask(reading, stops) {
    this.#showStops({ ...reading, stops, stopCount: stops.length });
    if (stops.length > 0) {
      throw new Slip(UNANSWERED);
    }
  }

  /** One request at a time, because a node reads few files at once. @param {Promise<Reading> | undefined} previous @param {Options} options @param {string} key */
  async #readAfter(previous, options, key) {
    this.node.ariaBusy = "true";
    await Promise.allSettled([previous]);
    try {
      const reading = await readTable(this.file, this.purpose, options, this.blockedLots);
      if (this.#latest?.key === key) {
        this.#show(reading);
        this.node.ariaBusy = "false";
      }
      return reading;
    } catch (error) {
      if (this.#latest?.key === key) {
        this.#latest = undefined; // so that it is tried again
        this.node.ariaBusy = "false";
      }
      throw error;
    }
  }

  /** @param {() => void | Promise<void>} change updates the choices */
  async #change(change) {
    fill(this.#problem);
    try {
      await change();
      await this.read();
    } catch (error) {
      if (!(error instanceof Slip)) {
        throw error;
      }
      fill(this.#problem, error.message);
    }
  }

  /** @param {Reading} reading */
  #showStops(reading) {
    fill(
      this.#stops,
      stopsOf(reading, this.file.name, (chosen) =>
        this.#change(async () => (await chosen).forEach(({ option, value }) => this.#choices.answer(option, value))),
      ),
    );
  }

  /** @param {Reading} reading */
  #show(reading) {
    const focused = this.node.contains(document.activeElement) ? document.activeElement : null;
    const rows = counted(rowsOf(reading).length, "row was", "rows were");
    fill(this.#status, reading.stopCount > 0 ? "The file cannot be used as it is." : `${rows} read.`);
    this.#showStops(reading);
    const columns = (reading.columns ?? []).filter(({ name, heading }) => name in FIELD_LABELS || heading);
    fill(this.#columns, reading.headings.length > 0 && columns.map((column) => this.#columnField(column, reading)));
    fill(
      this.#notes,
      reading.notes
        .filter((note) => !note.startsWith("columns read:"))
        .map((note) => el("li", {}, sentenceOf(note, this.file.name))),
    );
    this.#showSettings();
    if (focused && !focused.isConnected) {
      const successor = this.node.querySelector(`[name="${focused.getAttribute("name")}"]`);
      (successor instanceof HTMLElement ? successor : this.#status).focus();
    }
    this.#shown = reading;
    this.#listener(reading);
  }

  /** @param {{name: string, heading?: string}} column @param {Reading} reading */
  #columnField({ name, heading }, reading) {
    /** @type {[string, string][]} */
    const choices = [...new Set([...reading.headings, heading ?? ""])].filter(Boolean).map((each) => [each, each]);
    // A file whose header is not recognized yet has no columns that are read.
    const chosen = heading ?? reading.headings.find((each) => this.#choices.isMapped(name, each));
    return el(
      "div",
      { onchange: ({ target }) => this.#change(() => this.#choices.map(name, target.value, heading)) },
      selectField(fieldLabel(name), `column-${name}`, [["", "Not imported"], ...choices], chosen),
      el("small", { class: "sample" }, heading && sampleOf(reading, name)),
    );
  }

  #showSettings() {
    const { options } = this.#choices;
    const settings = SETTINGS.filter(({ stockOnly }) => !stockOnly || this.purpose === "import");
    fill(
      this.#settings,
      settings.map((setting) => {
        const node = settingField(setting, options[setting.option]);
        node.addEventListener("change", ({ target }) => {
          const { checked, value } = /** @type {HTMLInputElement} */ (target);
          void this.#change(() => this.#choices.set(setting.option, setting.isFlag ? checked || "" : value.trim()));
        });
        return node;
      }),
    );
  }
}

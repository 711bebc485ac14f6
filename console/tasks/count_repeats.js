// Asks for each SKU that was submitted to a count before whether its new quantity adds to that or replaces it.
import { el, fill } from "../dom.js";
import { radioField, Slip } from "../forms/fields.js";
import { itemLabel, loadItems } from "../items.js";
import { action } from "../page.js";
import { counted, nameText, number, timeText } from "../words.js";

/** @typedef {import('../messages.d.ts').CountedLine} CountedLine */
/** @typedef {{line: CountedLine, quantity: number}} Repeat */

const MAX_SHOWN = 200;

/** A choice holds only for the submission that the user has seen. @param {CountedLine} line */
const stateOf = (line) => JSON.stringify([line.sku, line.counted, line.countedAt, line.actor, line.posted]);

/** The basis of a submission: what others have submitted for its SKUs. @param {{sku: string}[]} lines @param {CountedLine[]} submitted */
export function submissionBasis(lines, submitted) {
  const skus = new Set(lines.map(({ sku }) => sku));
  return submitted
    .filter(({ sku }) => skus.has(sku))
    .map(stateOf)
    .join();
}

/** There is no default, because either one would miscount silently. */
export class RepeatChoices {
  node = el("div", { class: "repeats stack", hidden: true });
  /** "add" or "replace", by stateOf. @type {Map<string, string>} */
  #chosen = new Map();

  /**
   * Returns the earlier lines that are added to, by SKU. Throws a Slip until each repeated SKU has a choice.
   * @param {{sku: string, quantity: number}[]} lines @param {Map<string, CountedLine>} earlier
   */
  async addedTo(lines, earlier) {
    const repeats = lines.flatMap(({ sku, quantity }) => {
      const line = earlier.get(sku);
      return line ? [{ line, quantity }] : [];
    });
    const open = repeats.filter(({ line }) => !this.#chosen.has(stateOf(line)));
    // Those without a choice come first if not all fit.
    const shown = (repeats.length > MAX_SHOWN && open.length > 0 ? open : repeats).slice(0, MAX_SHOWN);
    await loadItems(shown.map(({ line }) => line.sku));
    this.#show(repeats, shown);
    if (open.length > 0) {
      throw new Slip(
        `${counted(open.length, "SKU was", "SKUs were")} submitted before. Choose whether to add or to replace.`,
      );
    }
    const added = repeats.filter(({ line }) => this.#chosen.get(stateOf(line)) === "add");
    return new Map(added.map(({ line }) => [line.sku, line]));
  }

  /** @param {Repeat[]} repeats @param {Repeat[]} shown */
  #show(repeats, shown) {
    /** @param {string} way */
    const chooseAll = (way) => {
      repeats.forEach(({ line }) => this.#chosen.set(stateOf(line), way));
      this.node.querySelectorAll("input").forEach((input) => (input.checked = input.value === way));
    };
    this.node.hidden = repeats.length === 0;
    fill(
      this.node,
      el("p", { class: "note" }, "Add the units of another shelf. Replace the quantity after a recount."),
      shown.map((repeat, i) => this.#row(repeat, i)),
      repeats.length > shown.length && el("p", {}, `${counted(repeats.length - shown.length, "SKU")} not shown.`),
      repeats.length > 1 &&
        el(
          "div",
          { class: "answers" },
          action("Add all", "", () => chooseAll("add")),
          action("Replace all", "", () => chooseAll("replace")),
        ),
    );
  }

  /** @param {Repeat} repeat @param {number} index */
  #row({ line, quantity }, index) {
    const choice = radioField(`New quantity of ${nameText(line.sku)}`, `earlier${index}`, [
      ["add", `Add (total ${number(line.counted + quantity)})`],
      ["replace", `Replace (total ${number(quantity)})`],
    ]);
    for (const input of choice.querySelectorAll("input")) {
      input.checked = input.value === this.#chosen.get(stateOf(line));
      input.addEventListener("change", () => this.#chosen.set(stateOf(line), input.value));
    }
    const before = `${line.actor || "Someone"} counted ${number(line.counted)} at ${timeText(line.countedAt ?? "")}.`;
    const about = el("div", {}, itemLabel(line.sku), el("small", {}, `${before} You counted ${number(quantity)}.`));
    return el("div", { class: "repeat", "data-sku": line.sku }, about, choice);
  }
}

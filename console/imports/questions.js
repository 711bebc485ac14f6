// Shows the stops of a reading. A stop that an option resolves becomes a question with its possible answers.
import { el } from "../dom.js";
import { selectField, Slip } from "../forms/fields.js";
import { warehouseField, warehouseOf } from "../forms/warehouse_field.js";
import { action } from "../page.js";
import { counted } from "../words.js";
import { groupBy } from "./groups.js";
import { fieldLabel, remedyLabel, sentenceOf } from "./wording.js";

/** @typedef {import('./upload.js').Remedy} Remedy */
/** @typedef {import('./upload.js').Stop} Stop */
/** Takes the chosen remedies, whose promise rejects with a Slip if an entry is invalid. @typedef {(chosen: Promise<Remedy[]>) => void} OnAnswer */

const MAX_LINES_SHOWN = 3;

/** A control for the value that a remedy lacks. @param {Remedy} remedy @param {string} name @param {string[]} headings */
function blankField({ needs, value = "" }, name, headings) {
  const subject = value.slice(0, -1); // without the "="
  if (needs === "column") {
    /** @type {[string, string][]} */
    const choices = headings.filter(Boolean).map((heading) => [heading.replaceAll(",", ""), heading]);
    return selectField(`Column for ${fieldLabel(subject)}`, name, [["", "Choose…"], ...choices]);
  }
  // No warehouse is proposed, so that a hasty click cannot put several locations into the first one.
  return warehouseField(subject ? `Warehouse for “${subject}”` : "Warehouse for rows without one", name, 0);
}

/** @param {Remedy[]} blanks @param {string[]} names of their controls @param {HTMLElement} node @returns {Promise<Remedy[]>} */
async function filledIn(blanks, names, node) {
  const data = new FormData(node.closest("form") ?? undefined);
  if (names.some((name) => data.get(name) === "")) {
    throw new Slip("Make a choice in each list first.");
  }
  const filled = [];
  for (const [i, { option, value = "", needs }] of blanks.entries()) {
    const entry = needs === "column" ? data.get(names[i]) : await warehouseOf(data, names[i]);
    filled.push({ option, value: `${value}${entry}` });
  }
  return filled;
}

/** @param {string[]} texts @param {Remedy[]} remedies @param {string} id @param {string[]} headings @param {OnAnswer} onAnswer */
function question(texts, remedies, id, headings, onAnswer) {
  const blanks = remedies.filter(({ needs }) => needs);
  const names = blanks.map((_, i) => `${id}-${i}`);
  const more = texts.length - MAX_LINES_SHOWN;
  /** @type {HTMLElement} */
  const node = el(
    "div",
    { class: "caution question", role: "group", "aria-labelledby": id },
    texts.slice(0, MAX_LINES_SHOWN).map((text, i) => el("p", { id: i === 0 && id }, text)),
    more > 0 && el("p", {}, `The same applies to ${counted(more, "more line")}.`),
    blanks.length > 0 &&
      el(
        "div",
        { class: "fields" },
        blanks.map((remedy, i) => blankField(remedy, names[i], headings)),
      ),
    el(
      "div",
      { class: "remedies" },
      blanks.length > 0 && action("Use this choice", "", () => onAnswer(filledIn(blanks, names, node))),
      remedies
        .filter(({ needs }) => !needs)
        .map((remedy) => action(remedyLabel(remedy), "", () => onAnswer(Promise.resolve([remedy])))),
    ),
  );
  return node;
}

/** Stops with the same answers are asked once. @param {import('./upload.js').Reading} reading @param {string} fileName @param {OnAnswer} onAnswer */
export function stopsOf({ stops, stopCount, headings }, fileName, onAnswer) {
  const textsOf = (/** @type {Stop[]} */ some) => some.map(({ text }) => sentenceOf(text, fileName));
  const faults = textsOf(stops.filter(({ remedies }) => remedies.length === 0));
  const answerable = stops.filter(({ remedies }) => remedies.length > 0);
  const alike = [...groupBy(answerable, ({ remedies }) => JSON.stringify(remedies)).values()];
  return [
    ...alike.map((some, i) => question(textsOf(some), some[0].remedies, `answer${i}`, headings, onAnswer)),
    faults.length > 0 &&
      el(
        "p",
        { class: "told" },
        faults.map((text) => el("span", {}, text)),
      ),
    stopCount > stops.length &&
      el("p", {}, `${counted(stopCount - stops.length, "more problem is", "more problems are")} not shown.`),
  ];
}

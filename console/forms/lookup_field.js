// The field for a SKU, a lot or a channel, in forms and in filters. It makes suggestions, and says if it does not know
// what was typed.
import { CallError, newId } from "../calls.js";
import { el, fill } from "../dom.js";
import { knownChannels, skuLookup, suggestionsIn, UnknownName } from "../lookups.js";
import { nameText } from "../words.js";
import { field, Slip, textOf, trimmedOf } from "./fields.js";

/** @typedef {import('../dom.js').Attributes} Attributes */
/** @typedef {import('../lookups.js').Lookup} Lookup */

const MAX_CHANNEL_LENGTH = 64;

/** Gives an input a list of suggestions that follows its text. Returns that list. @param {HTMLInputElement} input @param {Lookup['suggest']} suggest */
export function suggestionsFor(input, suggest) {
  const list = el("datalist", { id: newId() });
  const update = async () => {
    const text = input.value;
    const suggestions = await suggest(text).catch((error) => {
      if (error instanceof CallError) {
        return []; // the page or the preview reports the failure
      }
      throw error;
    });
    if (text === input.value) {
      fill(
        list,
        suggestions.map(({ value, label }) => el("option", { value }, label)),
      );
    }
  };
  Object.entries({ list: list.id, autocomplete: "off", autocapitalize: "off", spellcheck: "false" }).forEach(
    ([name, value]) => input.setAttribute(name, value),
  );
  ["focus", "input"].forEach((type) => input.addEventListener(type, update));
  return list;
}

/** The text's spelling in the ledger, or the text and what is wrong with it. @param {Lookup} lookup @param {string} text */
async function resolved(lookup, text) {
  try {
    return { value: text === "" ? "" : await lookup.resolve(text) };
  } catch (error) {
    if (error instanceof Slip || error instanceof CallError) {
      return { value: text, slip: error instanceof Slip ? error : undefined }; // the page reports a failed call
    }
    throw error;
  }
}

/**
 * The input of a filter. `onValue` gets the ledger's spelling of the text, or the text itself if it is unknown.
 * @param {Lookup} lookup @param {Attributes} attributes
 * @param {'input' | 'change'} when the event after which the text is looked up
 * @param {(value: string, isInitial: boolean) => void} onValue
 */
export function lookupFilter(lookup, attributes, when, onValue) {
  const input = el("input", { type: "search", class: "finder", maxlength: 255, "data-lookup": true, ...attributes });
  const note = el("p", { class: "note lookup", role: "status" });
  /** @param {string} choice */
  const button = (choice) =>
    el("button", { type: "button", onclick: () => ((input.value = choice), void apply(false)) }, nameText(choice));
  /** @param {boolean} isInitial */
  async function apply(isInitial) {
    const text = input.value;
    const { value, slip } = await resolved(lookup, text);
    if (text !== input.value) {
      return;
    }
    if (slip instanceof UnknownName) {
      fill(note, slip.problem, slip.choices.length > 0 && " Did you mean: ", slip.choices.map(button));
    } else {
      fill(note, slip?.message ?? (value !== text.trim() && value !== text && `Showing ${nameText(value)}.`));
    }
    onValue(value, isInitial);
  }
  input.addEventListener(when, () => void apply(false));
  if (input.value !== "") {
    void apply(true);
  }
  return { input, nodes: [input, suggestionsFor(input, lookup.suggest), note] };
}

/** @param {string} label @param {string} name @param {Lookup['suggest']} suggest @param {Attributes} attributes @param {import('../dom.js').Child[]} more */
export function suggestingField(label, name, suggest, attributes, ...more) {
  const labelled = field(label, name, attributes, ...more);
  labelled.append(suggestionsFor(/** @type {HTMLInputElement} */ (labelled.querySelector("input")), suggest));
  return labelled;
}

/** For a SKU that exists. */
export const skuField = () =>
  suggestingField("SKU", "sku", skuLookup.suggest, {
    required: true,
    autofocus: true,
    placeholder: "SKU, name or barcode",
    "data-barcode": true,
  });

/** Throws a Slip unless skuField stands for one SKU. @param {FormData} data */
export async function skuOf(data) {
  trimmedOf(data, "sku", "SKU");
  return skuLookup.resolve(textOf(data, "sku"));
}

/** Any channel is valid, so a preview asks about a look-alike with channelDoubt. @param {Attributes} attributes @param {import('../dom.js').Child[]} more */
export function channelField(attributes, ...more) {
  const own = { maxlength: MAX_CHANNEL_LENGTH, ...attributes };
  return suggestingField("Channel", "channel", suggestionsIn(knownChannels()), own, ...more);
}

// What the forms that edit settings share. They send only the fields that the user has edited, so that they cannot undo
// someone else's change, and they ask if someone else has changed one of those fields too.
import { Slip } from "./fields.js";

/** @typedef {import('./task_dialog.js').Change} Change */
/** A field of a form. Two values are equal if their texts are. @typedef {{label: string, text?: (value: any) => string}} Part */

/** @param {unknown} value */
const plainText = (value) => (typeof value === "boolean" ? (value ? "yes" : "no") : String(value ?? ""));

/**
 * The fields to send, and their part of the plan. Throws a Slip if there are none.
 * @template {Record<string, unknown>} Values
 * @param {Record<string, Part>} parts by field name
 * @param {Record<string, unknown>} shown what the form started with
 * @param {Record<string, unknown>} current
 * @param {Values} wanted what the form has now; a field that it lacks stays
 */
export function planEdits(parts, shown, current, wanted) {
  const edited = Object.entries(parts)
    .filter(([name]) => name in wanted)
    .map(([name, { label, text = plainText }]) => {
      const [was, is, will] = [shown, current, wanted].map((values) => text(values[name]));
      return { name, label, was, is, will };
    })
    .filter(({ was, is, will }) => will !== was && will !== is);
  if (edited.length === 0) {
    throw new Slip("There are no changes to save.");
  }
  const changes = edited.map(({ label, is, will }) => /** @type {Change} */ ([label, is || "none", will || "none"]));
  return {
    fields: /** @type {Partial<Values>} */ (Object.fromEntries(edited.map(({ name }) => [name, wanted[name]]))),
    changes,
    basis: JSON.stringify(changes),
    doubts: edited
      .filter(({ was, is }) => is !== was)
      .map(
        ({ label, was, is }) =>
          `Since you began this form, someone changed “${label}” from ${was || "none"} to ${is || "none"}. Saving replaces that.`,
      ),
  };
}

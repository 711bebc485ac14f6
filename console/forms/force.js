// Recording a movement that has already happened, although the ledger has too few units for it.
import { el } from "../dom.js";
import { checkField, field, hint, Slip, timeOf } from "./fields.js";

/** Too few units. A task that has `canForce` then offers to record the movement anyway. */
export class Shortage extends Slip {}

export function occurredField() {
  const about = hint("Optional. If the stock was counted since, the units are not removed a second time.");
  return field("When it happened", "occurredAt", { type: "datetime-local", step: 1 }, about);
}

/** Hidden until the task has met a shortage. */
export function forceFields() {
  const when = occurredField();
  const check = checkField("The units have already left. Record this anyway.", "force");
  when.hidden = true;
  check.addEventListener("input", (event) => (when.hidden = !(/** @type {HTMLInputElement} */ (event.target).checked)));
  return el("div", { class: "force", hidden: true }, check, when);
}

/** What `force` adds to a request and to its preview. @param {FormData} data @param {boolean} [isForced] */
export function forcing(data, isForced = data.has("force")) {
  const occurredAt = isForced ? timeOf(data, "occurredAt") : undefined;
  return {
    isForced,
    request: isForced ? { force: true, occurredAt } : {},
    suffix: isForced ? " anyway" : "",
    cautions: [
      isForced &&
        "This is recorded as forced, even if the units are reserved or missing. Orders may lose their units, and missing units become a shortfall that the next delivery repays.",
      occurredAt !== undefined && "A stock level that was set or counted since that time keeps its quantity.",
    ],
  };
}

// The time basis of a report, and the cut-off that keeps a closed period from changing.
import { select } from "../filter.js";
import { change, counted, fullTimeText } from "../words.js";

/** @typedef {import('../address.js').Address} Address */
/** @typedef {import('../messages.d.ts').GetReportResponse} Report */
/** The fields of a request. @typedef {{byOccurred?: boolean, cutOff?: string}} Basis */

const USUAL_CUT_OFF_DAYS = 5;
const OFFERED_CUT_OFF_DAYS = [1, 2, 3, USUAL_CUT_OFF_DAYS, 10, 15, 30];
const NO_CUT_OFF = "none";
const DAY_SECONDS = 86400;

/** @param {URLSearchParams} query */
const cutOffDays = (query) =>
  query.get("cutoff") === NO_CUT_OFF ? 0 : Number(query.get("cutoff")) || USUAL_CUT_OFF_DAYS;

/** @param {Address} address @param {boolean} [hasCutOff] @returns {Basis} */
export function basisOf({ query }, hasCutOff = false) {
  if (query.get("by") !== "occurred") {
    return {};
  }
  const seconds = hasCutOff ? Math.round(cutOffDays(query) * DAY_SECONDS) : 0;
  return seconds === 0 ? { byOccurred: true } : { byOccurred: true, cutOff: `${seconds}s` };
}

/** Controls for filterForm. @param {Address} address @param {boolean} [hasCutOff] */
export function basisChoice(address, hasCutOff = false) {
  const basis = select(address, "by", "Time basis", [
    ["", "By booking time"],
    ["occurred", "By time of occurrence"],
  ]);
  if (!hasCutOff) {
    return [basis];
  }
  const offered = [...new Set([...OFFERED_CUT_OFF_DAYS, cutOffDays(address.query) || USUAL_CUT_OFF_DAYS])];
  /** @type {[string, string][]} */
  const choices = offered
    .sort((a, b) => a - b)
    .map((days) => [days === USUAL_CUT_OFF_DAYS ? "" : String(days), `Cut-off: ${counted(days, "day")}`]);
  const cutOff = select(address, "cutoff", "Cut-off", [...choices, [NO_CUT_OFF, "No cut-off"]]);
  const offer = () => (cutOff.hidden = basis.value === "");
  basis.addEventListener("input", offer);
  offer();
  return [basis, cutOff];
}

/** Such as "5 days". @param {string} cutOff */
export const cutOffText = (cutOff) => counted(Number.parseFloat(cutOff) / DAY_SECONDS, "day");

/** @param {Basis} basis */
export function basisText({ byOccurred, cutOff }) {
  if (!byOccurred) {
    return "By booking time: a sale that was reported late counts on the day when it was booked.";
  }
  const limit = cutOff ? `, but at most ${cutOffText(cutOff)} before it was booked` : "";
  return `By time of occurrence: a sale that was reported late counts on the day when it was made${limit}.`;
}

/** Whether a report with a cut-off can still change. @param {Report} report with its totals */
export function finalityText({ isFinal, finalAt, totals }) {
  if (isFinal) {
    return "Final: late reports no longer change these figures.";
  }
  const levels = counted(totals?.movements?.provisionalLevels ?? 0, "stock level depends", "stock levels depend");
  return finalAt
    ? `Not final until ${fullTimeText(finalAt)}.`
    : `Not final: ${levels} on history from before ledger version 8, or on purged history.`;
}

/** @param {import('../messages.d.ts').MovementSummary | undefined} totals */
export function lateUnitsText(totals) {
  const units = [change(totals?.lateAdded ?? 0), change(totals?.lateRemoved ?? 0)].filter(Boolean);
  return units.length > 0 && `The cut-off moved in ${units.join(" and ")} units that occurred before this period.`;
}

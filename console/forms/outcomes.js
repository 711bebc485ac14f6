// What becomes of a command after its preview: the messages for each outcome, and the retry of one without a reply.
import { href } from "../address.js";
import { CallError, forget, needsRetry, send, unanswered } from "../calls.js";
import { el, fill } from "../dom.js";
import { sendRenewed } from "../imports/basis.js";
import { tell, warn } from "../notices.js";
import { Draft, drafts } from "../scanning/draft.js";
import { assumedLotsText, noteOf, warningsOf } from "../warnings.js";
import { nameText, word } from "../words.js";
import { renewBasis } from "./basis.js";

/** @typedef {import('../calls.js').Command} Command */
/** @typedef {import('../calls.js').Outcome} Outcome */
/** @typedef {import('./task_dialog.js').Plan} Plan */

const MAX_FAILED_LINES_SHOWN = 5;
const RESEND_SCANS_MS = 2000;
const MAY_BE_APPLIED = "It may have been applied. Check the history before you send it again.";

/** Called whenever the ledger has answered a command. */
export let onChanged = () => {};

/** @param {() => void} listener */
export function whenChanged(listener) {
  onChanged = listener;
}

/** @param {CallError} error @param {Command} command */
export function failureText(error, command) {
  if (command.inDoubt) {
    return `This change could not be confirmed: ${error.message}. It is safe to retry: the change is applied only once.`;
  }
  return command.isPartial
    ? `Only a part of this change was applied: ${error.message}. Retry to apply the rest.`
    : `Nothing was changed: ${error.message}.`;
}

/** @param {Outcome} outcome */
export function refusalText({ verdict, message, failedLines }) {
  if (verdict === "REQUEST_EXPIRED") {
    return `This change is too old to be confirmed: ${message}. ${MAY_BE_APPLIED}`;
  }
  if (verdict === "LOT_REQUIRED" && failedLines.length > 0) {
    return `${nameText(failedLines[0].sku)} requires a lot for every unit. Scan the label, or enter the lot.`;
  }
  const lines = failedLines
    .slice(0, MAX_FAILED_LINES_SHOWN)
    .map(({ sku, reason }) => `${nameText(sku)} (${word(reason)})`);
  const more = failedLines.length > lines.length ? ", …" : "";
  return `Refused: ${message}.${lines.length > 0 ? ` Affected: ${lines.join(", ")}${more}.` : ""}`;
}

/** Completes a task whose command has succeeded. @param {Outcome} outcome @param {Plan} plan @param {Command} command */
export async function finish(outcome, plan, command) {
  const isRetry = outcome.replayed && command.inDoubt;
  const warnings = warningsOf(outcome);
  const note = outcome.results === undefined && noteOf(outcome);
  const text = await plan.done(outcome);
  (warnings.length > 0 ? warn : tell)(
    ...text,
    assumedLotsText(outcome),
    note && ` ${note}`,
    ...warnings,
    isRetry && " An earlier attempt had already succeeded, so the change was applied only once.",
  );
}

/** @param {Command} command @param {Outcome} outcome */
export function tellPending(command, { saved = "Nothing has changed yet." }) {
  const link = el("a", { href: href(["approvals"]) }, "another person must approve it");
  warn(el("strong", {}, command.words), " is pending: ", link, `. ${saved} Do not enter it again.`);
}

/** @param {Command} command @param {boolean} isApplied */
export function endSending(command, isApplied) {
  if (command.draft !== undefined) {
    const draft = new Draft(command.draft);
    draft.endSending(command, isApplied);
    if (isApplied) {
      renewBasis(draft);
    }
  }
}

/** @param {Plan | undefined} plan @param {Command} command @param {(error: CallError) => void} onWait */
export async function sendPlanned(plan, command, onWait) {
  const reply = await sendRenewed(command, await send(command, onWait), onWait);
  return plan?.outcomeOf?.(reply) ?? reply;
}

/** @param {Outcome} outcome */
export const isAccepted = ({ verdict }) => verdict === "OK" || verdict === "AWAITS_APPROVAL";

/** Whether the ledger no longer knows if it has booked the command's scans. @param {Command} command @param {Outcome} outcome */
export const hasExpiredScans = (command, { verdict }) => command.draft !== undefined && verdict === "REQUEST_EXPIRED";

/** The scans stay with their command until the user decides, so they cannot be sent again by accident. @param {Command} command */
export function askAboutExpired(command) {
  /** @param {string} label @param {boolean} isApplied */
  const answer = (label, isApplied) =>
    el("button", { type: "button", onclick: () => (endSending(command, isApplied), close()) }, label);
  const close = warn(
    el("strong", {}, command.words),
    " is too old to be confirmed, and may have been applied. Check the history, then choose: ",
    answer("Applied: discard the scans", true),
    " ",
    answer("Not applied: return them to the list", false),
  );
}

/** Offers to retry a command that got no reply. One with scans is retried without asking. @param {Command} command @param {Plan} [plan] lost in a reload */
export function offerAgain(command, plan) {
  const status = el("span", {}, needsRetry(command) ? "This change could not be confirmed." : "This was not applied.");
  const again = el("button", { type: "button", onclick: () => retry() }, "Retry");
  let timer = 0;
  const dismiss = () => {
    if (command.draft !== undefined && !confirm("If this change was not applied, its scans are lost. Dismiss it?")) {
      return;
    }
    clearTimeout(timer);
    forget(command);
    endSending(command, true); // entries that may have been applied must not be sent under another request id
    close();
  };
  const drop = el("button", { type: "button", onclick: dismiss }, "Dismiss");
  const close = warn(el("strong", {}, command.words), " ", status, " ", again, " ", drop);
  const retry = async () => {
    clearTimeout(timer);
    again.disabled = drop.disabled = true;
    try {
      const outcome = await sendPlanned(plan, command, (error) =>
        fill(status, `Request failed: ${error.message}. Retrying…`),
      );
      if (hasExpiredScans(command, outcome)) {
        close();
        askAboutExpired(command);
        return;
      }
      const isComplete = (outcome.results ?? [outcome]).every(({ verdict }) => verdict === "OK");
      endSending(command, isAccepted(outcome));
      close();
      if (plan && outcome.verdict === "OK") {
        await finish(outcome, plan, command);
      } else if (outcome.verdict === "AWAITS_APPROVAL") {
        tellPending(command, outcome);
      } else {
        const warnings = warningsOf(outcome);
        const notify = isComplete && warnings.length === 0 ? tell : warn;
        const isUnknown = outcome.verdict === "REQUEST_EXPIRED";
        const advice = isUnknown && ` ${MAY_BE_APPLIED}`;
        notify(el("strong", {}, command.words), `: ${outcome.message}.`, advice, ...warnings);
      }
      onChanged();
    } catch (error) {
      fill(status, error instanceof CallError ? failureText(error, command) : String(error));
      again.disabled = drop.disabled = false;
      if (command.draft !== undefined && error instanceof CallError && error.isPassing) {
        timer = setTimeout(retry, RESEND_SCANS_MS);
      }
    }
  };
  if (command.draft !== undefined) {
    void retry();
  }
}

/** After a reload. Only its draft knows whether a command still carries scans, or has returned them to the list. */
export function offerUnconfirmed() {
  for (const command of unanswered()) {
    if (command.draft === undefined) {
      offerAgain(command);
    } else {
      forget(command);
    }
  }
  drafts().forEach((draft) => draft.shareSent().forEach((command) => offerAgain(command)));
}

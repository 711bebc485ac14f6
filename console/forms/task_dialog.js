// The dialog behind every change: a form, a preview with the values before and after, and the result.
//
// A task describes its fields and turns their values into a plan. The dialog gives the plan its request ids when it
// shows the preview, so confirming again after a failure cannot apply it twice. Invalid input and refusals return to
// the form. A command that gets no reply is offered again in a notification, even after a reload.
//
// While a dialog is open, it gets all scans. The entries of its list go with the command, and return if that is refused.
import { CallError, needsRetry, newCommand } from "../calls.js";
import { el, fill } from "../dom.js";
import { requireLedgerVersion, versionRefusal } from "../ledger_version.js";
import { health, ledgerNow } from "../live.js";
import { warn } from "../notices.js";
import { offerToPage, takeScans } from "../scanning/scanner.js";
import { resumeForm, storeForm } from "../scanning/stored_form.js";
import { showReminders, unsentText } from "../scanning/unsent.js";
import { hasEnded, ownName, userName } from "../session.js";
import { counted, nameText } from "../words.js";
import { basisField, bookingsOf, overlapsOf } from "./basis.js";
import { checkField, field, fieldRow, Question, Slip, textOf, trimmedOf, wordField } from "./fields.js";
import { forceFields, Shortage } from "./force.js";
import {
  askAboutExpired,
  endSending,
  failureText,
  finish,
  hasExpiredScans,
  isAccepted,
  offerAgain,
  onChanged,
  refusalText,
  sendPlanned,
  tellPending,
} from "./outcomes.js";
import { cautionsAbout, checkSteps, doubtsAbout } from "./review.js";

/** @typedef {import('../calls.js').Command} Command */
/** @typedef {import('../calls.js').Outcome} Outcome */
/** @typedef {import('../dom.js').Child} Child */
/** @typedef {import('../scanning/draft.js').Entry} Entry */
/** @typedef {import('./basis.js').Overlaps} Overlaps */
/** A row of the preview: the subject, its current value, and its new value. @typedef {[Child | Child[], Child, Child]} Change */

/**
 * What a task is about to do.
 * @typedef {object} Plan
 * @property {import('../calls.js').Step[]} steps applied atomically
 * @property {boolean} [independent] each step succeeds or is refused by itself instead
 * @property {import('../calls.js').Step} [rest] continues an approved undo
 * @property {string} [basis] what the preview depends on, for a command that the ledger cannot make conditional. The
 *   task is planned again just before it is sent, and gets a new preview if this or `doubts` differs. A task on an
 *   order, a transfer or a count must have one. Take it from that document, so that other sales do not disturb it.
 * @property {(string | false)[]} [doubts] likely mistakes, which the user must confirm
 * @property {boolean} [withoutActor] as in a Task, if it depends on the input
 * @property {string[]} [doubtCauses] compared instead of `doubts`, if their texts change while the shop trades
 * @property {Set<string>} [leavesOut] the SKUs whose entries stay in the task's list
 * @property {number} [warehouse] of lines that name none, or in which a receipt arrives
 * @property {string} words the label of the button: "Set to 12"
 * @property {Change[]} changes
 * @property {[string, string]} [heads] of the two values; default: Current, New
 * @property {(string | false)[]} [cautions] consequences that the changes do not show
 * @property {() => void} [onSend] called before each attempt by the user
 * @property {() => void} [onUnchanged] called after an attempt that was refused
 * @property {(outcome: Outcome) => Outcome} [outcomeOf] picks the result that stands for independent steps
 * @property {(outcome: Outcome) => Child[] | Promise<Child[]>} done called on success; returns the notification
 * @property {(outcome: Outcome) => string | false} [refused] explains a refusal better than the ledger's message
 */

/**
 * @typedef {object} Task
 * @property {string} title
 * @property {string} [about] the subject in notifications; default: the title
 * @property {Child[]} fields
 * @property {string[]} [reasons] suggestions; omit them if the ledger stores no reason and no remark
 * @property {boolean} [withoutRemark] the ledger stores the reason, but no remark
 * @property {boolean} [withoutActor] the ledger stores no user
 * @property {string} [reason] the default; without one, the user must enter a reason
 * @property {import('../scanning/scan_list.js').ScanList} [list] its lines, among the fields or on the page
 * @property {(code: string) => boolean} [takeScan] for a form without a list; returns whether it took the scan
 * @property {boolean} [wide]
 * @property {boolean} [skipsForm] opens with the preview if the form is complete; Back leads to the form
 * @property {() => void} [next] opens the following task after a success, unless the user has closed the dialog
 * @property {boolean} [canForce] after a shortage, the form offers the fields that `forcing` reads
 * @property {(data: FormData) => Promise<Plan>} plan reads the current values; throws a Slip for invalid input
 */

const ACTOR_KEY = ownName("holdfast.actor");
const MAX_CHANGES_SHOWN = 200;
/** A node accepts 4 MiB, and 10,000 commands in a batch. */
const MAX_REQUEST_BYTES = 4000000;
const MAX_STEPS = 10000;
const OUT_OF_DATE = "Nothing was changed, because the preview was out of date.";

/** Without access control, only local browsers can make changes. Say so before the form is filled in. */
function remoteHint() {
  const { hostname, port } = location;
  return (
    userName() === "" &&
    !/^(127\..*|\[::1\]|(.*\.)?localhost)$/.test(hostname) &&
    el(
      "p",
      { class: "caution" },
      "Without access control, this node accepts changes only from a browser on its own machine. To make changes from here, run ",
      el("code", {}, `ssh -L ${port}:127.0.0.1:${port} ${hostname}`),
      ` and open http://127.0.0.1:${port}/`,
    )
  );
}

/** @param {Plan} plan */
function previewTable({ changes, heads = ["Current", "New"] }) {
  /** @param {Change} change */
  const row = ([subject, before, after]) =>
    el("tr", {}, el("th", { scope: "row" }, subject), el("td", {}, before), el("td", {}, after));
  const head = el(
    "tr",
    {},
    el("td"),
    heads.map((text) => el("th", { scope: "col" }, text)),
  );
  const body = el("tbody", {}, changes.slice(0, MAX_CHANGES_SHOWN).map(row));
  const showAll = () => {
    changes.slice(MAX_CHANGES_SHOWN).forEach((change) => body.append(row(change)));
    preview.focus();
    more.remove();
  };
  const more = el("button", { type: "button", onclick: showAll }, `Show all ${counted(changes.length, "change")}`);
  const preview = el(
    "div",
    { class: "scroll", tabindex: 0, role: "group", "aria-label": "Preview", hidden: changes.length === 0 },
    el("table", { class: "changes" }, el("thead", {}, head), body),
    changes.length > MAX_CHANGES_SHOWN && more,
  );
  return preview;
}

class TaskDialog {
  /** The command that was sent and has no reply. @type {{plan: Plan, command: Command} | null} */
  #unanswered = null;
  #isPlanning = false;
  #isChecking = false;
  #isSending = false;

  /** @param {Task} task */
  constructor(task) {
    this.task = task;
    this.told = el("div", { class: "told", role: "alert" });
    this.laterScans = el("p", { class: "scanned", role: "status" });
    const actor = field("Your name", "actor", {
      required: !task.withoutActor,
      value: userName() || localStorage.getItem(ACTOR_KEY),
      autocomplete: "name",
    });
    actor.hidden = userName() !== "" || task.withoutActor === true; // the history records the authenticated user
    this.force = task.canForce ? forceFields() : undefined;
    this.continueButton = el("button", { class: "first" }, "Continue");
    this.form = el(
      "form",
      { onsubmit: (event) => this.#plan(event) },
      remoteHint(),
      task.fields,
      this.force,
      task.reasons
        ? fieldRow(wordField("Reason", "reason", task.reasons, { required: true, value: task.reason }), actor)
        : actor,
      task.reasons && !task.withoutRemark && field("Remark", "remark", { placeholder: "Optional" }),
      el(
        "footer",
        {},
        el("button", { type: "button", onclick: () => this.#askToClose() }, "Close"),
        this.continueButton,
      ),
      basisField(task.list?.draft),
    );
    this.preview = el("form", { class: "preview", hidden: true });
    /** @type {HTMLDialogElement} */
    this.dialog = el(
      "dialog",
      {
        class: task.wide && "wide",
        "aria-labelledby": "task-title",
        onclose: () => this.#end(),
        oncancel: (event) => event.target === this.dialog && (event.preventDefault(), this.#askToClose()),
      },
      el("h2", { id: "task-title" }, task.title),
      this.told,
      this.form,
      this.preview,
    );
    /** The list, if it is among the fields. */
    this.ownList = task.list && this.form.contains(task.list.node) ? task.list : undefined;
    takeScans(this.dialog, (code, at) => (this.#takeScan(code, at), true));
    if (this.ownList) {
      resumeForm(this.form, this.ownList.draft);
    }
    document.body.append(this.dialog);
    this.dialog.showModal();
    if (!this.form.querySelector(".field:not([hidden]), .choice, .grid")) {
      this.continueButton.focus(); // instead of Close
    }
    // Typing replaces a proposed id.
    /** @type {HTMLInputElement | null} */ (this.form.querySelector("[name=id]:focus"))?.select();
    showReminders();
    const refusal = versionRefusal(health.status);
    if (refusal) {
      this.#complain(refusal); // before the form is filled in
    } else if (task.skipsForm && !remoteHint() && this.form.checkValidity()) {
      void this.#skipForm();
    }
  }

  /* ---- scans ---- */

  /** @param {string} code @param {number} at */
  #takeScan(code, at) {
    const barcode = /** @type {HTMLInputElement | null} */ (this.form.querySelector("[data-barcode]"));
    if (!this.form.hidden && this.task.takeScan?.(code)) {
      fill(this.told);
    } else if (this.ownList) {
      const isBusy = this.#isChecking || this.#isSending;
      const mayGoBack = !isBusy && !(this.#unanswered && needsRetry(this.#unanswered.command));
      if (this.form.hidden && mayGoBack) {
        this.#back();
      }
      this.ownList.scan(code, at);
      storeForm(this.form, this.ownList.draft);
      fill(this.laterScans, !mayGoBack && `Kept to be sent next: ${unsentText(this.ownList.draft)}.`);
    } else if (barcode?.checkVisibility()) {
      barcode.value = code;
    } else if (offerToPage(code, at)) {
      this.#complain(`The scan of ${nameText(code)} was added to the list on the page behind this form.`);
    } else {
      this.#complain(`The scan of ${nameText(code)} was ignored, because this step takes no scans.`);
    }
  }

  #askToClose() {
    const draft = this.ownList?.draft;
    if (this.#isSending || !draft?.hasUnsent) {
      this.dialog.close();
      return;
    }
    this.#ask(
      new Question(`Not sent yet: ${unsentText(draft)}.`, [
        { label: "Keep for later", choose: () => {}, leaves: true },
        { label: "Discard", choose: () => draft.discard(), leaves: true },
      ]),
    );
  }

  /** @param {Question} question */
  #ask({ message, answers }) {
    const buttons = answers.map(({ label, choose, leaves }) => {
      const onclick = () => {
        if (leaves) {
          this.dialog.close();
        }
        choose();
        if (!leaves) {
          this.form.requestSubmit();
        }
      };
      return el("button", { type: "button", onclick }, label);
    });
    fill(this.told, el("div", { class: "answers" }, el("span", {}, message), buttons));
    buttons[0].focus();
  }

  /* ---- from the form to the ledger ---- */

  #end() {
    this.dialog.remove();
    showReminders();
    if (!this.#isSending) {
      this.#leave();
    }
  }

  /** Hands an unanswered command over to a notification. */
  #leave() {
    if (this.#unanswered && needsRetry(this.#unanswered.command) && !hasEnded()) {
      offerAgain(this.#unanswered.command, this.#unanswered.plan);
    }
    this.#unanswered = null;
  }

  /** @param {string} text */
  #complain(text) {
    fill(
      this.told,
      text.split("\n").map((line) => el("span", {}, line)),
    );
    this.told.scrollIntoView({ block: "nearest" });
  }

  /** @param {Event} event */
  async #plan(event) {
    event.preventDefault();
    if (this.#isPlanning) {
      return;
    }
    this.#isPlanning = true;
    fill(this.told);
    const data = new FormData(this.form);
    try {
      await this.#preview(data);
      localStorage.setItem(ACTOR_KEY, textOf(data, "actor"));
    } catch (error) {
      this.#complainOfPlan(error);
    } finally {
      this.#isPlanning = false;
    }
  }

  async #skipForm() {
    const close = el("button", { type: "button", onclick: () => this.#askToClose() }, "Close");
    fill(this.preview, el("p", { class: "note" }, "Preparing the preview…"), el("footer", {}, close));
    this.form.hidden = true;
    this.preview.hidden = false;
    try {
      await this.#preview(new FormData(this.form));
    } catch (error) {
      this.#back();
      this.#complainOfPlan(error);
    }
  }

  /** Plans again if scans arrive meanwhile, so that the preview has them all. @param {FormData} data */
  async #preview(data) {
    await requireLedgerVersion();
    const reason = this.task.reasons ? trimmedOf(data, "reason", "Reason") : "";
    for (;;) {
      const plan = await this.task.plan(data);
      checkSteps(plan, reason);
      const [doubts, overlaps] = await Promise.all([doubtsAbout(plan), overlapsOf(plan, data)]);
      if (!this.task.list?.isAheadOfReview) {
        this.#showPreview(plan, data, doubts, overlaps);
        return;
      }
    }
  }

  #offerForce() {
    if (this.force) {
      this.force.hidden = false;
    }
  }

  /** @param {unknown} error @param {string} [preface] a line above the message */
  #complainOfPlan(error, preface = "") {
    if (!(error instanceof Slip || error instanceof CallError)) {
      throw error;
    }
    if (error instanceof Question) {
      this.#ask(error);
      return;
    }
    if (error instanceof Shortage) {
      this.#offerForce();
    }
    const message = error instanceof Slip ? error.message : `Could not load the current values: ${error.message}.`;
    this.#complain(preface ? `${preface}\n${message}` : message);
  }

  /**
   * Whether the preview still holds. If not, it is replaced.
   * @param {Plan} plan @param {FormData} data @param {Entry[]} entries of the preview @param {Overlaps} named in the preview
   */
  async #isCurrent(plan, data, entries, named) {
    if (plan.basis === undefined && bookingsOf(plan).length === 0) {
      return true;
    }
    /** @param {Plan} each */
    const basisOf = (each) => JSON.stringify([each.basis, each.doubtCauses ?? each.doubts]);
    this.#isChecking = true;
    try {
      this.task.list?.draft.checkUnsent(entries);
      const overlaps = await overlapsOf(plan, data);
      const isNamed = overlaps.causes.every((cause) => named.causes.includes(cause));
      const fresh = plan.basis === undefined && isNamed ? plan : await this.task.plan(data);
      if (isNamed && basisOf(fresh) === basisOf(plan)) {
        return this.dialog.open;
      }
      this.#showPreview(fresh, data, await doubtsAbout(fresh), await overlapsOf(fresh, data));
      this.#complain(`${OUT_OF_DATE} Review the new one.`);
    } catch (error) {
      if (error instanceof CallError) {
        this.#complain(`Nothing was changed, because the preview could not be checked: ${error.message}. Try again.`);
      } else {
        this.#back();
        this.#complainOfPlan(error, OUT_OF_DATE);
      }
    } finally {
      this.#isChecking = false;
    }
    return false;
  }

  /** The user must confirm both kinds of doubts. @param {Plan} plan @param {FormData} data @param {string[]} ownDoubts @param {Overlaps} overlaps */
  #showPreview(plan, data, ownDoubts, overlaps) {
    const doubts = [...overlaps.doubts, ...ownDoubts];
    const audit = {
      actor: textOf(data, "actor"),
      reason: textOf(data, "reason").trim(),
      remark: textOf(data, "remark").trim(),
    };
    const steps = plan.steps.map(({ method, request, basis }) => ({
      method,
      request: { ...audit, ...request },
      basis,
    }));
    const words = `${this.task.about ?? this.task.title}: ${plan.words}`;
    const command = newCommand(steps, plan.independent ?? false, words, ledgerNow());
    command.rest = plan.rest && { method: plan.rest.method, request: { ...plan.rest.request, ...audit } };
    command.draft = this.task.list?.draft.name;
    const entries = (this.task.list?.reviewed ?? []).filter(({ sku }) => !plan.leavesOut?.has(sku));
    if (steps.length > MAX_STEPS || new Blob([JSON.stringify(command.request)]).size > MAX_REQUEST_BYTES) {
      throw new Slip(
        `${counted(steps.length, "change")} do not fit into one request. Apply them in parts, or use the holdfast command.`,
      );
    }
    // Going back would give a change that may have been applied a new request id.
    const leave = () => (needsRetry(command) ? this.dialog.close() : this.#back());
    const back = el("button", { type: "button", onclick: leave }, "Back");
    // A double click on Continue, or a key that is held down, must not skip the preview.
    const once = {
      onclick: (/** @type {MouseEvent} */ event) => event.detail > 1 && event.preventDefault(),
      onkeydown: (/** @type {KeyboardEvent} */ event) =>
        event.repeat && event.key === "Enter" && event.preventDefault(),
    };
    const apply = el("button", { class: "first", ...once }, plan.words);
    const confirmation = checkField("I have checked, and this is correct", "isChecked");
    confirmation.querySelector("input")?.setAttribute("required", "");
    fill(
      this.preview,
      this.laterScans,
      previewTable(plan),
      doubts.length > 0 &&
        el(
          "div",
          { class: "caution doubts stack" },
          doubts.map((text) => el("p", {}, text)),
          confirmation,
        ),
      [...(plan.cautions ?? []), ...cautionsAbout(plan)].map((text) => text && el("p", { class: "caution" }, text)),
      !(this.task.withoutActor || plan.withoutActor) &&
        el(
          "p",
          { class: "audit" },
          audit.reason && `Reason: ${audit.reason}${audit.remark && `, ${audit.remark}`}. `,
          `By ${audit.actor}.`,
        ),
      el("footer", {}, back, apply),
    );
    this.preview.onsubmit = async (event) => {
      event.preventDefault();
      back.disabled = apply.disabled = true;
      if (needsRetry(command) || (await this.#isCurrent(plan, data, entries, overlaps))) {
        await this.#sendWith(plan, command, entries);
      }
      back.disabled = apply.disabled = false;
      if (needsRetry(command)) {
        fill(back, "Close");
        fill(apply, "Retry");
      }
      apply.focus(); // has no effect unless this preview is still shown
    };
    this.form.hidden = true;
    this.preview.hidden = false;
    apply.focus();
  }

  #back() {
    this.#leave();
    fill(this.laterScans);
    this.preview.hidden = true;
    this.form.hidden = false;
    fill(this.told);
    const first = [...this.form.querySelectorAll("input")].find((input) => input.checkVisibility());
    (first ?? this.continueButton).focus();
    first?.select();
  }

  /** @param {Plan} plan @param {Command} command @param {Entry[]} entries of the preview */
  async #sendWith(plan, command, entries) {
    try {
      if (!needsRetry(command)) {
        this.task.list?.draft.beginSending(command, entries);
      }
    } catch (error) {
      this.#back();
      this.#complainOfPlan(error, "Nothing was changed.");
      return;
    }
    await this.#send(plan, command);
  }

  /** @param {Plan} plan @param {Command} command */
  async #send(plan, command) {
    /** @param {CallError} error */
    const onWait = (error) =>
      fill(this.told, el("span", { class: "waits" }, `Request failed: ${error.message}. Retrying…`));
    fill(this.told);
    this.#isSending = true;
    this.#unanswered = { plan, command };
    plan.onSend?.();
    try {
      const outcome = await sendPlanned(plan, command, onWait);
      this.#unanswered = null;
      if (hasExpiredScans(command, outcome)) {
        this.dialog.close();
        askAboutExpired(command);
        return;
      }
      endSending(command, isAccepted(outcome));
      onChanged();
      this.#answer(outcome, plan, command);
    } catch (error) {
      if (!(error instanceof CallError)) {
        throw error;
      }
      if (this.task.list && !this.task.list.draft.isOnlySender(command)) {
        command.inDoubt = true; // another tab may apply it, so its entries must not get a new request id
      }
      if (!needsRetry(command)) {
        endSending(command, false);
        plan.onUnchanged?.();
      }
      this.#fail(failureText(error, command), command);
    } finally {
      this.#isSending = false;
      if (!this.dialog.open) {
        this.#leave();
      }
    }
  }

  /** @param {Outcome} outcome @param {Plan} plan @param {Command} command */
  #answer(outcome, plan, command) {
    if (outcome.verdict === "OK") {
      const next = this.dialog.open ? this.task.next : undefined;
      this.dialog.close();
      void finish(outcome, plan, command);
      next?.();
    } else if (outcome.verdict === "AWAITS_APPROVAL") {
      this.dialog.close();
      tellPending(command, outcome);
    } else {
      this.#back();
      plan.onUnchanged?.();
      if (outcome.verdict === "INSUFFICIENT_STOCK" || outcome.verdict === "LOT_BLOCKED") {
        this.#offerForce();
      }
      const problem = plan.refused?.(outcome) || refusalText(outcome);
      this.#fail(outcome.saved ? `${problem} ${outcome.saved}` : problem, command);
    }
  }

  /** Reports in the dialog, or in a notification if it was closed meanwhile. @param {string} text @param {Command} command */
  #fail(text, command) {
    if (this.dialog.open) {
      this.#complain(text);
    } else if (!hasEnded() && (this.#unanswered === null || !needsRetry(command))) {
      warn(el("strong", {}, command.words), ` ${text}`);
    }
  }
}

/** @param {Task} task */
export function openTask(task) {
  new TaskDialog(task);
}

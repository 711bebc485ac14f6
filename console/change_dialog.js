// How a change is made by a person: a form, a confirmation that names before and after, an answer in words.
//
// The confirmation is made of what a majority of the nodes has at that moment. What can fail: a slip, which the form tells; a refusal, which is
// told with the way out; no answer: then the same change, under the same identity, can be asked for again.
import { href } from './address.js';
import { CallError, forget, newCommand, send } from './calls.js';
import { el, fill } from './dom.js';
import { field, Slip, textOf, wordField } from './fields.js';
import { ledgerNow } from './live.js';
import { tell, warn } from './notices.js';

/** @typedef {import('./calls.js').Command} Command */
/** @typedef {import('./dom.js').Child} Child */
/** @typedef {import('./messages.d.ts').CommandResult} CommandResult */

/**
 * What is about to happen.
 * @typedef {object} Plan
 * @property {string} method
 * @property {Record<string, unknown>} request
 * @property {string} words on the button: "Set to 12"
 * @property {[Child, string, string][]} changes what, before, after
 * @property {string} [caution] what else comes of it
 */

/**
 * @typedef {object} Change
 * @property {Child[]} title
 * @property {string} about the same as plain text
 * @property {Child[]} fields
 * @property {string[]} reasons to choose from
 * @property {(data: FormData) => Promise<Plan>} plan throws a Slip
 * @property {(result: CommandResult) => Child[]} done the answer in words
 * @property {(result: CommandResult) => string | null} [refused] words for a refusal, in place of the ledger's own
 */

const ACTOR = 'holdfast.actor';

/** Nodes take changes from browsers of their own machine alone: better said before a form is filled in than after. */
function farHint() {
  const { hostname, port } = location;
  return (
    !/^(127\..*|\[::1\]|(.*\.)?localhost)$/.test(hostname) &&
    el(
      'p',
      { class: 'caution' },
      'Without access control, this node accepts changes only from a browser on its own machine. To make changes from here, run ',
      el('code', {}, `ssh -L ${port}:127.0.0.1:${port} ${hostname}`),
      ` and open http://127.0.0.1:${port}/`,
    )
  );
}

/** @param {CallError} error @param {Command} command */
function whyUnanswered(error, command) {
  return command.inDoubt
    ? `This change could not be confirmed: ${error.message}. It is safe to retry: the change is applied only once.`
    : `Nothing was changed: ${error.message}.`;
}

/** For commands that were left without an answer. @param {Command} command @param {() => void} onChanged */
export function offerAgain(command, onChanged) {
  const told = el('span', {}, 'This change could not be confirmed.');
  const again = el('button', { type: 'button', onclick: () => ask() }, 'Retry');
  const drop = el('button', { type: 'button', onclick: () => (forget(command), close()) }, 'Dismiss');
  const close = warn(el('strong', {}, command.words), ' ', told, ' ', again, ' ', drop);
  const ask = async () => {
    again.disabled = drop.disabled = true;
    try {
      const result = await send(command, (error) => fill(told, `Request failed: ${error.message}. Retrying…`));
      close();
      (result.verdict === 'OK' ? tell : warn)(el('strong', {}, command.words), `: ${result.message}.`);
      onChanged();
    } catch (error) {
      fill(told, error instanceof CallError ? whyUnanswered(error, command) : String(error));
      again.disabled = drop.disabled = false;
    }
  };
}

class ChangeDialog {
  /** What was sent, and has no answer. @type {Command | null} */
  #unanswered = null;
  #isSending = false;

  /** @param {Change} change @param {() => void} onChanged */
  constructor(change, onChanged) {
    this.change = change;
    this.onChanged = onChanged;
    this.told = el('p', { class: 'told', role: 'alert' });
    this.form = el(
      'form',
      { onsubmit: (/** @type {Event} */ event) => this.#plan(event) },
      farHint(),
      change.fields,
      wordField('Reason', 'reason', change.reasons),
      field('Remark', 'remark', { placeholder: 'Optional' }),
      field('Your name', 'actor', { required: true, value: localStorage.getItem(ACTOR) ?? '', autocomplete: 'name' }),
      el('footer', {}, el('button', { type: 'button', onclick: () => this.dialog.close() }, 'Cancel'), el('button', { class: 'first' }, 'Continue')),
    );
    this.confirmation = el('form', { hidden: true });
    this.dialog = el(
      'dialog',
      { 'aria-labelledby': 'change-title', onclose: () => this.#end() },
      el('h2', { id: 'change-title' }, change.title),
      this.told,
      this.form,
      this.confirmation,
    );
    document.body.append(this.dialog);
    this.dialog.showModal();
  }

  #end() {
    this.dialog.remove();
    if (!this.#isSending) {
      this.#leave();
    }
  }

  /** Nobody waits here any more for what has no answer. */
  #leave() {
    if (this.#unanswered?.inDoubt) {
      offerAgain(this.#unanswered, this.onChanged);
    } else if (this.#unanswered) {
      forget(this.#unanswered);
    }
    this.#unanswered = null;
  }

  /** @param {Event} event */
  async #plan(event) {
    event.preventDefault();
    fill(this.told);
    const data = new FormData(this.form);
    try {
      const plan = await this.change.plan(data);
      localStorage.setItem(ACTOR, textOf(data, 'actor'));
      this.#confirm(plan, data);
    } catch (error) {
      if (!(error instanceof Slip || error instanceof CallError)) {
        throw error;
      }
      fill(this.told, error instanceof Slip ? error.message : `Could not load the current values: ${error.message}.`);
    }
  }

  /** @param {Plan} plan @param {FormData} data */
  #confirm(plan, data) {
    const people = { actor: textOf(data, 'actor'), reason: textOf(data, 'reason'), remark: textOf(data, 'remark') };
    const command = newCommand(plan.method, { ...plan.request, ...people }, `${this.change.about}: ${plan.words}`, ledgerNow());
    const back = el('button', { type: 'button', onclick: () => this.#back() }, 'Back');
    const doIt = el('button', { class: 'first' }, plan.words);
    fill(
      this.confirmation,
      el(
        'table',
        { class: 'changes' },
        el('thead', {}, el('tr', {}, el('td'), el('th', { scope: 'col' }, 'Current'), el('th', { scope: 'col' }, 'New'))),
        el('tbody', {}, plan.changes.map(([what, now, then]) => el('tr', {}, el('th', { scope: 'row' }, what), el('td', {}, now), el('td', {}, then)))),
      ),
      plan.caution && el('p', { class: 'caution' }, plan.caution),
      el('p', {}, `${people.reason}${people.remark && `, ${people.remark}`}. By ${people.actor}.`),
      el('footer', {}, back, doIt),
    );
    this.confirmation.onsubmit = (event) => {
      event.preventDefault();
      back.disabled = doIt.disabled = true;
      void this.#send(command).finally(() => (back.disabled = doIt.disabled = false));
    };
    this.form.hidden = true;
    this.confirmation.hidden = false;
    doIt.focus();
  }

  #back() {
    this.#leave();
    this.confirmation.hidden = true;
    this.form.hidden = false;
    fill(this.told);
    this.form.querySelector('input')?.select();
  }

  /** @param {Command} command */
  async #send(command) {
    fill(this.told);
    this.#unanswered = command;
    this.#isSending = true;
    try {
      const result = await send(command, (error) => fill(this.told, el('span', { class: 'waits' }, `Request failed: ${error.message}. Retrying…`)));
      this.#unanswered = null;
      this.onChanged();
      this.#answer(result, command);
    } catch (error) {
      if (!(error instanceof CallError)) {
        throw error;
      }
      this.#tellFailure(whyUnanswered(error, command), command);
    } finally {
      this.#isSending = false;
      if (!this.dialog.open) {
        this.#leave();
      }
    }
  }

  /** @param {CommandResult} result @param {Command} command */
  #answer(result, command) {
    if (result.verdict === 'OK') {
      this.dialog.close();
      tell(...this.change.done(result));
    } else if (result.verdict === 'AWAITS_APPROVAL') {
      this.dialog.close();
      tell(el('strong', {}, command.words), ' is pending: ', el('a', { href: href(['approvals']) }, 'another person must approve it'), '. Nothing has changed yet.');
    } else {
      this.#back();
      this.#tellFailure(this.change.refused?.(result) ?? `Refused: ${result.message}.`, command);
    }
  }

  /** Here, or elsewhere if this was closed meanwhile. @param {string} words @param {Command} command */
  #tellFailure(words, command) {
    if (this.dialog.open) {
      fill(this.told, words);
    } else if (!command.inDoubt) {
      warn(el('strong', {}, command.words), ` ${words}`);
    }
  }
}

/** Asks a person for a change. @param {Change} change @param {() => void} onChanged when the ledger has answered */
export function askForChange(change, onChanged) {
  new ChangeDialog(change, onChanged);
}

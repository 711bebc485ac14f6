// Keeps an import from overwriting what changes after its preview. cluster/commands/import/edits/basis.h has the rule.
import { outcomeOf, send } from "../calls.js";

/** @typedef {import('../calls.js').Command} Command */
/** @typedef {import('../calls.js').Outcome} Outcome */
/** @typedef {import('../messages.d.ts').CommandResult} CommandResult */
/** @typedef {import('../messages.d.ts').Stock} Stock */
/** The previewed values of a stock level that a command replaces. @typedef {Record<string, unknown>} Basis */

const MAX_RENEWALS = 20;

/** The field that makes a command fail after any change of its stock level. @param {Stock} [stock] */
export const expectedIndex = (stock) => ({ expectedLastIndex: stock?.lastIndex ?? 0 });

/** @param {Stock | undefined} stock @param {(keyof Stock)[]} parts @returns {Basis} */
export const basisOf = (stock, parts) => Object.fromEntries(parts.map((part) => [part, stock?.[part] ?? 0]));

/** @param {Basis | null | undefined} basis @param {CommandResult} result */
function isRenewable(basis, { verdict, stock }) {
  if (verdict !== "VERSION_MISMATCH" || !stock || !basis) {
    return false;
  }
  return Object.entries(basis).every(([part, value]) => (stock[/** @type {keyof Stock} */ (part)] ?? 0) === value);
}

/**
 * Later commands of the refusal's log entry would change the stock level under the same index. In that case the
 * outdated index is sent again, and the next refusal serves as a read.
 * @param {CommandResult} refusal
 */
const renewedIndex = ({ stock, replayed, logIndex }) =>
  stock && !replayed && Number(stock.lastIndex) < Number(logIndex) ? { expectedLastIndex: stock.lastIndex } : {};

/**
 * Sends the steps again that were refused for a change that does not concern them, such as a hold or the row's own
 * quantity. Their request ids derive from the command's, so a retry replays them and continues, also after a reload.
 * @param {Command} command @param {Outcome} outcome of `command`
 * @param {(error: import('../calls.js').CallError) => void} onWait
 * @returns {Promise<Outcome>}
 */
export async function sendRenewed(command, outcome, onWait) {
  const { id, method, words, bases, inDoubt, isPartial } = command;
  if (!bases) {
    return outcome;
  }
  const results = [...(outcome.results ?? [])];
  const steps = /** @type {Record<string, object>[]} */ (command.request.commands);
  for (let round = 0; round < MAX_RENEWALS; round++) {
    const renewable = [...results.keys()].filter((i) => isRenewable(bases[i], results[i]));
    if (renewable.length === 0) {
      break;
    }
    const commands = renewable.map((i) => {
      const [[name, request]] = Object.entries(steps[i]);
      return { [name]: { ...request, ...renewedIndex(results[i]), requestId: `${id}-${i}-${round}` } };
    });
    command.isPartial = true;
    const sent = inDoubt || isPartial === true;
    const renewal = { id, method, words, request: { commands }, sent, inDoubt: false, origin: command };
    (await send(renewal, onWait)).results?.forEach((result, k) => (results[renewable[k]] = result));
  }
  return outcomeOf(command, results);
}

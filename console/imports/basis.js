// Keeps an import from overwriting what changes after its preview. cluster/commands/import/edits/basis.h has the rule.
import { newCommand, send } from "../calls.js";
import { hasLedgerVersion, ledgerNow } from "../live.js";

/** @typedef {import('../calls.js').Command} Command */
/** @typedef {import('../calls.js').Outcome} Outcome */
/** @typedef {import('../messages.d.ts').Stock} Stock */
/** @typedef {import('./entries.js').Entry} Entry */
/** The previewed stock level, and those of its values that a command replaces. @typedef {{stock?: Stock, parts: (keyof Stock)[]}} Basis */

const MAX_RENEWALS = 20;

/** The field that makes a command fail after any change of its stock level. @param {Stock} [stock] */
export const expectedIndex = (stock) => (hasLedgerVersion(7) ? { expectedLastIndex: stock?.lastIndex ?? 0 } : {});

/** @param {Entry} entry @param {import('../messages.d.ts').CommandResult} result */
function isRenewable({ basis }, { verdict, stock }) {
  return (
    verdict === "VERSION_MISMATCH" &&
    stock !== undefined &&
    basis !== undefined &&
    basis.parts.every((part) => (stock[part] ?? 0) === (basis.stock?.[part] ?? 0))
  );
}

/**
 * Sends the commands again that were refused for a change that does not concern them, such as a hold.
 * @param {Entry[]} entries @param {Command} command has a step for each entry @param {Outcome} outcome of `command`
 * @param {(error: import('../calls.js').CallError) => void} onWait
 * @returns {Promise<Outcome>}
 */
export async function sendRenewed(entries, command, outcome, onWait) {
  const results = [...(outcome.results ?? [])];
  const sent = /** @type {Record<string, object>[]} */ (command.request.commands);
  for (let round = 0; round < MAX_RENEWALS; round++) {
    const renewable = [...results.keys()].filter((i) => isRenewable(entries[i], results[i]));
    if (renewable.length === 0) {
      break;
    }
    const steps = renewable.map((i) => ({
      method: entries[i].method,
      request: { ...Object.values(sent[i])[0], ...expectedIndex(results[i].stock) },
    }));
    command.isPartial = true; // after a failure, a retry replays `command` and continues here
    const renewed = await send(newCommand(steps, true, command.words, ledgerNow()), onWait);
    renewed.results?.forEach((result, k) => (results[renewable[k]] = result));
  }
  return { ...outcome, results };
}

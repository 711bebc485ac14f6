// The ledger version that the console's tasks require, and the notice for a cluster below it.
import { status as readStatus } from "./calls.js";
import { el, fill } from "./dom.js";
import { Slip } from "./forms/fields.js";
import { health } from "./live.js";

/** The newest ledger version of the previous release. */
export const REQUIRED_VERSION = 7;
const INITIAL_VERSION = 1;
const COMMAND = `holdfast cluster upgrade --to ${REQUIRED_VERSION}`;

/** The text that leads to COMMAND. @param {number} version */
function explanation(version) {
  const ifNew =
    version <= INITIAL_VERSION ? " A new cluster raises it automatically once all its nodes have started." : "";
  return `The console cannot make changes until the ledger version is raised from ${version} to ${REQUIRED_VERSION}.${ifNew} To raise it, which cannot be undone, run:`;
}

export const versionNotice = el("p", { id: "version", class: "trouble warn", role: "status", hidden: true });
let shownVersion = REQUIRED_VERSION;

export function showVersionNotice() {
  const version = health.status?.ledgerVersion ?? REQUIRED_VERSION;
  if (version !== shownVersion) {
    shownVersion = version; // redrawing would clear a selection of the command
    versionNotice.hidden = version >= REQUIRED_VERSION;
    fill(versionNotice, !versionNotice.hidden && el("span", {}, explanation(version), " ", el("code", {}, COMMAND)));
  }
}

/** Why no task can run at this status, or an empty string. @param {import('./messages.d.ts').Status | null} status */
export function versionRefusal(status) {
  return status && status.ledgerVersion < REQUIRED_VERSION ? `${explanation(status.ledgerVersion)}\n${COMMAND}` : "";
}

/** The status that requireLedgerVersion has found for the current preview. @type {import('./messages.d.ts').Status | null} */
let planned = null;

/** Whether the previous release's rules apply. The next release deletes its uses. */
export const hasPreviousRules = () => (planned?.ledgerVersion ?? 0) <= REQUIRED_VERSION;

/** The value of a flag that a node of the previous release would refuse. Its rules do not need it. @param {boolean} isMeant */
export function newFlag(isMeant) {
  const { ledgerVersion = 0, ledgerVersionReady = 0 } = planned ?? {};
  return (isMeant && Math.max(ledgerVersion, ledgerVersionReady) > REQUIRED_VERSION) || undefined;
}

/** Throws a Slip if the ledger version is too low. It asks the node first, which may have just raised the version. */
export async function requireLedgerVersion() {
  const isNewest = (health.status?.ledgerVersion ?? 0) > REQUIRED_VERSION;
  planned = isNewest ? health.status : await readStatus();
  const refusal = versionRefusal(planned);
  if (refusal) {
    throw new Slip(refusal);
  }
}

// Calls of the node that has served this page: reads, and commands that happen once.
//
// Both speak the Connect protocol with JSON: a verdict of the ledger travels in a 200, and everything else is a CallError.

import { addRestartReason, hasEnded, logIn, ownName } from './session.js';

/** @typedef {import('./messages.d.ts').CommandResult} CommandResult */
/** @typedef {import('./messages.d.ts').Read} Read */

/** The node knows better than a clock here why there is no answer in time: it may say so. */
const GRACE_MS = 500;
const READ_TIMEOUT_MS = 10000;
const ATTEMPT_TIMEOUT_MS = 10000;
/** How long a command is sent again before somebody is asked. */
const COMMAND_PATIENCE_MS = 20000;
const MAX_KEPT_WARNINGS = 1000;
/** The result of a call after the session has ended: nothing may be sent for, or shown to, the next user. */
const NEVER = new Promise(() => {});

/** No verdict came. `code` is Connect's, or 'unreachable': no node has answered. */
export class CallError extends Error {
  /** @param {string} code @param {string} message @param {boolean} isNodes the node itself says so, and nobody on the way */
  constructor(code, message, isNodes, retryAfterMs = 0) {
    super(message);
    this.code = code;
    this.isNodes = isNodes;
    this.retryAfterMs = retryAfterMs;
  }

  /** Surely nothing was executed: the rule of ledger.proto. */
  get changedNothing() {
    return this.isNodes && !['unknown', 'deadline_exceeded', 'internal', 'canceled', 'data_loss'].includes(this.code);
  }

  /** The same again may fare better. */
  get isPassing() {
    return !this.changedNothing || ['unavailable', 'resource_exhausted'].includes(this.code);
  }
}

/** @param {unknown} body @returns {body is {code: string, message?: string}} */
function isFailure(body) {
  return typeof body === 'object' && body !== null && 'code' in body && typeof body.code === 'string';
}

/** Without the names and shell commands that only a user of the API or the command line knows. @param {string} message */
function plainMessage(message) {
  return message
    .replace(/^(commands\[\d+\]: )+/, '')
    .replace(/create it with: holdfast lot put/, 'use “Add lot” under Lots first')
    .replace(/(; to [^;]*, run:|, or [^;.]* with:?) holdfast lot (list|put)/g, '')
    .replace(/ with `holdfast [^`]*`/, '')
    .replace(/^(until must be later than since|the period is empty: since .*)$/, 'the first day must not be after the last day, or in the future')
    .replace(/^since and until must be after 1970.*/, 'the dates must be after 1970');
}

/** A node speaks of one attempt. Only the console knows whether an earlier one may have been executed. @param {string} message */
const causeIn = (message) => plainMessage(message).replace(/[;:] nothing was executed(, try again( later)?$)?/, '');

/**
 * Of an answer that is none of the method's. Proxies may write errors as nodes do: only a node's have its mark.
 * @param {Response} response
 * @param {unknown} body
 */
export function failureOf(response, body) {
  const retryAfterMs = Number(response.headers.get('retry-after')) * 1000;
  return isFailure(body)
    ? new CallError(body.code, causeIn(body.message || body.code), response.headers.has('holdfast-node'), retryAfterMs)
    : new CallError('unknown', `a proxy returned HTTP status ${response.status}`, false);
}

/**
 * @param {string} method as holdfast.v1 has it: "Ledger/GetStock"
 * @param {object} request
 * @param {number} timeoutMs
 * @param {AbortSignal} [signal]
 * @param {boolean} [isCommand] its refusal is thrown even if the session has ended, so that it is not kept for a retry
 * @returns {Promise<any>}
 */
async function call(method, request, timeoutMs, signal, isCommand = false) {
  if (hasEnded()) {
    return NEVER;
  }
  const ended = AbortSignal.timeout(timeoutMs + GRACE_MS);
  /** @type {Response} */
  let response;
  let body;
  try {
    response = await fetch(`/holdfast.v1.${method}`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', 'Connect-Protocol-Version': '1', 'Connect-Timeout-Ms': String(timeoutMs) },
      body: JSON.stringify(request),
      signal: signal ? AbortSignal.any([signal, ended]) : ended,
    });
    body = await response.json().catch((error) => {
      if (error instanceof SyntaxError) {
        return null;
      }
      throw error;
    });
  } catch (error) {
    if (hasEnded()) {
      return NEVER;
    }
    signal?.throwIfAborted();
    throw new CallError('unreachable', ended.aborted ? `no response within ${timeoutMs / 1000} s` : 'the node is not responding', false);
  }
  if (response.status === 401) {
    logIn();
  }
  const failure = !response.ok || body === null ? failureOf(response, body) : undefined;
  if (hasEnded() && !(isCommand && failure?.isPassing === false)) {
    return NEVER;
  }
  if (failure) {
    throw failure;
  }
  return body;
}

/* ---- reads ---- */

/** The log index of this tab's last change or linearizable read: what is read after it shows it, whichever node has answered. */
let changedAt = /** @type {import('./messages.d.ts').Int} */ (0);

/** @param {Read} reply */
function catchUp({ logIndex }) {
  changedAt = Number(logIndex) > Number(changedAt) ? logIndex : changedAt;
}

/** A read that exceeds a rate limit is retried until its timeout. @param {string} method @param {object} request @param {number} timeoutMs @param {AbortSignal} [signal] */
async function readWithinLimits(method, request, timeoutMs, signal) {
  const until = Date.now() + timeoutMs;
  for (;;) {
    try {
      return await call(`Ledger/${method}`, request, timeoutMs, signal);
    } catch (error) {
      if (!(error instanceof CallError && error.retryAfterMs > 0 && Date.now() + error.retryAfterMs < until)) {
        throw error;
      }
      await pause(error.retryAfterMs);
    }
  }
}

/**
 * What this node has applied, no older than this tab's own changes. Such an answer needs no leader: the console goes on to show what there is
 * while nothing can be changed.
 * @template {Read} Response
 * @param {string} method
 * @param {object} request
 * @param {AbortSignal} [signal]
 * @param {number} [timeoutMs]
 * @returns {Promise<Response>}
 */
export function read(method, request, signal, timeoutMs = READ_TIMEOUT_MS) {
  return readWithinLimits(method, { minLogIndex: changedAt, ...request, consistency: 'STALE' }, timeoutMs, signal);
}

/**
 * What a majority vouches for: to be asked before something is changed.
 * @template {Read} Response
 * @param {string} method
 * @param {object} request
 * @returns {Promise<Response>}
 */
export async function readNow(method, request) {
  const reply = await readWithinLimits(method, request, READ_TIMEOUT_MS);
  catchUp(reply);
  return reply;
}

/** @template T @param {string} code @param {Promise<T>} reply */
async function unlessRefused(code, reply) {
  try {
    return await reply;
  } catch (error) {
    if (error instanceof CallError && error.code === code) {
      return undefined;
    }
    throw error;
  }
}

/** Undefined if the user's role does not cover the call. @template T @param {Promise<T>} reply */
export const unlessDenied = (reply) => unlessRefused('permission_denied', reply);

/** Undefined if the ledger version predates the records of a read, so that none exist. Reads fail with this code for no other reason. @template T @param {Promise<T>} reply */
export const unlessUnsupported = (reply) => unlessRefused('failed_precondition', reply);

/**
 * Its `ledgerTime` is the current one. The reply's is that of the last entry, which on a quiet day would date scans hours back.
 * @param {AbortSignal} [signal]
 * @returns {Promise<import('./messages.d.ts').Status>}
 */
export async function status(signal) {
  const reply = await call('Cluster/Status', {}, 3000, signal);
  return { ...reply, ledgerTime: reply.currentTime };
}

/** @param {AbortSignal} [signal] @returns {Promise<import('./messages.d.ts').IdentifyResponse>} */
export function identify(signal) {
  return call('Ledger/Identify', {}, READ_TIMEOUT_MS, signal);
}

/* ---- commands ---- */

/** One command of the ledger, without its request id. @typedef {{method: string, request: Record<string, unknown>, basis?: Record<string, unknown>}} Step */

/**
 * One call that changes the ledger. All attempts send the same request ids.
 * @typedef {object} Command
 * @property {string} id
 * @property {string} method
 * @property {Record<string, unknown>} request
 * @property {string} words what it does: "Set TEAPOT to 12"
 * @property {boolean} sent from now on each attempt says `resent`
 * @property {boolean} inDoubt an attempt may have been executed
 * @property {boolean} [isPartial] it continues work that the ledger does in parts, and earlier parts were applied
 * @property {(Step['basis'] | null)[]} [bases] of its independent steps, for imports/basis.js
 * @property {Command} [origin] the command that it completes, which is kept for a retry in its place
 * @property {string} [draft] the name of the draft whose entries it carries
 * @property {Step} [rest] the UndoImport that continues an approved undo
 * @property {CommandResult['failedLines']} [warnings] of the earlier parts
 */

/** The result of a call. A batch also has the result of each step, and `saved` says which steps of it were applied anyway. @typedef {CommandResult & {results?: CommandResult[], saved?: string}} Outcome */

/** 128 random bits. crypto.randomUUID is there for https alone. */
export function newId() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return `console-${Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')}`;
}

/**
 * Several steps become one batch, which is atomic unless they are independent.
 * @param {Step[]} steps
 * @param {boolean} independent each step has its own request id and verdict
 * @param {string} words
 * @param {number} now the ledger's time: a wrong clock of this machine would have the command refused
 * @returns {Command}
 */
export function newCommand(steps, independent, words, now) {
  const id = newId();
  const requestedAt = new Date(now).toISOString();
  const command = { id, words, sent: false, inDoubt: false };
  if (steps.length === 1 && !independent) {
    return { ...command, method: steps[0].method, request: { ...steps[0].request, requestId: id, requestedAt } };
  }
  const commands = steps.map(({ method, request }, i) => ({
    [method[0].toLowerCase() + method.slice(1)]: independent ? { ...request, requestId: `${id}-${i}`, requestedAt } : request,
  }));
  const bases = steps.some(({ basis }) => basis) ? steps.map(({ basis }) => basis) : undefined;
  return { ...command, bases, method: 'Execute', request: independent ? { commands } : { commands, atomic: true, requestId: id, requestedAt } };
}

/** @param {Command} command @param {CommandResult[]} results of a batch @returns {Outcome} */
export function outcomeOf(command, results) {
  const last = results[results.length - 1];
  const refused = results.filter(({ verdict }) => verdict !== 'OK' && verdict !== 'BATCH_REFUSED');
  if (command.request.atomic) {
    return { ...(refused[0] ?? last), results };
  }
  const message = refused.length > 0 ? `${refused.length} of ${results.length} changes were not applied` : 'done';
  const logIndex = Math.max(...results.map((result) => Number(result.logIndex)));
  return { ...last, verdict: 'OK', message, logIndex, results };
}

/** @param {number} ms */
const pause = (ms) => new Promise((done) => setTimeout(done, ms));

/** @param {Command} command @returns {Promise<Outcome>} */
async function attempt(command) {
  const request = command.sent ? { ...command.request, resent: true } : command.request;
  command.sent = true;
  keep({ ...command, inDoubt: true }); // a reload loses the reply
  const reply = await call(`Ledger/${command.method}`, request, ATTEMPT_TIMEOUT_MS, undefined, true);
  const plain = (/** @type {CommandResult} */ each) => ({ ...each, message: plainMessage(each.message) });
  const result = command.method === 'Execute' ? outcomeOf(command, reply.results.map(plain)) : plain(reply);
  catchUp(result);
  forget(command);
  return result;
}

/** Whether a command without a verdict may have changed the ledger. @param {Command} command */
export const needsRetry = (command) => command.inDoubt || command.isPartial;

/** @param {Command} command whose last attempt has failed */
function forgetIfRefused(command) {
  if (!needsRetry(command.origin ?? command)) {
    forget(command);
    addRestartReason('Your last change was not applied.');
  }
}

/**
 * Sends it until there is an answer, or patience ends: then the same command can be sent again, later too.
 * @param {Command} command
 * @param {(error: CallError) => void} onWait told after each attempt without an answer
 * @returns {Promise<Outcome>}
 */
async function sendPart(command, onWait) {
  const until = Date.now() + COMMAND_PATIENCE_MS;
  for (let pauseMs = 200; ; pauseMs = Math.min(2 * pauseMs, 2000)) {
    try {
      return await attempt(command);
    } catch (error) {
      if (!(error instanceof CallError)) {
        throw error;
      }
      command.inDoubt ||= !error.changedNothing;
      keep(command);
      if (!error.isPassing || Date.now() + pauseMs > until) {
        forgetIfRefused(command);
        throw error;
      }
      onWait(error);
    }
    await pause(pauseMs);
  }
}

/** The ledger undoes an import and posts a count in parts. @param {Command} command @param {Outcome} outcome */
function isUnfinished({ method, request, rest }, { verdict, undo, count }) {
  const hasRest = (rest?.method ?? method) === 'UndoImport' ? !undo?.done : method === 'PostCount' && !request.lines && count !== undefined && count.posted < count.counted;
  return verdict === 'OK' && hasRest;
}

/**
 * Sends all parts of a command. It gets a new request id for each part, so after a failure it can be sent again.
 * @param {Command} command
 * @param {(error: CallError) => void} onWait
 */
export async function send(command, onWait) {
  let outcome = await sendPart(command, onWait);
  while (isUnfinished(command, outcome)) {
    const id = newId();
    const { method, request } = command.rest ?? command;
    const next = { ...request, requestId: id, requestedAt: command.request.requestedAt };
    const warnings = [...(command.warnings ?? []), ...outcome.failedLines].slice(0, MAX_KEPT_WARNINGS);
    Object.assign(command, { id, method, request: next, warnings, sent: false, inDoubt: false, isPartial: true });
    outcome = await sendPart(command, onWait);
  }
  return outcome.verdict === 'OK' ? { ...outcome, failedLines: [...(command.warnings ?? []), ...outcome.failedLines] } : outcome;
}

/* ---- commands without an answer, kept for their user while this tab lives: over a reload or a logout, too ---- */

const KEPT = ownName('holdfast.unanswered');
const KEPT_MOST = 20;

/** @returns {Command[]} */
export function unanswered() {
  return JSON.parse(sessionStorage.getItem(KEPT) ?? '[]');
}

/** @param {Command} command */
function others(command) {
  return unanswered().filter((each) => each.id !== command.id);
}

/** A command that could not be retried after a reload is not sent. @param {Command} command */
function keep(command) {
  try {
    sessionStorage.setItem(KEPT, JSON.stringify([...others(command), command.origin ?? command].slice(-KEPT_MOST)));
  } catch {
    throw new CallError('failed_precondition', 'the browser has no space to store the request. Retry or dismiss the unconfirmed changes first', true);
  }
}

/** @param {Command} command */
export function forget(command) {
  sessionStorage.setItem(KEPT, JSON.stringify(others(command)));
}

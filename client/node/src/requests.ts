/**
 * requests.ts - what a program gives, as the message that leaves: checked for what a node can't see any more, given its identity, and encoded once.
 */
import { randomBytes } from "node:crypto";
import { HoldfastError, wordsOf } from "./errors";
import { ExecuteRequest, LedgerDefinition } from "./generated/holdfast/v1/ledger";
import { isContainer } from "./numbers";
import { toPlain } from "./plain";
import { shapeOf } from "./shape";

export type MethodName = keyof typeof LedgerDefinition.methods;

type Fields = Readonly<Record<string, unknown>>;

interface Codec {
  fromPartial(fields: Fields): Fields;
  fromJSON(json: unknown): Fields;
  encode(message: Fields): { finish(): Uint8Array };
  decode(bytes: Uint8Array): Fields;
}

interface Method {
  readonly name: string;
  readonly requestType: Codec;
  readonly responseType: Codec;
  readonly options: { readonly idempotencyLevel?: string };
}

/** The descriptions, without the types of each message: client.ts has those. */
const METHODS = LedgerDefinition.methods as unknown as Readonly<Record<MethodName, Method>>;

export interface Call {
  path: string;
  /** With its identity: what an error hands back. Undefined: a read, which has none. */
  command: Fields | undefined;
  bytes: Buffer;
  /** Any node answers as well as the leader. */
  isSpread: boolean;
  /** True for a read with maxAge. */
  isBounded: boolean;
  /** Undefined: the reply is none. */
  decode(body: Buffer): object | undefined;
}

/* ---- what is missing ---- */

/** 0 units are a quantity, too: a request that forgets or misspells one would empty a stock. */
const QUANTITIES: Partial<Record<string, { list?: string; field: string }>> = {
  setStock: { field: "onHand" },
  putQuota: { field: "quantity" },
  submitCount: { list: "lines", field: "quantity" },
};

/** No lines mean all there is: a program that has found nothing to release would release the whole order. */
export const SELECTS_LINES = ["release", "deduct", "returnOrder", "receiveTransfer", "openCount", "postCount"] as const;
const ALL_IF_ABSENT = new Set<string>(SELECTS_LINES);

function isFields(value: unknown): value is Fields {
  return isContainer(value) && !Array.isArray(value);
}

function elements(value: unknown): Fields[] {
  return Array.isArray(value) ? value.filter(isFields) : [];
}

/** It has every field, as a codec makes it of JSON: there an empty list is one that was absent. */
function isWholeMessage(method: string, request: Fields): boolean {
  return Object.keys(METHODS[method as MethodName].requestType.fromPartial({})).every((name) => name in request);
}

function requireQuantity(value: unknown, requirement: string): void {
  if (value === undefined || value === null) {
    throw new TypeError(requirement);
  }
}

function checkAbsence(method: string, request: Fields): void {
  const quantity = QUANTITIES[method];
  if (quantity !== undefined) {
    const holders = quantity.list === undefined ? [request] : elements(request[quantity.list]);
    for (const holder of holders) {
      requireQuantity(holder[quantity.field], `${quantity.field} is required`);
    }
  }
  const statesLots = method === "setStock" || method === "submitCount";
  for (const lot of statesLots ? elements(request["lots"]) : []) {
    requireQuantity(lot["quantity"], "every lot requires a quantity");
  }
  const hasNoLines = Array.isArray(request["lines"]) && request["lines"].length === 0;
  if (ALL_IF_ABSENT.has(method) && hasNoLines && !isWholeMessage(method, request)) {
    throw new TypeError("lines is empty. To select all lines, omit it, or use returnOrderAll for a return.");
  }
}

/** Checks that a request of the form `nameAll` or `nameLines` means what that form says. */
export function checkSelection(name: MethodName, form: "All" | "Lines", request: unknown): void {
  const lines = isFields(request) ? request["lines"] : undefined;
  const hasLines = Array.isArray(lines) && lines.length > 0;
  if (form === "All" && hasLines) {
    throw new HoldfastError("invalid", `${name}All takes no lines. To select lines, use ${name}Lines.`);
  }
  if (form === "Lines" && !hasLines) {
    throw new HoldfastError("invalid", `${name}Lines: lines is missing or empty. To select all lines, use ${name}All.`);
  }
}

export function isPaginated(name: MethodName): boolean {
  return "pageToken" in METHODS[name].requestType.fromPartial({});
}

/** Whether a scalar reaches the node with its meaning: 17 as "17" does, "false" as true does not. */
function isSame(given: unknown, sent: unknown): boolean {
  const text = String(given);
  if (typeof sent === "string") {
    return typeof given === "string" || (text === sent && typeof given !== "function" && !Array.isArray(given) && !text.startsWith("[object "));
  }
  return text === String(sent) || (typeof given !== "object" && Number(given) === Number(sent));
}

/** Text fields that identify nothing, so that a caught error is a sensible value. */
const FREE_TEXT = new Set(["reason", "remark", "metadata"]);

/** An object such as an ObjectId is sent as its text. A failure's text is not unique: two orders would share that id. */
function refuseFailure(name: string, given: object, text: string): void {
  const isError = given instanceof Error || Error.isError(given);
  if (isError || ["undefined", "null", "NaN"].includes(text)) {
    throw new TypeError(`${name} must be a string, not ${isError ? "an error" : `an object whose text is "${text}"`}`);
  }
}

/** The encoder would read a blank string or `false` as 0, and `true` as 1. */
function refuseBlank(name: string, given: unknown): void {
  if (typeof given === "boolean" || (typeof given === "string" && given.trim() === "")) {
    throw new TypeError(`${name} must be a number, not ${typeof given === "string" ? "a blank string" : String(given)}; to omit it, pass undefined`);
  }
}

/** The encoder drops unknown fields and coerces values: a misspelt `lines` would be the whole order, and `ttl: 900` would be 0. */
function checkValue(name: string, given: unknown, sent: unknown): void {
  if (given === undefined || given === null || (typeof sent === "object" && !isContainer(sent))) {
    return;
  }
  if (Array.isArray(sent)) {
    if (!Array.isArray(given)) {
      throw new TypeError(`${name} must be an array`);
    }
    given.forEach((element, index) => {
      checkValue(`${name}[${index}]`, element, sent[index]);
    });
  } else if (isFields(sent)) {
    if (!isFields(given)) {
      throw new TypeError(`${name} must be an object${"nanos" in sent ? " such as { seconds: 900n }" : ""}`);
    }
    checkFields(given, sent);
  } else if (sent === "UNRECOGNIZED" && given !== sent) {
    throw new TypeError(`${name} has no value "${typeof given === "string" ? given : typeof given}"; expected an uppercase enum name`);
  } else if (given !== sent && !isSame(given, sent)) {
    throw new TypeError(`${name} must be a ${typeof sent}`);
  } else if (typeof given === "object" && typeof sent === "string" && !FREE_TEXT.has(name)) {
    refuseFailure(name, given, sent);
  } else if (typeof sent === "number" || typeof sent === "bigint") {
    refuseBlank(name, given);
  }
}

/** `sent` is the request as a node would decode it. */
function checkFields(given: Fields, sent: Fields): void {
  for (const name of Object.keys(given)) {
    if (!(name in sent)) {
      throw new TypeError(`unknown field ${name}`);
    }
    checkValue(name, given[name], sent[name]);
  }
}

/** Puts a value at one place of an otherwise empty request. */
type Place = (value: unknown) => Fields;

function encode(codec: Codec, request: Fields): Buffer {
  return Buffer.from(codec.encode(codec.fromPartial(request)).finish());
}

/** The encoder's error for this request, or undefined if it accepts the request. */
function rejection(codec: Codec, request: Fields): string | undefined {
  try {
    encode(codec, request);
    return undefined;
  } catch (error) {
    return wordsOf(error);
  }
}

/** What a node would decode at `path` if `sample` were sent there. Undefined if the encoder rejects the sample. */
function decodedAt(codec: Codec, place: Place, path: string, sample: unknown): unknown {
  if (rejection(codec, place(sample)) !== undefined) {
    return undefined;
  }
  const keys = path.replace(/\[\d+\]/g, ".0").split(".");
  return keys.reduce<unknown>((value, key) => (value as Fields | undefined)?.[key], codec.decode(encode(codec, place(sample))));
}

/** The encoder's errors do not name the field, so this encodes each part on its own. Undefined: the value is valid. */
function findInvalid(codec: Codec, value: unknown, path: string, place: Place): string | undefined {
  const reason = rejection(codec, place(value));
  if (reason === undefined) {
    return undefined;
  }
  if (decodedAt(codec, place, path, new Date()) instanceof Date) {
    return `${path} must be a valid Date; convert a Unix time with new Date(seconds * 1000)`;
  }
  const isList = Array.isArray(decodedAt(codec, place, path, []));
  if (isList && !Array.isArray(value)) {
    return `${path} must be an array`;
  }
  if (isList || (isFields(value) && (path === "" || isFields(decodedAt(codec, place, path, {}))))) {
    for (const [key, part] of Object.entries(value as Fields)) {
      const found = isList
        ? findInvalid(codec, part, `${path}[${key}]`, (each) => place([each]))
        : findInvalid(codec, part, path === "" ? key : `${path}.${key}`, (each) => place({ [key]: each }));
      if (found !== undefined) {
        return found;
      }
    }
  }
  return path === "" ? reason : `invalid value for ${path}: ${reason}`;
}

function encodeOrExplain(codec: Codec, request: Fields): Buffer {
  try {
    return encode(codec, request);
  } catch (error) {
    throw new TypeError(findInvalid(codec, request, "", (fields) => fields as Fields) ?? wordsOf(error), { cause: error });
  }
}

/* ---- the identity ---- */

/** An id that the program has given may have been sent before, by a process that is gone, say. */
function identify(request: Fields): Fields {
  const isGiven = request["requestId"] !== undefined && request["requestId"] !== "";
  return {
    ...request,
    requestId: isGiven ? request["requestId"] : randomBytes(16).toString("hex"),
    requestedAt: request["requestedAt"] ?? new Date(),
    ...(isGiven ? { resent: true } : {}),
  };
}

/** The kind of a command among several, and the command. */
function kindOf(command: Fields): [string, Fields] {
  const [kind, ...more] = Object.entries(command).filter(([, value]) => isFields(value)) as [string, Fields][];
  if (kind === undefined || more.length > 0) {
    throw new TypeError("each element of commands must contain exactly one command, such as { reserve: {...} }");
  }
  return kind;
}

/** Many commands have an identity together if they are atomic, else each its own. */
function identifyAll(request: Fields): Fields {
  const given = request["commands"] ?? [];
  if (!Array.isArray(given)) {
    throw new TypeError("commands must be an array");
  }
  const commands = (given as unknown[]).map((command) => {
    const element = isFields(command) ? command : {};
    const [kind, fields] = kindOf(element);
    checkAbsence(kind, fields);
    return request["atomic"] === true ? element : { ...element, [kind]: identify(fields) };
  });
  return request["atomic"] === true ? identify(request) : { ...request, commands };
}

const RESENT = ExecuteRequest.encode(ExecuteRequest.fromPartial({ resent: true })).finish();

/** The same bytes, and that they may have come before: every command has this field under one number. */
export function asResent(bytes: Buffer): Buffer {
  return Buffer.concat([bytes, RESENT]);
}

/* ---- the reply ---- */

/** 0 is never sent: an empty reply must not read as success. */
function hasVerdict(reply: Fields): boolean {
  return reply["verdict"] !== "VERDICT_UNSPECIFIED" && elements(reply["results"]).every(hasVerdict);
}

/** Results say under which id their command went. Undefined: there are not as many as commands. */
function withIds(reply: Fields, command: Fields): Fields | undefined {
  if (command["commands"] === undefined) {
    return { ...reply, requestId: command["requestId"] };
  }
  const commands = elements(command["commands"]);
  const results = elements(reply["results"]);
  if (results.length !== commands.length) {
    return undefined;
  }
  const idOf = (each: Fields): unknown => (command["atomic"] === true ? command : kindOf(each)[1])["requestId"];
  return { ...reply, results: results.map((result, index) => ({ ...result, requestId: idOf(commands[index] ?? {}) })) };
}

function decodeWith(codec: Codec, command: Fields | undefined): Call["decode"] {
  return (body) => {
    let reply: Fields;
    try {
      reply = codec.decode(body);
    } catch {
      return undefined;
    }
    if (!hasVerdict(reply)) {
      return undefined;
    }
    return command === undefined ? reply : withIds(reply, command);
  };
}

/* ---- all of it ---- */

/** What a node takes as one request, but for the room that `resent` needs. */
const MOST_BYTES = (4 << 20) - RESENT.length;

function invalid(name: MethodName, error: unknown): HoldfastError {
  return new HoldfastError("invalid", `${name}: ${wordsOf(error)}`, { cause: error });
}

/** Returns the request as plain objects, which can be copied without losing a field. */
export function plainRequest(name: MethodName, request: object): Fields {
  try {
    if (!isFields(request)) {
      throw new TypeError("the request must be an object");
    }
    return toPlain(request, shapeOf(METHODS[name].requestType));
  } catch (error) {
    throw invalid(name, error);
  }
}

export function makeCall(name: MethodName, request: object): Call {
  const method = METHODS[name];
  const given = plainRequest(name, request);
  const isRead = method.options.idempotencyLevel === "NO_SIDE_EFFECTS";
  try {
    checkAbsence(name, given);
    const identified = isRead ? given : name === "execute" ? identifyAll(given) : identify(given);
    const command = isRead ? undefined : identified;
    const bytes = encodeOrExplain(method.requestType, identified);
    if (bytes.length > MOST_BYTES) {
      throw new RangeError(`the request has ${bytes.length} bytes; the maximum is ${MOST_BYTES}. Split it into smaller requests`);
    }
    const sent = method.requestType.decode(bytes);
    checkFields(identified, sent);
    // In a STALE report, maxAge limits only the reuse of a result.
    const isBounded = sent["maxAge"] !== undefined && !(name === "getReport" && sent["consistency"] === "STALE");
    return {
      path: `/${LedgerDefinition.fullName}/${method.name}`,
      command,
      bytes,
      isSpread: given["consistency"] === "STALE",
      isBounded,
      decode: decodeWith(method.responseType, command),
    };
  } catch (error) {
    throw invalid(name, error);
  }
}

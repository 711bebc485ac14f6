/**
 * plain.ts - copies a request to plain objects and arrays. Every request is read this way, whether it is a literal, a
 * class instance or a proxy. Spreading and `Object.entries` see only own enumerable properties, so later steps would
 * otherwise drop a field, or send it without checking it.
 *
 * Unknown fields and values of the wrong type are copied too, so that the later checks report them.
 */
import { types } from "node:util";
import { isContainer } from "./numbers";
import type { Field, Shape } from "./shape";

type Fields = Record<string | symbol, unknown>;

const DAY = 86_400;

/** The units that a duration class may have besides `seconds`, each with its minimum length in seconds. */
const OTHER_UNITS = Object.entries({
  years: 365 * DAY,
  months: 28 * DAY,
  weeks: 7 * DAY,
  days: DAY,
  hours: 3600,
  minutes: 60,
  milliseconds: 1e-3,
  microseconds: 1e-6,
  nanoseconds: 1e-9,
});

/** Fields that are named like an action, or that only describe something. */
const COMMON_METHOD_NAMES = new Set([
  ..."add borrow confirm force reacquire split".split(" "),
  ..."actor address contact kind metadata name reason remark traceId".split(" "),
]);

/** Some proxies have properties that `in` does not report, and others throw if an absent property is read. */
function property(value: Fields, name: string | symbol): unknown {
  try {
    return value[name];
  } catch (error) {
    if (name in value) {
      throw error;
    }
    return undefined;
  }
}

/** An object without any field is an empty message, unless it keeps its content elsewhere, as a Map does. */
function checkEmpty(name: string, value: Fields): void {
  const type = Object.prototype.toString.call(value).slice("[object ".length, -1);
  if (type !== "Object") {
    throw new TypeError(`${name} must be a plain object, but its type is ${type}`);
  }
}

/**
 * Throws if `seconds` is only a part of the duration, as in a Temporal.Duration. Another class may offer its total in
 * several units, but then none of them is longer than `seconds`, apart from rounding. A unit that is in `copy` is
 * reported later, as an unknown field.
 */
function checkDuration(name: string, value: Fields, copy: Fields): void {
  const seconds = Math.abs(Number(property(value, "seconds")));
  const mayBeTotal = seconds > 0 && property(value, Symbol.toStringTag) !== "Temporal.Duration";
  for (const [unit, length] of OTHER_UNITS) {
    const count = unit in copy ? 0 : property(value, unit);
    if (Boolean(count) && !(mayBeTotal && Math.abs(Number(count)) * length < seconds + 1)) {
      throw new TypeError(`${name} has ${unit}; give the whole duration in seconds, such as { seconds: 900 }`);
    }
  }
}

/** Refuses a number or bytes whose text has lost information, because two ids could then become one. */
function checkText(name: string, value: unknown): void {
  if (typeof value === "number" && !Number.isSafeInteger(value)) {
    throw new TypeError(`${name} must be a string; the number ${value} is not a safe integer`);
  }
  if (types.isUint8Array(value) && !Buffer.from(value.toString()).equals(value)) {
    throw new TypeError(
      `${name} must be a string, or a Buffer of UTF-8; convert other bytes with Buffer.from(bytes).toString("hex")`,
    );
  }
}

function copyValue(name: string, value: unknown, type: Field["type"]): unknown {
  if (type === "text") {
    checkText(name, value);
  }
  if (type === "int64" && typeof value === "number" && !Number.isSafeInteger(value)) {
    throw new TypeError(`${name} is ${value}; it must be an integer between -(2^53-1) and 2^53-1, or a BigInt`);
  }
  return typeof type === "object" && isContainer(value) && !Array.isArray(value) ? toPlain(value, type, name) : value;
}

function copyField(value: unknown, { name, isList, type }: Field): unknown {
  if (!isList) {
    return copyValue(name, value, type);
  }
  return Array.isArray(value) ? value.map((element, index) => copyValue(`${name}[${index}]`, element, type)) : value;
}

/**
 * Whether a class's method, such as `confirm()`, only happens to have the name of this field. A method such as
 * `lines()` or `requestId()` probably returns the field, and without it the request would have another effect.
 */
function isUnrelatedMethod(value: unknown, { name, isList, type }: Field): boolean {
  const isBooleanOrText = !isList && (type === "boolean" || type === "text");
  return typeof value === "function" && isBooleanOrText && COMMON_METHOD_NAMES.has(name);
}

/** Copies an object's own enumerable properties, and its other properties that are fields of the message. */
export function toPlain(value: Fields, shape: Shape, name = "the request"): Fields {
  const copy = { ...value };
  let isEmpty = true;
  for (const field of shape) {
    const isEnumerable = Object.hasOwn(copy, field.name);
    const given = isEnumerable ? copy[field.name] : property(value, field.name);
    if (isEnumerable || (given === undefined ? field.name in value : !isUnrelatedMethod(given, field))) {
      copy[field.name] = copyField(given, field);
      isEmpty = false;
    }
  }
  if (isEmpty) {
    checkEmpty(name, value);
  }
  if (shape.some((field) => field.name === "nanos")) {
    checkDuration(name, value, copy);
  }
  return copy;
}

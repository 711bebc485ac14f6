/**
 * plain.ts - converts class instances in a request to plain objects. Spreading and `Object.entries` miss getters, so a
 * field behind one would otherwise be dropped, or sent without being checked.
 */
import { isContainer } from "./numbers";

type Fields = Record<string, unknown>;

/** A Temporal.Duration has these besides `seconds`, which is then only a part of its length. */
const OTHER_UNITS = "years months weeks days hours minutes milliseconds microseconds nanoseconds".split(" ");

/** Whether a value consists of object literals and arrays. They may come from another realm, as under Jest. */
export function isPlain(value: unknown): boolean {
  if (!isContainer(value)) {
    return true;
  }
  const prototype: unknown = Object.getPrototypeOf(value);
  const isLiteral = Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null;
  return isLiteral && Object.values(value).every(isPlain);
}

/** Throws if the object has content that the message would lose. */
function checkContent(name: string, value: Fields, message: Fields): void {
  const type = Object.prototype.toString.call(value).slice("[object ".length, -1);
  if (type !== "Object" && !Object.keys(message).some((field) => field in value)) {
    throw new TypeError(`${name} must be a plain object, but its type is ${type}`);
  }
  const unit = "nanos" in message ? OTHER_UNITS.find((each) => Boolean(value[each])) : undefined;
  if (unit !== undefined) {
    throw new TypeError(`${name} has ${unit}; give the whole duration in seconds, such as { seconds: 900 }`);
  }
}

/**
 * Copies a value's own properties, and its getters that are fields of the message. `message` is the same value as the
 * codec reads it. Values of the wrong type are kept, so that the later checks report them.
 */
export function toPlain(name: string, value: unknown, message: unknown): unknown {
  const isConverted = isContainer(value) && isContainer(message) && value !== message;
  if (!isConverted || Array.isArray(value) !== Array.isArray(message)) {
    return value;
  }
  if (Array.isArray(value)) {
    return value.map((element, index) => toPlain(`${name}[${index}]`, element, message[index]));
  }
  checkContent(name, value, message);
  const keys = new Set([...Object.keys(value), ...Object.keys(message).filter((field) => field in value)]);
  return Object.fromEntries([...keys].map((key) => [key, toPlain(key, value[key], message[key])]));
}

/** numbers.ts - converts between plain numbers and the `bigint` that the codecs use for 64-bit fields. */
import { types } from "node:util";

/** The type of 64-bit fields in replies. */
export type Int64 = "bigint" | "number";

type Leaf = Date | Uint8Array | string | number | boolean | undefined;

/** T with `To` in the place of each `bigint`. */
export type ReplaceBigint<T, To> = T extends bigint
  ? To
  : T extends Leaf
    ? T
    : { [Key in keyof T]: ReplaceBigint<T[Key], To> };

/** A reply as a client with this `int64` option returns it. */
export type WithInt64<T, Int extends Int64> = [Int] extends ["number"] ? ReplaceBigint<T, number> : T;

/** Whether a value is a message or a list. `instanceof` alone misses a Date from another realm, as under Jest. */
export function isContainer(value: unknown): value is Record<string, unknown> {
  if (typeof value !== "object" || value === null) {
    return false;
  }
  return !(value instanceof Date || types.isDate(value) || types.isUint8Array(value));
}

function hasNumber(value: unknown): boolean {
  return isContainer(value) ? Object.values(value).some(hasNumber) : typeof value === "number";
}

/** Copies a tree. `convert` gets each scalar, its field's name, and the value at the same place in `twin`. */
function mapScalars(
  value: unknown,
  convert: (scalar: unknown, name: string, twin: unknown) => unknown,
  twin?: unknown,
  name = "",
): unknown {
  if (!isContainer(value)) {
    return convert(value, name, twin);
  }
  const twinAt = (key: string | number): unknown => (isContainer(twin) ? twin[key] : undefined);
  if (Array.isArray(value)) {
    return value.map((element, index) => mapScalars(element, convert, twinAt(index), name));
  }
  const copy: Record<string, unknown> = {};
  for (const key of Object.keys(value)) {
    copy[key] = mapScalars(value[key], convert, twinAt(key), key);
  }
  return copy;
}

/** Returns the request with a `bigint` for each number in a 64-bit field. Throws if such a number is not exact. */
export function toBigints<Request>(request: Request, codec: { fromJSON(json: unknown): unknown }): Request {
  if (!hasNumber(request)) {
    return request;
  }
  // The codec has no list of its fields' types, but its JSON reader returns a bigint for exactly the 64-bit ones.
  const typed = codec.fromJSON(mapScalars(request, (scalar) => (typeof scalar === "number" ? 1 : scalar)));
  const widen = (scalar: unknown, name: string, twin: unknown): unknown => {
    if (typeof scalar !== "number" || typeof twin !== "bigint") {
      return scalar;
    }
    if (!Number.isSafeInteger(scalar)) {
      throw new TypeError(`${name} is ${scalar}; it must be an integer between -(2^53-1) and 2^53-1, or a BigInt`);
    }
    return BigInt(scalar);
  };
  return mapScalars(request, widen, typed) as Request;
}

/** Replaces each `bigint` of a decoded reply with a number, in place. */
export function toNumbers<Reply extends object>(reply: Reply): Reply {
  const fields = reply as Record<string, unknown>;
  for (const [name, value] of Object.entries(fields)) {
    if (typeof value === "bigint") {
      fields[name] = Number(value);
    } else if (isContainer(value)) {
      toNumbers(value);
    }
  }
  return reply;
}

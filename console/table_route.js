// The node's route for tables, behind which it runs the holdfast command to read a file or to write a workbook.
// cluster/table_reader/table_reader.h describes the request and the reply.
import { CallError, failureOf } from "./calls.js";
import { logIn } from "./session.js";

const PATH = "/holdfast.console.Tables/ReadTable";
const PROTOCOL = 2;
export const MAX_FILE_BYTES = 20 * 1024 * 1024;
const PART_BYTES = 256 * 1024;
/** The node allows 120 s for the upload, and 30 s for reading. */
const TIMEOUT_MS = 160000;
/** In a Connect stream, each message follows one byte of flags and four bytes of length. */
const PREFIX_BYTES = 5;
const END_OF_STREAM = 2;
const LINE_FEED = 10;

/** @param {Blob} content */
function enveloped(content) {
  const parts = [];
  for (let start = 0; start < content.size; start += PART_BYTES) {
    const part = content.slice(start, start + PART_BYTES);
    const prefix = new DataView(new ArrayBuffer(PREFIX_BYTES));
    prefix.setUint32(1, part.size);
    parts.push(prefix, part);
  }
  return new Blob(parts);
}

/** @param {Uint8Array} bytes */
const parsed = (bytes) => JSON.parse(new TextDecoder().decode(bytes));

/** Returns the reply's one message, or throws the error that ends the stream. @param {ArrayBuffer} body */
function unwrapped(body) {
  const view = new DataView(body);
  let message;
  for (let start = 0; start + PREFIX_BYTES <= body.byteLength;) {
    const content = new Uint8Array(body, start + PREFIX_BYTES, view.getUint32(start + 1));
    if (view.getUint8(start) !== END_OF_STREAM) {
      message = content;
    } else if (parsed(content).error) {
      const { code, message: text } = parsed(content).error;
      throw new CallError(code, text, true);
    }
    start += PREFIX_BYTES + content.length;
  }
  if (message === undefined) {
    throw new CallError("unknown", "the reply is empty", false);
  }
  return message;
}

/** @param {Blob} content */
async function post(content) {
  let response;
  let body;
  try {
    response = await fetch(PATH, {
      method: "POST",
      headers: { "Content-Type": "application/connect+proto", "Connect-Protocol-Version": "1" },
      body: enveloped(content),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    body = await (response.ok ? response.arrayBuffer() : response.json().catch(() => null));
  } catch {
    throw new CallError("unreachable", "the node is not responding", false);
  }
  if (!response.ok) {
    throw failureOf(response, body);
  }
  return unwrapped(body);
}

/** The browser's time zone by name, and as an offset for a node that does not know the name. */
function zones() {
  const minutes = -new Date().getTimezoneOffset();
  const digits = (/** @type {number} */ value) => String(value).padStart(2, "0");
  const offset = `${minutes < 0 ? "-" : "+"}${digits(Math.floor(Math.abs(minutes) / 60))}:${digits(Math.abs(minutes) % 60)}`;
  return [Intl.DateTimeFormat().resolvedOptions().timeZone, offset];
}

/**
 * Returns the reply's line of JSON, and the file that follows it.
 * @param {{name: string, purpose: string} & Record<string, unknown>} request @param {Blob} content
 */
export async function postTable(request, content) {
  const line = JSON.stringify({ protocol: PROTOCOL, options: {}, zones: zones(), warehouses: [], ...request });
  try {
    const message = await post(new Blob([line, "\n", content]));
    const end = message.indexOf(LINE_FEED) + 1 || message.length;
    return { reply: parsed(message.subarray(0, end)), file: message.subarray(end) };
  } catch (error) {
    if (error instanceof CallError && error.code === "unauthenticated") {
      logIn();
    }
    throw error;
  }
}

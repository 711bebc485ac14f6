// What the user has chosen about how a file is read, as options of the holdfast command.

/** Options whose answers add up, besides map and ignore. */
const LISTS = ["location", "skip-rows"];

/** Headings are matched without their punctuation, and a comma would end one. @param {string} heading */
const listed = (heading) => heading.replaceAll(",", "");

export class Choices {
  /** The heading of each mapped field. @type {Map<string, string>} */
  #mapped = new Map();
  /** @type {Set<string>} */
  #ignored = new Set();
  /** @type {import('./upload.js').Options} */
  #others = {};

  /** @returns {import('./upload.js').Options} */
  get options() {
    const map = [...this.#mapped].map(([field, heading]) => `${field}=${heading}`).join();
    const all = { ...this.#others, map, ignore: [...this.#ignored].join() };
    return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== ""));
  }

  /** @param {string} option @param {string | true} value empty: the default */
  set(option, value) {
    this.#others[option] = value;
  }

  /** Reads a field from this column, and nothing else from it. @param {string} field @param {string} heading */
  map(field, heading) {
    this.#release(heading);
    this.#mapped.set(field, listed(heading));
  }

  /** @param {string} heading */
  ignore(heading) {
    this.#release(heading);
    this.#ignored.add(listed(heading));
  }

  /** @param {string} heading */
  #release(heading) {
    this.#mapped = new Map([...this.#mapped].filter(([, each]) => each !== listed(heading)));
    this.#ignored.delete(listed(heading));
  }

  /** Applies the answer to a stop. @param {string} option @param {string} [value] omitted for a flag */
  answer(option, value) {
    if (value === undefined) {
      this.set(option, true);
    } else if (option === "map") {
      value.split(",").forEach((entry) => this.map(...splitEntry(entry)));
    } else if (option === "ignore") {
      value.split(",").forEach((heading) => this.ignore(heading));
    } else {
      const earlier = LISTS.includes(option) && this.#others[option];
      this.set(option, earlier ? `${earlier},${value}` : value);
    }
  }
}

/** "sku=Article" gives ["sku", "Article"]. @param {string} entry @returns {[string, string]} */
export function splitEntry(entry) {
  const at = entry.indexOf("=");
  return [entry.slice(0, at), entry.slice(at + 1)];
}

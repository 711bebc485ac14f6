// What the user has chosen about how a file is read, as options of the holdfast command.

/** Options whose answers add up, besides map and ignore. */
const LISTS = ["location", "skip-rows"];

/** Headings are matched without their punctuation, and a comma would end one. @param {string} heading */
const listed = (heading) => heading.replaceAll(",", "");

/**
 * A choice for one field never erases that for another. The arrow keys pass through every column of a list, and
 * whatever those choices displaced must come back.
 */
export class Choices {
  /** The heading that was chosen for each field, oldest first. Empty: not imported. @type {Map<string, string>} */
  #mapped = new Map();
  /** @type {Set<string>} */
  #ignored = new Set();
  /** @type {import('./upload.js').Options} */
  #others = {};

  /** The field of each chosen heading. The latest choice wins. */
  get #fields() {
    return new Map([...this.#mapped].filter(([, heading]) => heading).map(([field, heading]) => [heading, field]));
  }

  /** @returns {import('./upload.js').Options} */
  get options() {
    const fields = this.#fields;
    const map = [...fields].map(([heading, field]) => `${field}=${heading}`).join();
    const ignore = [...this.#ignored].filter((heading) => !fields.has(heading)).join();
    return Object.fromEntries(Object.entries({ ...this.#others, map, ignore }).filter(([, value]) => value !== ""));
  }

  /** @param {string} field @param {string} heading */
  isMapped(field, heading) {
    return this.#fields.get(listed(heading)) === field;
  }

  /** @param {string} option @param {string | true} value empty: the default */
  set(option, value) {
    this.#others[option] = value;
  }

  /**
   * @param {string} field
   * @param {string} heading empty: the field is not imported
   * @param {string} [recognized] the column that the field is read from by its name, which is then ignored
   */
  map(field, heading, recognized) {
    if (recognized && !this.#mapped.has(field)) {
      this.#ignored.add(listed(recognized));
    }
    this.#mapped.delete(field);
    this.#mapped.set(field, listed(heading));
  }

  /** Applies the answer to a stop. @param {string} option @param {string} [value] omitted for a flag */
  answer(option, value) {
    if (value === undefined) {
      this.set(option, true);
    } else if (option === "map") {
      value.split(",").forEach((entry) => this.map(...splitEntry(entry)));
    } else if (option === "ignore") {
      value.split(",").forEach((heading) => this.#ignored.add(heading));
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

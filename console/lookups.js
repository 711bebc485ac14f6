// What a typed SKU, lot or channel stands for. forms/lookup_field.js has the field that uses these lookups.
import { unlessDenied } from "./calls.js";
import { Slip } from "./forms/fields.js";
import { readAll } from "./paging.js";
import { matchesOf, matchScan, UnclearCode } from "./scanning/codes.js";
import { ownChannels } from "./scope.js";
import { essenceOf, fitsId, folded, skusLike, skusStartingWith, spellings } from "./sku_list.js";
import { nameText } from "./words.js";

/** @typedef {{value: string, label?: string}} Suggestion */

/**
 * @typedef {object} Lookup
 * @property {(text: string) => Promise<Suggestion[]>} suggest
 * @property {(text: string) => Promise<string>} resolve returns the ledger's spelling, or throws a Slip that says why
 *   there is none
 */

const MAX_SUGGESTIONS = 8;
const MAX_PREFIXES_COMPARED = 100;
const MAX_NAMES = 2000;
const MAX_NAME_PAGES = 10;

/** A name that the ledger does not have. `choices` may be what was meant. */
export class UnknownName extends Slip {
  /** @param {string} problem @param {string[]} choices */
  constructor(problem, choices) {
    super(choices.length > 0 ? `${problem} Did you mean ${choices.map(nameText).join(" or ")}?` : problem);
    this.problem = problem;
    this.choices = choices;
  }
}

/* ---- SKUs ---- */

/** A SKU can have lots before it has a stock level or a name. @param {string} sku */
async function hasLots(sku) {
  const list = fitsId(sku) ? await unlessDenied(readAll("ListLots", "lots", { sku }, 1)) : undefined;
  return (list?.rows.length ?? 0) > 0;
}

/** Takes what a scan takes, and also the only SKU that differs in case or punctuation. @type {Lookup} */
export const skuLookup = {
  suggest: async (text) => (text ? await matchesOf(text) : []).map(({ sku, label }) => ({ value: sku, label })),
  async resolve(text) {
    try {
      return (await matchScan({ code: text }, false)).sku;
    } catch (error) {
      if (!(error instanceof UnclearCode)) {
        throw error;
      }
      if (await hasLots(text.trim())) {
        return text.trim();
      }
      const { skus } = await skusLike([text]);
      if (skus.length === 1) {
        return skus[0];
      }
      const choices = skus.length > 0 ? skus : error.choices.map(({ sku }) => sku);
      throw new UnknownName(error.problem, choices);
    }
  },
};

/** The beginning of some SKUs, or else whatever stands for one. @type {Lookup} */
export const skuPrefixLookup = {
  suggest: skuLookup.suggest,
  async resolve(text) {
    const { skus, hasMore } = await skusStartingWith(text, MAX_PREFIXES_COMPARED);
    const exact = [text, text.trim()].find((prefix) => prefix !== "" && skus.some((sku) => sku.startsWith(prefix)));
    if (exact !== undefined || (hasMore && (await isPrefix(text)))) {
      return exact ?? text;
    }
    const prefixes = [...new Set(skus.map((sku) => sku.slice(0, text.trim().length)))];
    if (prefixes.length > 1) {
      throw new UnknownName(`No SKU starts with “${text}”.`, prefixes.slice(0, MAX_SUGGESTIONS));
    }
    return prefixes[0] ?? resolveUnstockedPrefix(text);
  },
};

/** @param {string} skuPrefix @param {[method: string, part: string, request?: object]} [list] */
async function isPrefix(skuPrefix, [method, part, request] = ["ListStock", "stocks", { retiredToo: true }]) {
  const reading = { maxPages: MAX_NAME_PAGES };
  const list = await unlessDenied(readAll(method, part, { ...request, skuPrefix }, 1, undefined, reading));
  return (list?.rows.length ?? 0) > 0;
}

/** @param {string} text */
async function resolveUnstockedPrefix(text) {
  try {
    return (await isPrefix(text, ["ListLots", "lots"])) ? text : await skuLookup.resolve(text);
  } catch (error) {
    throw error instanceof UnknownName ? new UnknownName(`No SKU starts with “${text}”.`, error.choices) : error;
  }
}

/* ---- lots and channels ---- */

/** The values of one field in a list of the ledger, which can be filtered only by an exact value. */
class Names {
  /** Read once, because every key asks. @type {{key: string, list: ReturnType<typeof readAll>} | undefined} */
  #cached;

  /**
   * @param {string} method @param {string} part @param {'lot' | 'channel'} field
   * @param {() => object} filter
   * @param {string[]} [others] are known even if the list lacks them
   */
  constructor(method, part, field, filter, others = []) {
    this.method = method;
    this.part = part;
    this.field = field;
    this.filter = filter;
    this.others = others;
  }

  /** @param {object} request @param {number} count */
  async #read(request, count) {
    const list = readAll(this.method, this.part, request, count, undefined, { maxPages: MAX_NAME_PAGES });
    return (await unlessDenied(list)) ?? { rows: [], next: "", pages: 0 };
  }

  /** The first names of the list. */
  async first() {
    const key = JSON.stringify(this.filter());
    if (this.#cached?.key !== key) {
      this.#cached = { key, list: this.#read(this.filter(), MAX_NAMES) };
      this.#cached.list.catch(() => (this.#cached = undefined)); // the caller gets the failure
    }
    const { rows, next } = await this.#cached.list;
    return { names: [...new Set([...this.others, ...rows.map((row) => row[this.field])])], hasMore: next !== "" };
  }

  /** Those that equal the text, apart from case, spaces and punctuation. An exact match is the only result. @param {string} text */
  async like(text) {
    const { names, hasMore } = await this.first();
    if (names.includes(text)) {
      return { found: [text], isCertain: true };
    }
    // These calls also find a name that is newer than the cached list.
    const lists = await Promise.all(
      (hasMore ? spellings(text) : [text].filter(fitsId)).map((name) =>
        this.#read({ ...this.filter(), [this.field]: name }, 1),
      ),
    );
    const all = new Set([...names, ...lists.flatMap(({ rows }) => rows.map((row) => row[this.field]))]);
    const found = all.has(text) ? [text] : [...all].filter((name) => essenceOf(name) === (essenceOf(text) || null));
    return { found, isCertain: lists.every(({ next }) => next === "") };
  }
}

/** @param {Names} list @returns {Lookup['suggest']} */
export const suggestionsIn = (list) => async (text) =>
  (await list.first()).names
    .filter((name) => folded(name).startsWith(folded(text.trim())))
    .slice(0, MAX_SUGGESTIONS)
    .map((value) => ({ value }));

/** @param {() => string} skuPrefix of the SKUs whose lots count @returns {Lookup} */
export function lotLookup(skuPrefix) {
  const lots = new Names("ListLots", "lots", "lot", () => ({ skuPrefix: skuPrefix() }));
  const suggest = suggestionsIn(lots);
  return {
    suggest,
    async resolve(text) {
      const { found, isCertain } = await lots.like(text);
      if (found.length === 1 || (found.length === 0 && !isCertain)) {
        return found[0] ?? text;
      }
      const choices = found.length > 0 ? found : (await suggest(text)).map(({ value }) => value);
      throw new UnknownName(`There is no lot “${text}”${skuPrefix() && " of these SKUs"}.`, choices);
    },
  };
}

/** The ledger has no list of channels. Those that have a quota or are in the user's roles are the ones that matter. */
export const knownChannels = () => new Names("ListQuotas", "quotas", "channel", () => ({}), ownChannels());

// The scans and quantities of a task that are not in the ledger yet. They are stored in the browser, so they survive a
// reload and a closed tab, and all tabs share them.
//
// A scan is in exactly one of three places, and each move between them is a single write:
//   scans    it has not been matched to a SKU yet
//   entries  it is part of a line's quantity
//   sent     it belongs to a command without a verdict. The command is stored too, so a retry has the same request id.
//
// Browsers have no lock for this storage (Web Locks need HTTPS), so a tab can overwrite what another has just written.
// Each scan and each submission is therefore first written to a journal, under a key of its own. The content lists the
// journal keys that it includes, and read() replays the others. An overwritten change thus returns, exactly once.
import { newId } from "../calls.js";
import { Slip } from "../forms/fields.js";
import { userName } from "../session.js";

/** @typedef {import('../calls.js').Command} Command */

/**
 * @typedef {object} Scan
 * @property {string} id
 * @property {string} code
 * @property {number} at in ledger time
 * @property {string} [sku] the user's choice for an unclear code
 * @property {boolean} [isTyped] it came from the scan field, and not from a scanner
 * @property {boolean} [isQuestioned] its problem is a question whether to count it
 * @property {boolean} [isConfirmed] the user has answered that with yes
 * @property {Entry} [quantityOf] the code was taken as the quantity of this entry, which is kept as it was before
 * @property {string} [problem] why it is not counted; it then waits for the user
 * @property {{sku: string, label: string}[]} [choices] SKUs that the user may have meant
 */

/** `row` stays the same while the user edits the lot. @typedef {{row: string, name: string, expires: string}} EntryLot */

/**
 * @typedef {object} Entry
 * @property {string} id changes whenever the quantity or the lot does, except by a further scan
 * @property {string} key names the quantity field
 * @property {string} sku
 * @property {string} quantity the text of the field
 * @property {number} at the time of the last scan or edit
 * @property {number} [firstAt] the time of the first units in the quantity; default: `at`
 * @property {boolean} [isScanned]
 * @property {boolean} [isConfirmed] the user wants its SKU in this list, although it was questioned
 * @property {boolean} [isTotal] its quantity was typed
 * @property {boolean} [isContinued] its SKU was entered again, so a typed quantity includes the earlier units
 * @property {boolean} [needsRecount] the stock level changed while it was counted
 * @property {EntryLot} [lot]
 */

/**
 * @typedef {object} Content
 * @property {string} title
 * @property {string} address of the page on which the task continues
 * @property {Scan[]} scans oldest first
 * @property {Entry[]} entries the most recently scanned one is last
 * @property {{command: Command, entries: Entry[], isShared?: boolean}[]} sent a shared command is also sent by another tab
 * @property {Record<string, string>} fields the other fields of the task's form
 * @property {string[]} [included] the keys of the journal records that the content includes
 */

/** @typedef {{scan: Scan} | {submission: {command: Command, entries: Entry[]}}} Change */

/** A write reaches the other tabs in far less time, so an older journal record is not needed. */
const JOURNAL_MS = 60_000;

const changes = new EventTarget();
const announce = () => changes.dispatchEvent(new Event("change"));
addEventListener("storage", announce);

/** Users who share a browser do not share their scans. */
const keyPrefix = () => `holdfast.draft ${JSON.stringify(userName())} `;

/** A journal key continues with the draft's name, a line break, the time and an id. */
const journalPrefix = () => `journal ${keyPrefix()}`;

/** @param {string} prefix */
const keysWith = (prefix) =>
  Object.keys(localStorage)
    .filter((key) => key.startsWith(prefix))
    .sort();

/** @param {string} key @param {object} value */
function store(key, value) {
  try {
    localStorage.setItem(key, JSON.stringify(value));
  } catch {
    throw new Slip("The browser has no space left to store the list. Send or discard other lists first.");
  }
}

/** Reports changes to any draft, by any tab. @param {() => void} listener @param {AbortSignal} [signal] */
export function whenDraftsChange(listener, signal) {
  changes.addEventListener("change", listener, { signal });
}

/** A field with invalid text counts as 0. @param {Entry} entry */
export const unitsIn = (entry) => Number(entry.quantity.replace(/\s/g, "")) || 0;

/** @param {Entry} entry */
export const firstTimeOf = (entry) => entry.firstAt ?? entry.at;

/** The key of a quantity field in the row of a lot. @param {string} key of that field in the line @param {string} row */
export const lotKey = (key, row) => `${key}\nlot ${row}`;

/** The key of the line's field that an entry adds to, with or without a lot. @param {Entry} entry */
export const lineKeyOf = (entry) => entry.key.replace(/\nlot [\w-]+$/, "");

/** @param {Entry[]} entries @param {string} key */
export function unitsOfLine(entries, key) {
  return entries.reduce((sum, entry) => sum + (lineKeyOf(entry) === key ? unitsIn(entry) : 0), 0);
}

/** The entries of a line that have a lot. @param {Entry[]} entries @param {string} key */
export function lotEntries(entries, key) {
  return /** @type {(Entry & {lot: EntryLot})[]} */ (entries.filter((entry) => entry.lot && lineKeyOf(entry) === key));
}

/** @param {Content} content @param {Change} change */
function replay(content, change) {
  if ("scan" in change) {
    content.scans.push(change.scan);
    return;
  }
  const { command, entries } = change.submission;
  const sent = new Map(entries.map((entry) => [entry.id, entry]));
  content.entries = content.entries.flatMap((entry) => {
    const part = sent.get(entry.id);
    if (part === undefined) {
      return [entry];
    }
    const rest = unitsIn(entry) - unitsIn(part);
    return rest > 0 ? [{ ...entry, id: newId(), quantity: String(rest), firstAt: part.at }] : [];
  });
  content.sent.push({ command, entries });
}

export class Draft {
  /** @param {string} name identifies the task @param {string} [title] @param {string} [address] */
  constructor(name, title = "", address = "") {
    this.name = name;
    this.title = title;
    this.address = address;
  }

  /** @returns {Content} */
  read() {
    const stored = localStorage.getItem(keyPrefix() + this.name);
    const { title, address } = this;
    /** @type {Content} */
    const content = stored ? JSON.parse(stored) : { title, address, scans: [], entries: [], sent: [], fields: {} };
    const included = new Set(content.included);
    content.included = keysWith(this.#journal);
    for (const key of content.included.filter((each) => !included.has(each))) {
      const record = JSON.parse(localStorage.getItem(key) ?? "null");
      if (record !== null) {
        content.title ||= record.title;
        content.address ||= record.address;
        replay(content, record);
      }
    }
    return content;
  }

  get #journal() {
    return `${journalPrefix()}${this.name}\n`;
  }

  /** Whether there is anything that has not been sent. */
  get hasUnsent() {
    const { scans, entries } = this.read();
    return scans.length + entries.length > 0;
  }

  /** Nothing is stored if `edit` throws. Add scans with addScan(). @param {(content: Content) => void} edit */
  update(edit) {
    const content = this.read();
    const { included = [] } = content;
    edit(content);
    if (content.scans.length + content.entries.length + content.sent.length === 0) {
      [...included, keyPrefix() + this.name].forEach((key) => localStorage.removeItem(key));
    } else {
      store(keyPrefix() + this.name, content);
      const timeAt = this.#journal.length;
      const old = included.filter((key) => Date.now() - parseInt(key.slice(timeAt), 10) > JOURNAL_MS);
      old.forEach((key) => localStorage.removeItem(key));
    }
    announce();
  }

  /** Stores nothing if it throws. @param {Change} change */
  #record(change) {
    const key = `${this.#journal}${Date.now()} ${newId()}`;
    store(key, { title: this.title, address: this.address, ...change });
    try {
      this.update(() => {});
    } catch (error) {
      localStorage.removeItem(key);
      throw error;
    }
  }

  /** @param {Scan} scan */
  addScan(scan) {
    this.#record({ scan });
  }

  discard() {
    this.update((content) => Object.assign(content, { scans: [], entries: [] }));
  }

  /**
   * Hands the unsent scans and entries, with their times, to another list.
   * @param {Draft} other
   * @param {number} closedAt the end of this list's task. Entries belong to its time, even if the page learned of it later.
   */
  moveTo(other, closedAt) {
    const { scans, entries } = this.read();
    other.update((content) => {
      const shared = entries.find(({ sku }) => content.entries.some((entry) => entry.sku === sku));
      if (shared) {
        throw new Slip(`Your list for ${other.title} also has ${shared.sku}. Submit or discard that list first.`);
      }
      content.entries.push(
        ...entries.map((entry) => ({
          ...entry,
          isConfirmed: undefined,
          firstAt: Math.min(firstTimeOf(entry), closedAt),
        })),
      );
      content.scans.push(...scans);
    });
    this.discard();
  }

  /** Throws a Slip unless the list still has the previewed entries. @param {Entry[]} entries */
  checkUnsent(entries) {
    const current = new Set(this.read().entries.map(({ id }) => id));
    if (!entries.every(({ id }) => current.has(id))) {
      throw new Slip("The list was edited or sent in another tab. Review it again.");
    }
  }

  /** Moves the previewed entries to their command. Units that were scanned since stay. @param {Command} command @param {Entry[]} entries */
  beginSending(command, entries) {
    this.checkUnsent(entries);
    this.#record({ submission: { command: { ...command, sent: true, inDoubt: true }, entries } });
  }

  /** Returns the commands without a verdict, which this tab will resend. The tab that sent them may still be trying. */
  shareSent() {
    if (this.read().sent.length > 0) {
      this.update(({ sent }) => sent.forEach((each) => (each.isShared = true)));
    }
    return this.read().sent.map(({ command }) => command);
  }

  /** Whether no other tab can have sent the command. @param {Command} command */
  isOnlySender(command) {
    return this.read().sent.some((each) => each.command.id === command.id && !each.isShared);
  }

  /** The entries of a command that was not applied return to the list. @param {Command} command @param {boolean} isApplied */
  endSending(command, isApplied) {
    this.update((content) => {
      const ended = content.sent.find((each) => each.command.id === command.id);
      content.sent = content.sent.filter((each) => each !== ended);
      for (const entry of ended && !isApplied ? ended.entries : []) {
        const later = content.entries.find(({ key }) => key === entry.key);
        if (later) {
          const quantity = String(unitsIn(entry) + unitsIn(later));
          Object.assign(later, { id: entry.id, quantity, firstAt: firstTimeOf(entry) });
        } else {
          content.entries.push(entry);
        }
      }
    });
  }
}

/** The drafts of this user. */
export function drafts() {
  const [prefix, journal] = [keyPrefix(), journalPrefix()];
  const names = new Set([
    ...keysWith(prefix).map((key) => key.slice(prefix.length)),
    ...keysWith(journal).map((key) => key.slice(journal.length, key.lastIndexOf("\n"))),
  ]);
  return [...names].sort().map((name) => new Draft(name));
}

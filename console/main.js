// The frame around the pages: which one is open, when it reads anew, how the node is.
//
// Pages read when they are opened, when something that they show has changed, and when changes may have been missed. While the node does not
// answer they keep what they have, and go on by themselves.
import './browser_check.js';
import { href, parse } from './address.js';
import { CallError } from './calls.js';
import { byId, el, fill } from './dom.js';
import { ask } from './filter.js';
import { offerUnconfirmed, whenChanged } from './forms/outcomes.js';
import { showHealth } from './health.js';
import { expireItems } from './items.js';
import { listenToKeys, showKeys } from './keys.js';
import { noteLeader } from './leadership.js';
import { showVersionNotice, versionNotice } from './ledger_version.js';
import { follow, health, ledgerNow, loadStatus, watch } from './live.js';
import { countApprovals, listenToMenu, markPage, offerPages } from './menu.js';
import { warn } from './notices.js';
import { endRests } from './pacing.js';
import { approvalsPage } from './pages/approvals.js';
import { changesPage } from './pages/changes.js';
import { countPage, countsPage } from './pages/counts.js';
import { importsPage } from './pages/imports.js';
import { lotPage } from './pages/lot.js';
import { lotsPage } from './pages/lots.js';
import { nodesPage } from './pages/nodes.js';
import { orderPage } from './pages/order.js';
import { ordersPage } from './pages/orders.js';
import { overviewPage } from './pages/overview.js';
import { reportPage } from './pages/report.js';
import { exactMatch, searchPage } from './pages/search.js';
import { settingsPage } from './pages/settings.js';
import { stockPage } from './pages/stock.js';
import { stocksPage } from './pages/stocks.js';
import { transferPage, transfersPage } from './pages/transfers.js';
import { warehousesPage } from './pages/warehouses.js';
import { Refresher } from './refresher.js';
import { expireReports } from './reports/reader.js';
import { deliver, listenToScanner, unlessScanned } from './scanning/scanner.js';
import { reminders, showReminders } from './scanning/unsent.js';
import { expireScope, loadScope, ownWarehouses } from './scope.js';
import { hasEnded, showUser, takeRestartReason } from './session.js';
import { keepStore } from './store.js';
import { expireWarehouses, loadWarehouses, warehouseNumber } from './warehouse_names.js';
import { countDown, counted } from './words.js';

/** @typedef {import('./address.js').Address} Address */
/** @typedef {import('./page.js').Page} Page */

/** Each with the page in the menu that it belongs to. @type {Record<string, [(address: Address, again: () => void) => Page, string]>} */
const pages = {
  overview: [overviewPage, 'overview'],
  search: [searchPage, ''],
  reports: [reportPage, 'reports'],
  import: [importsPage, 'import'],
  stocks: [stocksPage, 'stocks'],
  stock: [stockPage, 'stocks'],
  orders: [ordersPage, 'orders'],
  order: [orderPage, 'orders'],
  changes: [changesPage, 'changes'],
  transfers: [transfersPage, 'transfers'],
  transfer: [transferPage, 'transfers'],
  counts: [countsPage, 'counts'],
  count: [countPage, 'counts'],
  lots: [lotsPage, 'lots'],
  lot: [lotPage, 'lots'],
  approvals: [approvalsPage, 'approvals'],
  warehouses: [warehousesPage, 'warehouses'],
  nodes: [nodesPage, 'nodes'],
  settings: [settingsPage, 'settings'],
};

/** @type {Page} */
let page;
/** The page's, which goes with what it is asked to show. @type {Address} */
let here;
/** Whether the page has read its data once. */
let isLoaded = false;
/** Scans that came before the page could say whether it takes them. @type {[string, number][]} */
let earlyScans = [];
const main = byId('main');
const search = /** @type {HTMLInputElement} */ (byId('search').querySelector('input'));
const trouble = el('p', { class: 'trouble bad', role: 'status', hidden: true });
const refresher = new Refresher(
  async (signal) => {
    const warehouse = page?.warehouse?.();
    watch(warehouse ? [warehouse] : ownWarehouses());
    await Promise.all([loadWarehouses(undefined, signal), loadScope(signal)]);
    await page?.refresh(signal);
  },
  (error) => {
    if (error instanceof CallError && error.code === 'permission_denied') {
      expireScope(); // the retry finds out whether the roles have changed
    }
    trouble.hidden = error === null;
    const isRefusal = error instanceof CallError && !error.isPassing;
    fill(trouble, error && (isRefusal ? `Not available: ${error.message}.` : `This page may be out of date: ${error.message}. Retrying…`));
    countDown(ledgerNow());
    isLoaded ||= error === null || isRefusal;
    onShown();
    if (error && !(error instanceof CallError)) {
      reportError(error); // a mistake of ours: the browser's log has the place
    }
  },
);
const again = () => void refresher.now();

/* ---- which page is open ---- */

/** Where each page of this tab's history was scrolled to. @type {Map<number, number>} */
const places = new Map();
let place = 0;

/** How long the page before stays, so that the next one comes with its numbers. */
const SWAP_MS = 150;

/** Pages take a warehouse's number, so an address with a name is replaced. @param {Address} address */
async function openByNumber({ path, query }) {
  const typed = location.hash;
  let target = '#/warehouses';
  try {
    target = href(path, { ...Object.fromEntries(query), warehouse: await warehouseNumber(query.get('warehouse') ?? '') });
  } catch (error) {
    warn(/** @type {Error} */ (error).message);
  }
  if (location.hash === typed) {
    location.replace(target);
  }
}

/** A table's filter is not in the address, so it is kept in the browser's history for Back. @param {Element} node */
function restoreFinder(node) {
  const finder = /** @type {HTMLInputElement | null} */ (node.querySelector('.finder:not([name])'));
  if (finder) {
    finder.value = history.state.finder ?? finder.value;
    finder.addEventListener('input', () => history.replaceState({ ...history.state, finder: finder.value }, ''));
  }
}

async function open() {
  if (hasEnded()) {
    return;
  }
  const address = parse(location.hash);
  const name = address?.path[0] || 'overview';
  const [make, menu] = Object.hasOwn(pages, name) ? pages[name] : [];
  if (!address || !make) {
    location.replace('#/overview');
    return;
  }
  if (/\D/.test(address.query.get('warehouse') ?? '')) {
    await openByNumber(address);
    return;
  }
  places.set(place, scrollY);
  place = history.state?.place ?? Date.now();
  history.replaceState({ ...history.state, place }, '');
  if (page !== undefined && earlyScans.length > 0) {
    warn(`The previous page never loaded, so it did not count ${counted(earlyScans.length, 'scan')}: ${earlyScans.map(([code]) => code).join(', ')}.`);
    earlyScans = [];
  }
  isLoaded = false;
  here = address;
  page = make(address, again);
  const opened = page;
  restoreFinder(/** @type {Element} */ (page.node));
  await Promise.race([refresher.now(), new Promise((done) => setTimeout(done, SWAP_MS))]);
  if (page !== opened || hasEnded()) {
    return; // somebody has gone on
  }
  document.title = `${page.title} · Holdfast`;
  fill(main, versionNotice, trouble, reminders, page.node);
  countDown(ledgerNow());
  markPage(menu ?? '');
  scrollTo(0, places.get(place) ?? 0);
  if (document.activeElement !== search) {
    search.value = address.query.get('q') ?? '';
    main.querySelector('h1')?.focus({ preventScroll: true });
  }
  onShown();
}

const isReady = () => isLoaded && page?.node.isConnected;

/** Does what has waited for the page and its data. `task` in the address names a button to press. */
function onShown() {
  showReminders();
  if (!isReady()) {
    return;
  }
  const task = here.query.get('task');
  if (task !== null) {
    ask(here, 'task', '');
    const buttons = /** @type {NodeListOf<HTMLElement>} */ (main.querySelectorAll('header.page button[data-task]'));
    [...buttons].find((button) => button.dataset.task === task && !button.hidden)?.click();
  }
  earlyScans.splice(0).forEach(([code, at]) => deliver(code, at));
}

/* ---- the search, on every page ---- */

function onSearch() {
  if (here?.path[0] === 'search' && parse(location.hash)?.path[0] === 'search') {
    ask(here, 'q', search.value);
    again();
  } else {
    location.hash = href(['search'], { q: search.value });
  }
}

/** A scan that no form takes is a search. @param {string} code @param {number} at */
function onScan(code, at) {
  if (isReady()) {
    search.value = code;
    void onSearched();
  } else {
    earlyScans.push([code, at]);
  }
}

/** An exact match opens its page. Otherwise the first result gets the focus. @param {Event} [event] */
async function onSearched(event) {
  event?.preventDefault();
  const text = search.value;
  const target = await exactMatch(text).catch(() => undefined); // the search page reports the failure
  if (text !== search.value) {
    return;
  }
  if (target) {
    location.hash = target;
    if (event) {
      search.select(); // not after a scan: it would bring up a phone's keyboard
    }
  } else if (here.query.get('q') !== text) {
    onSearch();
  } else if (document.activeElement === search) {
    /** @type {HTMLElement | null} */ (main.querySelector('tbody a'))?.focus();
  }
}

/* ---- news ---- */

/** @param {import('./feed.js').News} news */
function onNews(news) {
  if (hasEnded()) {
    return;
  }
  loadScope().catch(() => refresher.soon()); // a refresh reports the failure
  if (health.status) {
    noteLeader(health.status);
  }
  showHealth();
  showVersionNotice();
  offerPages();
  void countApprovals();
  if (page !== undefined && (page.heeds?.(news) || news.began || !health.live)) {
    refresher.soon();
  }
}

/** This tab has changed the ledger, so nothing that it has cached is current. */
function onChanged() {
  endRests();
  expireItems();
  expireReports();
  expireWarehouses();
  void countApprovals(0);
  again();
}

/* ---- begin ---- */

byId('unloaded').remove();
history.scrollRestoration = 'manual';
search.addEventListener('input', () => unlessScanned(onSearch));
byId('search').addEventListener('submit', onSearched);
document.querySelector('.skip')?.addEventListener('click', (event) => {
  event.preventDefault(); // its #main is no page
  main.querySelector('h1')?.focus();
});
byId('help').addEventListener('click', showKeys);
showUser(byId('logout'));
listenToScanner(onScan);
listenToKeys();
listenToMenu();
whenChanged(onChanged);
follow(onNews);
setInterval(() => countDown(ledgerNow()), 1000);
offerUnconfirmed();
const reason = takeRestartReason();
if (reason !== '') {
  warn(reason);
}
// Pages need the warehouses' names, the user's scope and the node's status. If they cannot be read, the first refresh reports the failure.
void Promise.allSettled([loadWarehouses(), loadScope(), loadStatus()]).then((results) => {
  if (results.every(({ status }) => status === 'fulfilled')) {
    keepStore();
  }
  showVersionNotice();
  offerPages();
  addEventListener('hashchange', open);
  return open();
});

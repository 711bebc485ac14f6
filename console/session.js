// The user of this page. The token itself is in a cookie that no script can read.
//
// A page belongs to one user with one set of roles. When that ends, the page is cleared and makes no further calls.
import { byId, el, fill } from './dom.js';

const USER_COOKIE = 'holdfast-user';
/** Scripts cannot delete the token's cookie, so a logout sets this one. The node then ignores the token. */
const LOGOUT_COOKIE = 'holdfast-logged-out';
const REASON_KEY = 'holdfast.reason';
const LOGOUT_RETRY_MS = 2000;

/** Empty in a worker. @param {string} name */
function cookie(name) {
  const pair = globalThis.document?.cookie.split('; ').find((each) => each.startsWith(`${name}=`));
  return decodeURIComponent(pair?.split('=')[1] ?? '');
}

/** @param {string} name @param {string} value empty: delete it */
function setCookie(name, value) {
  document.cookie = `${name}=${value}; Path=/; SameSite=Strict${value === '' ? '; Max-Age=0' : ''}`;
}

const user = cookie(USER_COOKIE);
let isCleared = false;

/** The user for whom this page was opened; empty without a login. */
export const userName = () => user;

/** The name under which the browser stores or shares something for this user alone. @param {string} name */
export const ownName = (name) => (user === '' ? name : `${name} ${JSON.stringify(user)}`);

/** @param {string} text is shown instead */
function clearPage(text) {
  isCleared = true;
  document.title = 'Holdfast';
  document.querySelectorAll('dialog').forEach((dialog) => dialog.remove());
  document.querySelectorAll('form').forEach((form) => form.reset());
  ['top', 'pages'].forEach((id) => (byId(id).hidden = true));
  ['notices', 'logout'].forEach((id) => fill(byId(id)));
  fill(byId('main'), el('p', { role: 'status' }, text));
  history.replaceState(null, '', '/');
}

/** Clears the page and starts the console again. @param {string} reason is shown there, or on the login page @param {string} [address] */
export function restart(reason, address = '/') {
  if (globalThis.document && !isCleared) {
    clearPage(reason);
    sessionStorage.setItem(REASON_KEY, reason);
    history.replaceState(null, '', address);
    location.reload();
  }
}

/** The node wants a login, or a new one. Workers have no page for it: their tabs ask too. */
export const logIn = () => restart('Log in to continue.', `/login${location.hash}`);

/** Adds a sentence to the reason, if the page is restarting. @param {string} text */
export function addRestartReason(text) {
  if (isCleared) {
    sessionStorage.setItem(REASON_KEY, `${sessionStorage.getItem(REASON_KEY) ?? ''} ${text}`.trim());
  }
}

/** Returns the reason for the last restart, once. */
export function takeRestartReason() {
  const reason = sessionStorage.getItem(REASON_KEY) ?? '';
  sessionStorage.removeItem(REASON_KEY);
  return reason;
}

/** Whether the page must stop. All tabs share the cookies, so this also notices a login or a logout in another tab. */
export function hasEnded() {
  if (cookie(USER_COOKIE) !== user) {
    restart('This page was cleared, because someone logged in or out in another tab.');
  }
  return isCleared;
}

/** Has the node delete the token's cookie if a logout is unfinished. Returns false if that fails. */
export async function finishLogout() {
  if (cookie(LOGOUT_COOKIE) === '') {
    return true;
  }
  const response = await fetch('/login', { headers: { 'Holdfast-Logout': '1' }, cache: 'no-store' }).catch(() => undefined);
  if (response?.ok) {
    setCookie(LOGOUT_COOKIE, '');
  }
  return response?.ok ?? false;
}

async function logOut() {
  setCookie(LOGOUT_COOKIE, '1');
  setCookie(USER_COOKIE, '');
  clearPage('You are logged out. The login page opens as soon as the node responds.');
  // A login in another tab ends this loop too.
  while (!(await finishLogout())) {
    await new Promise((done) => setTimeout(done, LOGOUT_RETRY_MS));
  }
  location.replace('/login');
}

/** Names the user in the logout button, and watches for the end of the session. @param {HTMLElement} button */
export function showUser(button) {
  button.hidden = user === '';
  fill(button, `Log out ${user}`);
  button.addEventListener('click', () => void logOut());
  document.addEventListener('visibilitychange', hasEnded); // also when Back restores the page
}

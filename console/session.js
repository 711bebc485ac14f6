// Who uses the console, where the node asks. The token itself is in a cookie that no script can read.
import { fill } from './dom.js';

/** Somebody has to say who it is, or to say it anew. Workers have no page to show it in: their tabs ask, too. */
export function logIn() {
  if (globalThis.document) {
    location.assign('/login');
  }
}

async function logOut() {
  await fetch('/login', { headers: { 'Holdfast-Logout': '1' }, cache: 'no-store' });
  location.assign('/login');
}

/** The user who is logged in; empty without access control. */
export function userName() {
  const cookie = document.cookie.split('; ').find((each) => each.startsWith('holdfast-user='));
  return decodeURIComponent(cookie?.split('=')[1] ?? '');
}

/** Names the user at the head of the page, beside the way out. @param {HTMLElement} button */
export function showUser(button) {
  const name = userName();
  button.hidden = name === '';
  fill(button, `Log out ${name}`);
  button.addEventListener('click', () => void logOut());
}

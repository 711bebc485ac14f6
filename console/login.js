// Logging in: the node checks the token, and keeps it in a cookie that no script can read.
import { byId, fill } from './dom.js';
import { finishLogout, takeRestartReason } from './session.js';

const NO_RESPONSE = 'The node is not responding. Try again.';
const REFUSALS = new Map([
  [401, 'This token is invalid, expired or revoked.'],
  [403, 'This token is valid, but its user has no role that allows the console. Ask an administrator for one, such as read.'],
]);

const form = /** @type {HTMLFormElement} */ (byId('login'));
const outcome = byId('outcome');
byId('unloaded').remove();
fill(outcome, takeRestartReason());

/** Scripts cannot read the token's cookie, so a request has to show that the browser sends it. @returns {Promise<boolean>} */
async function hasCookies() {
  return document.cookie.includes('holdfast-user=') && (await fetch('/', { cache: 'no-store' })).status !== 401;
}

/** @param {string} token @returns {Promise<string>} why not; empty: somebody is logged in */
async function logIn(token) {
  // The previous token must go first: the browser may reject the new one's cookie, as it does for a long JWT.
  if (!(await finishLogout())) {
    return NO_RESPONSE;
  }
  try {
    const headers = new Headers({ Authorization: `Bearer ${token}` });
    if (location.protocol === 'https:') {
      headers.set('Holdfast-Https', '1'); // the node cannot see TLS that ends at a proxy
    }
    const response = await fetch('/login', { headers, cache: 'no-store' });
    if (response.ok) {
      return (await hasCookies())
        ? ''
        : 'The login cookie was not stored. Allow cookies for this site, and use HTTPS if the node does. Also check that access control is on, and that no proxy removes cookies.';
    }
    return REFUSALS.get(response.status) ?? `Login failed with HTTP status ${response.status}. Try again.`;
  } catch {
    return NO_RESPONSE;
  }
}

form.addEventListener('submit', async (event) => {
  event.preventDefault();
  const token = String(new FormData(form).get('token')).trim();
  const failure = await logIn(token);
  fill(outcome, failure);
  if (failure === '') {
    history.replaceState(null, '', `/${location.hash}`); // keeps the address that was opened
    location.reload();
  }
});

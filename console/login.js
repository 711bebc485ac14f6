// Logging in: the node checks the token, and keeps it in a cookie that no script can read.
import { byId, fill } from './dom.js';

const form = /** @type {HTMLFormElement} */ (byId('login'));
const outcome = byId('outcome');

/** @param {string} token @returns {Promise<string>} why not; empty: somebody is logged in */
async function logIn(token) {
  try {
    const response = await fetch('/login', { headers: { Authorization: `Bearer ${token}` }, cache: 'no-store' });
    if (response.ok) {
      return '';
    }
    return response.status === 401 ? 'This token is invalid, expired or revoked.' : `Login failed with HTTP status ${response.status}. Try again.`;
  } catch {
    return 'The node is not responding. Try again.';
  }
}

form.addEventListener('submit', async (event) => {
  event.preventDefault();
  const token = String(new FormData(form).get('token')).trim();
  const failure = await logIn(token);
  fill(outcome, failure);
  if (failure === '') {
    location.replace('/');
  }
});

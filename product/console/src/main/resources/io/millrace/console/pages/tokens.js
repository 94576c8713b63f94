// Keeps the login in the browser, where all tabs share it. No broker has to know it in advance, and no cookie limits its size.

// Behind a reverse proxy the console has a path, and consoles of other clusters can have the same origin.
export const ROOT = new URL('.', import.meta.url);
const TOKEN = `millrace.session:${ROOT.pathname}`;
const RENEWAL = `millrace.renewal:${ROOT.pathname}`;
/** The part of its lifetime after which a token is renewed. */
const RENEWAL_POINT = 0.75;
const RETRY_MS = 5000;

/** @typedef {{ refreshToken: string, dueMs: number, endMs: number }} Renewal */

export const token = () => localStorage.getItem(TOKEN);

/** Null after a login with a password. @returns {Renewal | null} */
export const renewal = () => JSON.parse(localStorage.getItem(RENEWAL) ?? 'null');

export const hasEnded = () => Date.now() >= (renewal()?.endMs ?? Infinity);

/** @param {{ token: string } | ProviderTokens} login */
export function saveLogin(login) {
  localStorage.setItem(TOKEN, login.token);
  if (!('lifetimeMs' in login)) return localStorage.removeItem(RENEWAL);
  const { refreshToken, lifetimeMs } = login;
  localStorage.setItem(RENEWAL, JSON.stringify({ refreshToken, dueMs: Date.now() + RENEWAL_POINT * lifetimeMs, endMs: Date.now() + lifetimeMs }));
}

export function forgetLogin() {
  localStorage.removeItem(TOKEN);
  localStorage.removeItem(RENEWAL);
}

/** Reports that another tab has logged in or out. A renewal is neither. @param {() => void} listener */
export const onLoginElsewhere = listener => addEventListener('storage', ({ key, oldValue, newValue }) => {
  if (key === null || (key === TOKEN && (oldValue === null || newValue === null))) listener();
});

/** @type {Promise<void> | null} */
let renewing = null;

/**
 * Renews a token of the identity provider that ends soon. Waits for that, and fails with it, only if the token has ended.
 * @param {(refreshToken: string) => Promise<ProviderTokens>} request
 */
export async function keepFresh(request) {
  const known = renewal();
  if (!known?.refreshToken || Date.now() < known.dueMs) return;
  // A provider that rotates refresh tokens ends the login if two tabs use the same one. Browsers have locks only with https or localhost.
  const run = async () => { await (navigator.locks ? navigator.locks.request(RENEWAL, () => renew(request)) : renew(request)); };
  renewing ??= run().finally(() => { renewing = null; });
  if (hasEnded()) await renewing;
  else renewing.catch(error => console.debug(error));
}

/** @param {(refreshToken: string) => Promise<ProviderTokens>} request */
async function renew(request) {
  const known = renewal();
  if (!known || Date.now() < known.dueMs) return;
  const isCurrent = () => renewal()?.refreshToken === known.refreshToken; // not after a logout
  try {
    const renewed = await request(known.refreshToken);
    if (isCurrent()) saveLogin(renewed);
  } catch (error) {
    if (isCurrent()) localStorage.setItem(RENEWAL, JSON.stringify({ ...known, dueMs: Math.min(Date.now() + RETRY_MS, known.endMs) }));
    throw error;
  }
}

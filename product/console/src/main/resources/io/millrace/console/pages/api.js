// Sends requests to the broker. Raises the window events "changed" after a change, and "unauthenticated" if a login is needed.
import { hasEnded, keepFresh, ROOT, token } from './tokens.js';

/** A request that a quota has refused is repeated, unless that takes longer than this. */
const QUOTA_WAIT_SECONDS_MAX = 15;
/** A read on a connection that has died silently would never end, and its page would never load again. */
const READ_MS_MAX = 120_000;

/** @type {<N extends keyof Reads>(name: N, parameters?: Record<string, string | number | boolean>) => Promise<Reads[N]>} */
export const get = (name, parameters = {}) =>
  send(`${name}?${new URLSearchParams(Object.entries(parameters).map(([key, value]) => [key, String(value)]))}`, { signal: AbortSignal.timeout(READ_MS_MAX) });

/**
 * A failure also reloads the page's data: the change may have been refused because that data is out of date.
 * @type {<N extends keyof Changes>(name: N, body: object) => Promise<Changes[N]>}
 */
export const post = (name, body) => send(name, { method: 'POST', body: JSON.stringify(body) }).finally(() => dispatchEvent(new Event('changed')));

/**
 * Checks a change without making it. Returns the text that the user has to confirm, or null if the change needs no question.
 * @param {ReviewedChange} name @param {object} body @returns {Promise<string | null>}
 */
export const question = (name, body) => send(name, { method: 'POST', body: JSON.stringify({ ...body, preview: true }) })
  .then(answer => answer.question, error => {
    dispatchEvent(new Event('changed'));
    throw error;
  });

/**
 * Reads with POST, because the cursor of a topic with hundreds of partitions is too long for the addresses that proxies accept.
 * @param {object} query @returns {Promise<Reads['records']>}
 */
export const searchRecords = query => send('records', { method: 'POST', body: JSON.stringify(query) });

/** One step of a search in several topics. @param {object} request @returns {Promise<Found>} */
export const findRecords = request => send('find', { method: 'POST', body: JSON.stringify(request) });

/** @param {string} path @param {RequestInit} options */
async function send(path, options) {
  await keepFresh(refreshToken => exchange('sso-renew', { method: 'POST', body: JSON.stringify({ refreshToken }) }));
  return exchange(path, options);
}

/** @param {string} path @param {RequestInit} options @returns {Promise<any>} */
async function exchange(path, options, waitedSeconds = 0) {
  const sent = token();
  // The audit log would record a token that has ended as a failed login.
  const headers = { 'Content-Type': 'application/json', ...sent && !hasEnded() && { Authorization: `Bearer ${sent}` } };
  const response = await fetch(new URL(`api/${path}`, ROOT), { ...options, headers }).catch(cause => {
    throw new Error('The broker does not answer. Is it running?', { cause });
  });
  const json = await response.json().catch(cause => {
    throw new Error(`The answer (HTTP ${response.status}) is not from the broker. Check the proxy, and that the broker runs.`, { cause });
  });
  if (response.status === 401 && sent === token()) dispatchEvent(new Event('unauthenticated'));
  const seconds = response.status === 429 && Number(response.headers.get('Retry-After'));
  if (seconds && waitedSeconds + seconds <= QUOTA_WAIT_SECONDS_MAX) {
    await new Promise(resolve => setTimeout(resolve, seconds * 1000));
    return exchange(path, options, waitedSeconds + seconds);
  }
  if (!response.ok) throw new Error(json.error);
  return json;
}

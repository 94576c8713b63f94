// Sends requests to the broker. Raises the window events "changed" after a change, and "unauthenticated" if a login is needed.

// Behind a reverse proxy the console has a path, and consoles of other clusters can have the same origin.
const ROOT = new URL('.', import.meta.url);
export const TOKEN = `millrace.session:${ROOT.pathname}`;

/** @type {<N extends keyof Reads>(name: N, parameters?: Record<string, string | number | boolean>) => Promise<Reads[N]>} */
export const get = (name, parameters = {}) =>
  send(`${name}?${new URLSearchParams(Object.entries(parameters).map(([key, value]) => [key, String(value)]))}`, {});

/** @type {<N extends keyof Changes>(name: N, body: object) => Promise<Changes[N]>} */
export const post = async (name, body) => {
  const answer = await send(name, { method: 'POST', body: JSON.stringify(body) });
  dispatchEvent(new Event('changed'));
  return answer;
};

/** @param {string} path @param {RequestInit} options */
async function send(path, options) {
  const token = localStorage.getItem(TOKEN);
  const headers = { 'Content-Type': 'application/json', ...token && { Authorization: `Bearer ${token}` } };
  const response = await fetch(new URL(`api/${path}`, ROOT), { ...options, headers }).catch(cause => {
    throw new Error('The broker does not answer. Is it running?', { cause });
  });
  const json = await response.json().catch(cause => {
    throw new Error(`The answer (HTTP ${response.status}) is not from the broker. Check the proxy, and that the broker runs.`, { cause });
  });
  if (response.status === 401 && token === localStorage.getItem(TOKEN)) dispatchEvent(new Event('unauthenticated'));
  if (!response.ok) throw new Error(json.error);
  return json;
}

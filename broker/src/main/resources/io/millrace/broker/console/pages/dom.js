// Builds elements. Everything that comes from the cluster becomes a text node, never markup.
export function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else if (value === true) element.setAttribute(name, '');
    else if (value !== false && value != null) element.setAttribute(name, value);
  }
  element.append(...children.flat(9).filter(child => child != null && child !== false));
  return element;
}

// Replaces the content of an element. The keyboard focus stays where it was.
export function show(place, ...content) {
  const focusable = () => [...place.querySelectorAll('a, button, input, select, [tabindex]')];
  const focused = focusable().indexOf(document.activeElement);
  place.replaceChildren(...content.flat(9).filter(Boolean));
  if (focused >= 0) focusable()[focused]?.focus({ preventScroll: true });
}

// A column whose name starts with # has numbers.
export function table(columns, rows, ifEmpty) {
  if (!rows.length) return h('p', { class: 'muted' }, ifEmpty);
  const kind = column => ({ class: column.startsWith('#') ? 'num' : null });
  return h('div', { class: 'table' }, h('table', {},
    h('thead', {}, h('tr', {}, columns.map(column => h('th', { scope: 'col', ...kind(column) }, column.replace('#', ''))))),
    h('tbody', {}, rows.map(row => h('tr', {}, row.map((cell, i) => h('td', kind(columns[i]), cell)))))));
}

export const card = (label, value) => h('div', { class: 'card' }, h('div', { class: 'label' }, label), h('div', { class: 'value' }, value));
export const field = (label, input, grow) => h('label', { class: grow ? 'grow' : null }, label, input);
export const tag = (text, level) => h('span', { class: level ? `tag ${level}` : 'tag' }, text);
export const link = (page, name) => h('a', { href: `#/${page}/${encodeURIComponent(name)}` }, name);
export const select = (attributes, options) => h('select', attributes, options.map(([value, label]) => h('option', { value }, label)));

// Draws one or two lines. A point has a number for each.
export function chart(points) {
  const create = (name, attributes) => {
    const element = document.createElementNS('http://www.w3.org/2000/svg', name);
    Object.entries(attributes).forEach(([key, value]) => element.setAttribute(key, value));
    return element;
  };
  const width = Math.max(1, points.length - 1), peak = Math.max(1, ...points.flat());
  const line = i => points.map((point, x) => `${x ? 'L' : 'M'}${x} ${97 - 92 * point[i] / peak}`).join('');
  const svg = create('svg', { class: 'chart', viewBox: `0 0 ${width} 100`, preserveAspectRatio: 'none', 'aria-hidden': 'true' });
  if (points[0]?.length > 1) svg.append(create('path', { class: 'second', d: line(1) }));
  svg.append(create('path', { class: 'first', d: line(0) }));
  return svg;
}

export function dialog(...content) {
  const element = h('dialog', { onclose: () => element.remove() }, content);
  document.body.append(element);
  element.showModal();
  return element;
}

// Opens a form in a dialog. `submit` gets the values, and returns true to close it.
export function ask(title, fields, action, submit) {
  const message = h('p', { class: 'message', role: 'status' });
  const button = h('button', { class: 'primary' }, action);
  const form = h('form', { onsubmit: async event => {
    event.preventDefault();
    button.disabled = true;
    message.className = 'message';
    try {
      if (await submit(Object.fromEntries(new FormData(form)), message, button)) opened.close();
    } catch (error) {
      message.className = 'message error';
      message.textContent = error.message;
    } finally { button.disabled = false; }
  } }, h('h2', {}, title), fields, message, h('div', { class: 'row' }, button, h('button', { type: 'button', onclick: () => opened.close() }, 'Close')));
  const opened = dialog(form);
}

export const number = value => value == null ? '–' : value.toLocaleString('en-US');
export const time = ms => new Date(ms).toLocaleString('sv-SE');
export function bytes(value) {
  let unit = 0;
  for (; value >= 1000 && unit < 5; unit++) value /= 1000;
  return `${value >= 100 || unit === 0 ? Math.round(value) : value.toFixed(1)} ${['B', 'kB', 'MB', 'GB', 'TB', 'PB'][unit]}`;
}
export function duration(ms) {
  if (ms < 0) return 'unknown';
  if (ms < 1000) return ms === 0 ? '–' : `${Math.round(ms)} ms`;
  const seconds = ms / 1000;
  return seconds < 120 ? `${Math.round(seconds)} s` : seconds < 7200 ? `${Math.round(seconds / 60)} min`
    : seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} days`;
}

// Characters that are invisible, or that change the order of others, are shown as escape sequences.
export const visible = text => text
  .replace(/[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g, c => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`);

export async function get(name, parameters = {}) {
  return answer(await fetch(`api/${name}?${new URLSearchParams(parameters)}`));
}
export async function post(name, body) {
  return answer(await fetch(`api/${name}`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) }));
}
async function answer(response) {
  const json = await response.json();
  if (!response.ok) throw new Error(json.error);
  return json;
}

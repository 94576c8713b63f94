// Builds elements. Everything that comes from the cluster becomes a text node, never markup.
import { addressOf } from './address.js';
import { visible } from './format.js';

const UNBROKEN_NAME_MAX = 24;

/** @param {Content} content @returns {(Node | string)[]} */
function nodes(content) {
  if (Array.isArray(content)) return content.flatMap(nodes);
  if (content == null || content === false) return [];
  return [content instanceof Node ? content : visible(String(content))];
}

/** @type {<E extends Element>(element: E, attributes: Attributes, children?: Content) => E} */
const fill = (element, attributes, children) => {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') element.addEventListener(name.slice('on'.length), value);
    else if (value !== false && value != null) element.setAttribute(name, value === true ? '' : String(value));
  }
  element.append(...nodes(children));
  return element;
};

/** @type {<T extends keyof HTMLElementTagNameMap>(tag: T, attributes?: Attributes, ...children: Content[]) => HTMLElementTagNameMap[T]} */
export const h = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

/** @param {string} tag @param {Attributes} attributes @param {Content[]} children */
export const svg = (tag, attributes, ...children) => fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/** Replaces the content of an element, and keeps focus and scroll positions. @param {Element} place @param {Content[]} content */
export function show(place, ...content) {
  const focusable = () => [...place.querySelectorAll('a, button, input, select, [tabindex]')];
  const focused = focusable().findIndex(element => element === document.activeElement);
  const scrolled = [...place.querySelectorAll('.table, .map')].map(box => ({ left: box.scrollLeft, top: box.scrollTop }));
  place.replaceChildren(...nodes(content));
  place.querySelectorAll('.table, .map').forEach((box, index) => box.scrollTo(scrolled[index]));
  const successor = focusable()[focused];
  if (successor instanceof HTMLElement) successor.focus({ preventScroll: true });
}

/** @param {number[] | undefined} brokers */
export const missing = (brokers, what = 'its part is') =>
  brokers?.map(id => h('p', { class: 'problem partial incomplete' }, `Broker ${id} has not reported, so ${what} missing. It is down, or still starting.`));

/** @param {string} title @param {Content[]} actions */
export const heading = (title, ...actions) => h('header', {}, h('h1', {}, title), h('div', { class: 'row' }, actions));

/** @param {string} title @param {Content} content @param {Content[]} actions */
export const card = (title, content, ...actions) => h('section', { class: 'card' },
  title && h('header', {}, h('h2', {}, title), h('div', { class: 'row' }, actions)), content);

/** @param {Record<string, Content>} values by label */
export const figures = values => h('dl', { class: 'figures' },
  Object.entries(values).map(([label, value]) => h('div', { class: 'card' }, h('dt', {}, label), h('dd', {}, value))));

/** @param {Content[]} content */
export const note = (...content) => h('p', { class: 'note' }, content);

/** @param {string} text */
export const tag = (text, level = '') => h('span', { class: `tag ${level}` }, text);

/** @param {string} label @param {() => unknown} onclick */
export const button = (label, onclick, kind = '') => h('button', { type: 'button', class: kind, onclick }, label);

/** @param {string} label @param {string} href */
export const buttonLink = (label, href, kind = '') => h('a', { class: `button ${kind}`, href }, label);

/** @param {() => string} text */
export function copyButton(text) {
  const element = button('Copy', async () => {
    show(element, await copy(text()) ? 'Copied' : 'The browser refuses to copy');
    setTimeout(() => show(element, 'Copy'), 2000);
  }, 'small');
  return element;
}

/** Pages without TLS have no navigator.clipboard, unless they come from this machine. @param {string} text */
async function copy(text) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text).then(() => true, () => false);
  const done = new AbortController();
  document.addEventListener('copy', event => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  }, { signal: done.signal });
  const copied = document.execCommand('copy');
  done.abort();
  return copied;
}

/** A name in a table. A long one breaks into lines, so that the columns after it stay in view. @param {string} text */
export const name = text => h('span', { class: text.length > UNBROKEN_NAME_MAX && 'long' }, text);

/** @param {string} page @param {string} text */
export const link = (page, text) => h('a', { href: addressOf(page, text) }, name(text));

/** @param {string} label @param {string} topic @param {number} partition @param {number} offset */
export const recordLink = (label, topic, partition, offset, more = '') =>
  h('a', { href: `${addressOf('messages', topic)}?partition=${partition}&from=offset&value=${offset}${more}` }, label);

/** The first items of a list, and the number of the others. @param {Content[]} items */
export const some = (items, limit = 2) => items.length === 0 ? '–'
  : [items.slice(0, limit).map((item, index) => [index > 0 && ', ', item]), items.length > limit && h('span', { class: 'note' }, ` and ${items.length - limit} more`)];

/** @param {number} share from 0 to 1 @param {string} label */
export const bar = (share, label) => h('data', { class: 'bar', value: share },
  h('progress', { value: share, 'aria-label': label }), `${Math.floor(share * 100)} %`);

// Builds elements. Everything that comes from the cluster becomes a text node, never markup.
import { number, visible } from './format.js';

/** @param {Content} content @returns {(Node | string)[]} */
function nodes(content) {
  if (Array.isArray(content)) return content.flatMap(nodes);
  if (content == null || content === false) return [];
  return [content instanceof Node ? content : visible(String(content))];
}

/** @type {<E extends Element>(element: E, attributes: Attributes, children?: Content) => E} */
export const fill = (element, attributes, children) => {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') element.addEventListener(name.slice('on'.length), value);
    else if (value !== false && value != null) element.setAttribute(name, value === true ? '' : String(value));
  }
  element.append(...nodes(children));
  return element;
};

/** @type {<T extends keyof HTMLElementTagNameMap>(tag: T, attributes?: Attributes, ...children: Content[]) => HTMLElementTagNameMap[T]} */
export const h = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

/** Replaces the content of an element, and keeps focus and scroll positions. @param {Element} place @param {Content[]} content */
export function show(place, ...content) {
  const focusable = () => [...place.querySelectorAll('a, button, input, select')];
  const focused = focusable().findIndex(element => element === document.activeElement);
  const scrolled = [...place.querySelectorAll('.table')].map(box => ({ left: box.scrollLeft, top: box.scrollTop }));
  place.replaceChildren(...nodes(content));
  place.querySelectorAll('.table').forEach((box, index) => box.scrollTo(scrolled[index]));
  const successor = focusable()[focused];
  if (successor instanceof HTMLElement) successor.focus({ preventScroll: true });
}

/**
 * A column whose name starts with # is aligned for numbers.
 * @type {<Row>(rows: Row[], columns: Record<string, (row: Row) => Content>, ifEmpty?: string) => HTMLElement}
 */
export const table = (rows, columns, ifEmpty) => {
  if (!rows.length) return h('p', { class: 'empty' }, ifEmpty);
  const all = Object.entries(columns).map(([name, cell]) => ({ name: name.replace(/^#/, ''), cell, kind: name[0] === '#' && 'num' }));
  return h('div', { class: all.length > 3 ? 'table many-columns' : 'table' }, h('table', {},
    h('thead', {}, h('tr', {}, all.map(column => h('th', { scope: 'col', class: column.kind }, column.name)))),
    h('tbody', {}, rows.map(row => h('tr', {}, all.map(column =>
      h('td', { class: column.kind, 'data-label': column.name }, column.cell(row))))))));
};

/**
 * A table that says which rows are missing.
 * @type {<Row>(found: Rows<Row>, columns: Record<string, (row: Row) => Content>, ifEmpty: string) => Content}
 */
export const report = (found, columns, ifEmpty) => [
  table(found.rows, columns, ifEmpty),
  found.total > found.rows.length && note(`The first ${found.rows.length} of ${number(found.total)}.`),
  missing(found.missingBrokers),
];

/** @param {number[] | undefined} brokers */
export const missing = (brokers, what = 'its part is') =>
  brokers?.map(id => h('p', { class: 'problem warning incomplete' }, `Broker ${id} does not answer, so ${what} missing.`));

/**
 * Buttons that turn the pages of a list; nothing if it has only one.
 * @param {{ from: number }} position @param {number} size of a page @param {number} total
 */
export function pager(position, size, total) {
  const { from } = position;
  /** @param {string} label @param {number} to @param {boolean} disabled */
  const turn = (label, to, disabled) => h('button', { class: 'small', disabled, onclick: () => {
    position.from = to;
    dispatchEvent(new Event('changed'));
  } }, label);
  return (from > 0 || total > size) && h('div', { class: 'row toolbar' },
    note(`${number(from + 1)} to ${number(Math.min(from + size, total))} of ${number(total)}`),
    turn('Previous', from - size, from === 0), turn('Next', from + size, from + size >= total));
}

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

/** @param {string} page @param {string} name */
export const link = (page, name) => h('a', { href: `#/${page}/${encodeURIComponent(name)}`, title: name, class: 'name' }, name);

/** @param {string} label @param {string} topic @param {number} partition @param {number} offset */
export const recordLink = (label, topic, partition, offset, more = '') =>
  h('a', { href: `#/messages/${encodeURIComponent(topic)}?partition=${partition}&from=offset&value=${offset}${more}` }, label);

/** The first items of a list, and the number of the others. @param {Content[]} items */
export const some = (items, limit = 2) => items.length === 0 ? '–'
  : [items.slice(0, limit).map((item, index) => [index > 0 && ', ', item]), items.length > limit && ` and ${items.length - limit} more`];

/** @param {number} share from 0 to 1 @param {string} label */
export const bar = (share, label) => h('span', { class: 'bar' },
  h('progress', { value: share, 'aria-label': label }), `${Math.floor(share * 100)} %`);

/** @param {Problem} problem */
export const problem = ({ level, title, action, record }) => h('div', { class: `problem ${level}` }, h('strong', {}, title),
  h('p', {}, action, ' ', record && recordLink('Show the next record', record.topic, record.partition, record.offset)));

/** Names the skipped checks, with one line for each reason. @param {Problem[]} skipped */
export const unchecked = skipped => [...new Set(skipped.map(each => each.title))].map(reason =>
  note(`Not checked in full: ${skipped.filter(each => each.title === reason).map(each => each.check).join(', ')}. ${reason}.`));

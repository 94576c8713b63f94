// The configuration of a topic, group or broker.
import { h, button, note, tag } from './dom.js';
import { bytes, duration } from './format.js';
import { ask, input, postReviewed } from './forms.js';
import { table } from './table.js';

/** @type {Values} */
const SOURCES = {
  TOPIC_CONFIG: 'this topic',
  GROUP_CONFIG: 'this group',
  DYNAMIC_BROKER_CONFIG: 'this broker',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'all brokers',
  STATIC_BROKER_CONFIG: 'broker startup',
};

/** @param {Setting} setting */
export const isSet = setting => setting.source in SOURCES;

/** @param {Setting} setting */
const example = ({ key }) => key.endsWith('.ms') ? 'Such as 30s, 15m, 2h or 7d. A number alone means milliseconds.' : key.endsWith('.bytes') && 'Such as 500K, 10M or 50G.';

/**
 * @param {Setting[]} rows @param {ReviewedChange} change @param {Values} owner names the topic, group or broker in the request
 * @param {(setting: Setting) => Content} [moreFields]
 */
export const settings = (rows, change, owner, moreFields) => table(rows, {
  Key: row => h('span', { class: 'mono', title: row.documentation }, row.key),
  Value: row => row.sensitive ? h('i', { class: 'note' }, 'hidden') : h('div', { class: 'wrap' }, row.value, inUnits(row)),
  Source: row => isSet(row) ? tag(SOURCES[row.source]) : h('span', { class: 'note' }, 'default'),
  '#Action': row => row.readOnly ? h('span', { class: 'note' }, 'read-only') : row.mayChange && !row.sensitive && button('Edit', () => ask(row.key,
    [note(row.documentation), input('Value (empty: the default)', 'value', { value: row.value }), example(row) && note(example(row)), moreFields?.(row)],
    'Set', (values, status, action) => postReviewed(change, { ...owner, key: row.key, basis: row.basis, ...values }, status, action)), 'small'),
}, 'No key matches.', { name: 'settings', initial: 'Key' });

/** @param {Setting} setting */
function inUnits({ key, value }) {
  const amount = Number(value);
  if (!Number.isSafeInteger(amount) || amount < 1000 || !/\.(ms|bytes)$/.test(key)) return null;
  return h('span', { class: 'note' }, ` (${key.endsWith('.ms') ? duration(amount) : bytes(amount)})`);
}

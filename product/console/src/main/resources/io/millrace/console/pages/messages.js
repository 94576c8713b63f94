// The form of the Messages page. Its values are part of the address, so a search can be shared as a link.
import { addressOf, replaceAddress } from './address.js';
import { get } from './api.js';
import { h, show, button, card, heading, note } from './dom.js';
import { reason } from './format.js';
import { field, input, select, valuesOf } from './forms.js';
import { produce } from './produce.js';
import { RecordList } from './record-list.js';
import { mayOnSomeTopic } from './session.js';
import { exactTime, knownZone, parseTime, TIME_FIELD, zone } from './time.js';

const DAY_MS = 86_400_000;
const STARTS = { newest: 'Newest', live: 'Live', days: 'Last 2 days', oldest: 'Earliest', offset: 'Offset', time: 'Time' };
const DECODERS = {
  '': 'Automatic', text: 'Text', json: 'JSON', int32: '32-bit integer', int64: '64-bit integer', uuid: 'UUID', hex: 'Hex',
};
const OFFERED_FIELDS_MAX = 500;
const OPTIONS = ['partition', 'limit', 'keyDecoder', 'valueDecoder'];
const ORDERED = ['days', 'offset', 'time'];

/** @param {Page} page @returns {Content} */
export function messages(page) {
  const list = new RecordList(page.signal, offerFields);
  const names = h('datalist', { id: 'topic-names' });
  const topic = h('input', { list: names.id, value: page.name, required: true, autocomplete: 'off', oninput: () => { suggest(); } });

  /** @param {string} name @param {Values} options */
  function chosen(name, options) {
    const element = select({ name, onchange: () => { showFieldsOfStart(); } }, options);
    const value = page.query.get(name);
    if (value && value in options) element.value = value;
    return element;
  }

  /** @param {string} label @param {string} name */
  function decoder(label, name) {
    const element = chosen(name, DECODERS);
    element.addEventListener('change', () => form.requestSubmit());
    return field(label, element);
  }

  /** A link has the times of its sender's zone. @param {string} label @param {string} name */
  function moment(label, name) {
    const ms = parseTime(page.query.get(name) ?? '', knownZone(page.query.get('zone')) ?? zone());
    return input(`${label} (${zone()})`, name, { ...TIME_FIELD, value: ms >= 0 && exactTime(ms).replace(' ', 'T') });
  }

  /** @param {string} label @param {string} name @param {Attributes} attributes */
  const restored = (label, name, attributes) => input(label, name, { ...attributes, value: page.query.get(name) });
  const from = chosen('from', STARTS);
  const order = field('Order', chosen('backwards', { '': 'Oldest first', true: 'Newest first' }));
  const offset = restored('Offset', 'value', { type: 'number' });
  const period = [moment('From', 'since'), moment('To', 'to')];
  const columns = h('input', {
    name: 'columns', class: 'mono', spellcheck: 'false', autocomplete: 'off', placeholder: 'value.level, value.message', value: page.query.get('columns'),
  });
  const fields = select({ onchange: () => {
    columns.value = [columns.value.trim(), fields.value].filter(Boolean).join(', ');
    form.requestSubmit();
  } }, { '': 'Choose a field' });
  const start = h('div', { class: 'row' }, offset, period, order);
  const options = h('div', { class: 'stack' }, h('div', { class: 'row' },
    restored('Partition', 'partition', { type: 'number', min: 0, placeholder: 'All' }),
    restored('Records', 'limit', { type: 'number', min: 1, max: 500, placeholder: 50 }),
    decoder('Key as', 'keyDecoder'), decoder('Value as', 'valueDecoder'), field('Columns', columns, 'grow'), field('Add column', fields, 'fields')),
  note('A filter is written in CEL, and can use key, value, keyText, valueText, headers, time, now, partition and offset.'));
  const toggle = button('Options', () => showOptions(Boolean(options.hidden)), 'toggle');
  const form = h('form', { class: 'card search', 'aria-label': 'Search of records' },
    h('div', { class: 'row' }, field('Topic', topic, 'grow'), field('Start at', from),
      field('Search', h('input', { name: 'text', type: 'search', placeholder: 'Text anywhere', value: page.query.get('text') }), 'grow'),
      field('Filter (CEL)', h('input', {
        name: 'filter', class: 'mono', spellcheck: 'false', autocomplete: 'off', placeholder: 'value.total > 100', value: page.query.get('filter'),
      }), 'grow filter'),
      h('button', { class: 'primary' }, 'Read'), toggle),
    start, options);

  /** @param {boolean} shown */
  function showOptions(shown) {
    options.hidden = !shown;
    toggle.ariaExpanded = String(shown);
  }

  /** Only appends, so that a live search does not disturb the open list. @param {string[]} paths */
  function offerFields(paths) {
    const offered = new Set([...fields.options].map(option => option.value));
    const added = paths.filter(path => !offered.has(path)).slice(0, OFFERED_FIELDS_MAX - offered.size);
    fields.append(...added.sort().map(value => h('option', { value }, value)));
  }

  function showFieldsOfStart() {
    offset.hidden = from.value !== 'offset';
    start.hidden = order.hidden = !ORDERED.includes(from.value);
    period.forEach(label => { label.hidden = from.value !== 'time'; });
  }

  async function suggest() {
    try {
      const { rows } = await get('topic-names', { search: topic.value });
      show(names, rows.map(value => h('option', { value })));
      return rows;
    } catch (error) {
      list.fail(reason(error));
      return [];
    }
  }

  function read() {
    const values = valuesOf(form);
    if (order.hidden) values.backwards = '';
    if (from.value === 'time') values.zone = zone();
    const query = new URLSearchParams(Object.entries(values).filter(([, value]) => value));
    replaceAddress(`${addressOf('messages', topic.value)}?${query}`);
    fields.length = 1;
    list.start({ ...values, ...startOf(values), topic: topic.value });
  }

  form.addEventListener('submit', event => { event.preventDefault(); read(); });
  form.addEventListener('invalid', event => { if (event.target instanceof Node && options.contains(event.target)) showOptions(true); }, true);
  showOptions(OPTIONS.some(name => page.query.get(name)));
  showFieldsOfStart();
  if (page.name) read();
  else suggest().then(([first]) => {
    if (!first || topic.value || page.signal.aborted) return;
    topic.value = first;
    read();
  });
  const reload = () => { if (topic.value && from.value === 'newest' && !page.signal.aborted) read(); };
  return [heading('Messages', mayOnSomeTopic('WRITE') && button('Produce record', () => produce(topic.value, reload))),
    names, form, card('', list.content)];
}

/** Converts the chosen start to the parameters of the broker. @param {Values} values @returns {Values} */
function startOf({ from, since, to }) {
  if (from === 'newest') return { backwards: 'true' };
  if (from === 'days') return { from: 'time', value: String(Date.now() - 2 * DAY_MS) };
  return from === 'time' ? { value: String(since ? parseTime(since) : 0), until: to && String(parseTime(to)) } : {};
}

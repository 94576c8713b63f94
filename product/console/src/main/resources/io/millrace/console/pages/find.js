// The Find page: one timeline of a text, a key or a trace across topics. Its form is part of the address, so a search can be shared as a link.
import { replaceAddress } from './address.js';
import { findRecords } from './api.js';
import { h, show, bar, button, card, heading, link, note, recordLink, tag } from './dom.js';
import { bytes, number, plural, reason } from './format.js';
import { check, field, input, select, valuesOf } from './forms.js';
import { details, preview } from './record.js';
import { table } from './table.js';
import { exactTime, knownZone, parseTime, TIME_FIELD, zone } from './time.js';

const HOUR_MS = 3_600_000;
const KINDS = { text: 'Text anywhere', key: 'Key', trace: 'Trace id' };
const PERIODS = { '': 'Any time', 1: 'Last hour', 48: 'Last 2 days', 168: 'Last 7 days', time: 'Between two times' };
/** @type {Record<string, [string, string]>} */
const STATES = { passed: ['passed', 'good'], behind: ['not yet', 'warning'], unknown: ['unknown', 'plain'] };

/** @param {Page} page @returns {Content} */
export function find(page) {
  const timeline = new Timeline(page.signal);

  /** @param {string} name @param {Values} options */
  function chosen(name, options) {
    const element = select({ name, onchange: () => { showFields(); } }, options);
    const value = page.query.get(name) ?? '';
    if (Object.hasOwn(options, value)) element.value = value;
    return element;
  }

  /** @param {string} label @param {string} name @param {Attributes} attributes */
  const typed = (label, name, attributes) =>
    field(label, h('input', { name, autocomplete: 'off', spellcheck: 'false', value: page.query.get(name), ...attributes }), 'grow');

  /** A link has the times of its sender's zone. @param {string} label @param {string} name */
  function moment(label, name) {
    const ms = parseTime(page.query.get(name) ?? '', knownZone(page.query.get('zone')) ?? zone());
    return input(`${label} (${zone()})`, name, { ...TIME_FIELD, value: ms >= 0 && exactTime(ms).replace(' ', 'T') });
  }

  const kind = chosen('by', KINDS), period = chosen('period', PERIODS);
  const times = [moment('From', 'since'), moment('To', 'to')];
  const latest = check('Only the latest of each topic', h('input', { type: 'checkbox', name: 'latest', value: 'true', checked: page.query.has('latest') }));
  const form = h('form', { class: 'card search', 'aria-label': 'Search in topics' },
    h('div', { class: 'row' }, typed('Find', 'wanted', { type: 'search', required: true, placeholder: '4711' }), field('As', kind),
      typed('Topics', 'topics', { placeholder: 'All, or shop.*' }), field('Period', period)),
    h('div', { class: 'row' }, times, typed('Filter (CEL)', 'filter', { class: 'mono', placeholder: 'value.total > 100' }), latest,
      h('button', { class: 'primary' }, 'Search')));

  function showFields() {
    times.forEach(label => { label.hidden = period.value !== 'time'; });
    latest.hidden = kind.value !== 'key';
  }

  function search() {
    const values = valuesOf(form);
    if (latest.hidden) values.latest = '';
    if (period.value === 'time') values.zone = zone();
    replaceAddress(`#/find?${new URLSearchParams(Object.entries(values).filter(([, value]) => value))}`);
    timeline.start({ [kind.value]: values.wanted, topics: values.topics, filter: values.filter, latest: values.latest, ...rangeOf(values) });
  }

  form.addEventListener('submit', event => { event.preventDefault(); search(); });
  showFields();
  if (page.query.get('wanted')) search();
  return [heading('Find'), form, card('', timeline.content)];
}

/** @param {Values} values @returns {Values} */
function rangeOf({ period, since, to }) {
  if (period === 'time') return { fromMs: since && String(parseTime(since)), toMs: to && String(parseTime(to)) };
  return { fromMs: period && String(Date.now() - Number(period) * HOUR_MS) };
}

/** Runs the steps of a search, and shows its records. The brokers work only while it asks. */
class Timeline {
  /** Counts starts and stops, so that late answers are dropped. */
  #run = 0;
  #status = h('p', { class: 'verdict', role: 'status' });
  #progress = h('span');
  #problems = h('div', { role: 'alert' });
  #rows = h('div', { class: 'timeline' }, h('p', { class: 'empty' }, 'Enter an id to see what has happened to it, in all topics that you may read.'));
  #stop = button('Stop', () => this.#end('Stopped. The search is incomplete.'), 'small');
  content = [h('div', { class: 'row toolbar' }, this.#status, this.#progress, this.#stop), this.#problems, this.#rows];

  /** @param {AbortSignal} signal ends the search */
  constructor(signal) {
    this.#end('');
    signal.addEventListener('abort', () => this.#end(''));
  }

  /** @param {string} status */
  #end(status) {
    this.#run++;
    this.#stop.hidden = true;
    show(this.#progress);
    show(this.#status, status);
  }

  /** @param {Values} query */
  async start(query) {
    const run = ++this.#run;
    /** @type {TimelineEntry[]} */
    const entries = [];
    this.#stop.hidden = false;
    show(this.#problems);
    show(this.#rows);
    show(this.#status, 'Searching…');
    try {
      for (let request = query; run === this.#run;) {
        const answer = await findRecords(request);
        if (run !== this.#run) return;
        entries.push(...answer.entries);
        if (answer.entries.length) this.#draw(entries);
        this.#advance(answer, query, entries.length);
        request = { cursor: answer.cursor };
        await new Promise(resolve => setTimeout(resolve, answer.waitMs));
      }
    } catch (error) {
      if (run !== this.#run) return;
      this.#fail(error);
      this.#end('The search has failed.');
    }
  }

  /** @param {unknown} error */
  #fail(error) {
    this.#problems.append(h('pre', { class: 'problem error' }, reason(error)));
  }

  /** @param {Found} answer @param {Values} query @param {number} rows includes the dead letters of the matches */
  #advance({ cursor, summary }, query, rows) {
    const { topics, partitions, searchedPartitions, matches, omitted, readBytes, gaps, notes } = summary;
    show(this.#problems, gaps.map(gap => h('p', { class: 'problem warning' }, gap)), notes.map(text => h('p', { class: 'problem partial' }, text)));
    if (cursor) {
      show(this.#status, `${number(matches)} found, ${bytes(readBytes)} read`);
      show(this.#progress, bar(searchedPartitions / Math.max(1, partitions), 'Searched partitions'));
      return;
    }
    const extent = `${plural(topics, 'topic')}${query.topics?.trim() ? '' : ' that you may read'}${query.fromMs || query.toMs ? ', in this period' : ''}`;
    const letters = rows - (matches - omitted);
    const more = (letters > 0 ? ` The timeline also has ${plural(letters, 'dead letter')}.` : '')
      + (omitted ? ` Only the newest ${number(matches - omitted)} are shown: choose fewer topics or another period.` : '');
    if (gaps.length) this.#end(`The search is incomplete. ${plural(matches, 'record')} found in the searched parts of ${extent}.${more}`);
    else this.#end(matches ? `${plural(matches, 'record')} found in ${extent}.${more}` : `Not found in ${extent}.`);
  }

  /** @param {TimelineEntry[]} entries */
  #draw(entries) {
    show(this.#rows, table(entries, {
      [`Time (${zone()}) and topic`]: entry => [h('div', {}, exactTime(entry.timestamp)), link('topic', entry.topic),
        h('div', { class: 'note' }, placeOf(entry, `partition ${entry.partition}, offset ${entry.offset}`))],
      'Key and value': ({ topic, record, error }) => record
        ? [h('div', { class: 'key' }, preview(record.key)),
          h('button', { class: 'record', onclick: () => details({ topic }, record).catch(failure => this.#fail(failure)) },
            h('span', { class: 'two-lines' }, preview(record.value)))]
        : note(error),
      Groups: outcome,
    }));
  }
}

/** @param {DeadLetterPlace | TimelineEntry} place @param {string} label */
const placeOf = ({ topic, partition, offset }, label) => recordLink(label, topic, partition, offset);

/** @param {TimelineEntry} entry */
function outcome({ groups, deadLetters, deadLetterOf }) {
  const lines = [
    ...deadLetterOf ? [[tag('dead letter', 'error'), ` of ${deadLetterOf.group}, for `, placeOf(deadLetterOf, deadLetterOf.topic)]] : [],
    ...Object.entries(groups).filter(([group]) => !deadLetters.some(letter => letter.group === group))
      .map(([group, state]) => [tag(...STATES[state]), ' ', link('group', group)]),
    ...deadLetters.map(letter => [tag('given up', 'error'), ` ${letter.group}, see `, placeOf(letter, letter.topic)]),
  ];
  return lines.length ? lines.map(line => h('div', {}, line)) : '–';
}

import { get } from './api.js';
import { h, show, bar, button, table } from './dom.js';
import { number, plural, reason, time } from './format.js';
import { details, download, preview, sendAgain } from './record.js';

const LIMIT = 50, ROWS_MAX = 2000, LIVE_INTERVAL_MS = 700;

/** Runs a search and shows its records. Each request reads for a moment and returns a cursor, so a search has progress and can be stopped. */
export class RecordList {
  /** @type {Values} */ #query = {};
  /** @type {StoredRecord[]} */ #records = [];
  /** @type {Set<StoredRecord>} */ #selected = new Set();
  /** Counts starts and stops, so that late answers are dropped. */
  #run = 0;
  #scanned = 0;
  #found = 0;

  #status = h('p', { class: 'note', role: 'status' });
  #progress = h('span');
  #failure = h('pre', { class: 'problem error', role: 'alert', hidden: true });
  #rows = h('div', { class: 'records' }, h('p', { class: 'empty' }, 'Choose a topic to read its records.'));
  #stop = button('Stop', () => this.#pause(true), 'small');
  #more = button('Read more', () => this.#read(), 'small');
  #actions = h('div', { class: 'row' });
  content = [this.#failure, h('div', { class: 'row toolbar' }, this.#status, this.#progress, this.#stop, this.#more, this.#actions), this.#rows];

  /** @param {AbortSignal} signal ends the search */
  constructor(signal) {
    this.#pause(false);
    signal.addEventListener('abort', () => this.#pause(false));
  }

  /** @param {Values} query */
  start(query) {
    this.#query = query;
    this.#records = [];
    this.#scanned = this.#found = 0;
    show(this.#status);
    this.#draw('Reading…');
    this.#read();
  }

  /** @param {string} message */
  fail(message) {
    show(this.#failure, message);
    this.#failure.hidden = false;
  }

  /** @param {boolean} hasMore */
  #pause(hasMore, ifEmpty = 'No record was found so far.') {
    if (this.#run++ > 0 && !this.#records.length) this.#draw(ifEmpty);
    this.#stop.hidden = true;
    this.#more.hidden = !hasMore;
    show(this.#progress);
  }

  async #read() {
    const run = ++this.#run, limit = Number(this.#query.limit) || LIMIT, wanted = this.#found + limit;
    const live = this.#query.from === 'live', newestFirst = live || this.#query.from === 'newest';
    this.#failure.hidden = this.#more.hidden = true;
    this.#stop.hidden = false;
    try {
      while (run === this.#run) {
        const answer = await get('records', { ...this.#query, limit: newestFirst ? limit : wanted - this.#found });
        if (run !== this.#run) return;
        const all = [...this.#records, ...answer.records];
        this.#records = newestFirst ? all.sort((a, b) => b.timestamp - a.timestamp || b.offset - a.offset).slice(0, limit) : all.slice(-ROWS_MAX);
        this.#found = newestFirst ? this.#records.length : this.#found + answer.records.length;
        this.#advance(answer, live);
        if (live) await new Promise(resolve => setTimeout(resolve, answer.left ? 0 : LIVE_INTERVAL_MS));
        else if (answer.left === 0) this.#pause(false, `No record was found.${answer.filterError ? ` The filter had no result: ${answer.filterError}` : ''}`);
        else if (!newestFirst && this.#found >= wanted) this.#pause(true);
      }
    } catch (error) {
      if (run !== this.#run) return;
      this.fail(reason(error));
      this.#pause(this.#scanned > 0, '');
    }
  }

  /** @param {Reads['records']} answer @param {boolean} live */
  #advance({ at, scanned, left, unavailable, records }, live) {
    this.#query.at = at;
    this.#scanned += scanned;
    const dropped = this.#found > this.#records.length;
    show(this.#status, `${number(this.#found)} found, ${number(this.#scanned)} read`, left > 0 && `, ${number(left)} left`,
      dropped && `. The last ${number(ROWS_MAX)} are shown`);
    show(this.#progress, !live && left > 0 && bar(this.#scanned / (this.#scanned + left), 'Progress of the search'));
    if (unavailable) this.fail(`The result is incomplete: no leader answers for ${plural(unavailable, 'partition')}.`);
    if (records.length || !this.#records.length) this.#draw(live ? 'Waiting for new records…' : 'Searching…');
  }

  #draw(ifEmpty = '') {
    this.#selected = new Set(this.#records.filter(record => this.#selected.has(record)));
    show(this.#rows, table(this.#records, {
      Select: record => this.#checkbox(record),
      Time: record => time(record.timestamp),
      '#Partition': record => record.partition,
      '#Offset': record => record.offset,
      Key: record => preview(record.key),
      Value: record => h('button', { class: 'record', onclick: () => this.#report(details(this.#query.topic, record)) }, preview(record.value)),
    }, ifEmpty));
    this.#drawActions();
  }

  /** @param {StoredRecord} record */
  #checkbox(record) {
    const label = `Select offset ${record.offset} of partition ${record.partition}`;
    return h('input', { type: 'checkbox', checked: this.#selected.has(record), 'aria-label': label, onchange: () => {
      if (!this.#selected.delete(record)) this.#selected.add(record);
      this.#drawActions();
    } });
  }

  /** Without a selection, the actions apply to all records that are shown. */
  #drawActions() {
    const records = this.#selected.size ? [...this.#selected] : this.#records;
    show(this.#actions, records.length > 0 && [
      button(`Send ${number(records.length)} again`, () => sendAgain(this.#query.topic, records), 'small'),
      button('Download', () => this.#report(download(this.#query.topic, records)), 'small'),
    ]);
  }

  /** @param {Promise<void>} action */
  #report(action) {
    action.catch(error => this.fail(reason(error)));
  }
}

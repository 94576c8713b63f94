import { allMatches } from './all-matches.js';
import { searchRecords } from './api.js';
import { h, show, bar, button } from './dom.js';
import { number, plural, reason } from './format.js';
import { showCommands } from './search-commands.js';
import { details, download, downloadCsv, preview } from './record.js';
import { sendAgain } from './send-again.js';
import { mayOnSomeTopic } from './session.js';
import { table } from './table.js';
import { exactTime, zone } from './time.js';

const LIMIT = 50, ROWS_MAX = 2000, SCROLLED_ROWS = 15, LIVE_INTERVAL_MS = 700;

/** @param {StoredRecord} a @param {StoredRecord} b */
const newestFirst = (a, b) => b.timestamp - a.timestamp || b.offset - a.offset;

/** Runs a search and shows its records. Each request reads for a moment and returns a cursor, so a search has progress and can be stopped. */
export class RecordList {
  /** @type {Values} */ #query = {};
  /** @type {StoredRecord[]} */ #records = [];
  /** Matches of a backward search that are not shown yet, the newest first. @type {StoredRecord[]} */ #held = [];
  /** @type {Set<StoredRecord>} */ #selected = new Set();
  /** The paths of the fields that are shown as columns. @type {string[]} */ #columns = [];
  #onFields;
  /** Counts starts and stops, so that late answers are dropped. */
  #run = 0;
  #scanned = 0;
  #found = 0;
  /** Whether the search has matches that are not shown, or may have some. */
  #isPartial = false;

  #status = h('p', { class: 'note', role: 'status' });
  #progress = h('span');
  #failure = h('pre', { class: 'problem error', role: 'alert', hidden: true });
  #warning = h('p', { class: 'problem warning', role: 'status', hidden: true });
  #rows = h('div', { class: 'records' }, h('p', { class: 'empty' }, 'Choose a topic to read its records.'));
  #stop = button('Stop', () => this.#pause(true), 'small');
  #more = button('Read more', () => this.#read(), 'small');
  #moreBelow = button('Next page', () => this.#read(), 'small below');
  #actions = h('div', { class: 'row' });
  content = [this.#failure, this.#warning,
    h('div', { class: 'row toolbar' }, this.#status, this.#progress, this.#stop, this.#more, this.#actions), this.#rows, this.#moreBelow];

  /** @param {AbortSignal} signal ends the search @param {(paths: string[]) => void} onFields gets fields of the records found */
  constructor(signal, onFields) {
    this.#onFields = onFields;
    this.#pause(false);
    signal.addEventListener('abort', () => this.#pause(false));
  }

  /** @param {Values} query */
  start(query) {
    this.#query = query;
    this.#records = [];
    this.#held = [];
    this.#warning.hidden = true;
    show(this.#more, query.backwards ? 'Older records' : 'Read more');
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
    this.#moreBelow.hidden = !hasMore || this.#records.length < SCROLLED_ROWS;
    show(this.#progress);
  }

  async #read() {
    const run = ++this.#run, limit = Number(this.#query.limit) || LIMIT, wanted = this.#found + limit;
    const live = this.#query.from === 'live', backwards = Boolean(this.#query.backwards);
    this.#failure.hidden = this.#more.hidden = this.#moreBelow.hidden = true;
    this.#stop.hidden = false;
    try {
      while (run === this.#run) {
        const answer = await searchRecords({ ...this.#query, fields: true, limit: live || backwards ? limit : wanted - this.#found });
        if (run !== this.#run) return;
        this.#columns = answer.columns;
        this.#onFields(answer.fields);
        const added = backwards ? this.#release(answer, wanted - this.#found) : answer.records;
        const all = [...this.#records, ...added];
        this.#records = live ? all.sort(newestFirst).slice(0, limit) : all.slice(-ROWS_MAX);
        this.#found = live ? this.#records.length : this.#found + added.length;
        this.#advance(answer, added.length > 0, live);
        if (live) await new Promise(resolve => setTimeout(resolve, answer.left ? 0 : LIVE_INTERVAL_MS));
        else if (answer.left === 0) this.#pause(false, `No record was found.${answer.filterError ? ` The filter had no result: ${answer.filterError}` : ''}`);
        else if (this.#found >= wanted) this.#pause(true);
      }
    } catch (error) {
      if (run !== this.#run) return;
      this.fail(reason(error));
      this.#pause(this.#scanned > 0, '');
    }
  }

  /**
   * Returns the next records of a backward search. A match is held while another partition may have a newer one.
   * @param {Reads['records']} answer @param {number} wanted
   */
  #release({ records, left, complete, unreadMs = 0 }, wanted) {
    this.#held = [...this.#held, ...records].sort(newestFirst);
    if (left === 0) return this.#held.splice(0);
    const settled = complete || this.#held.length > ROWS_MAX ? wanted : this.#held.filter(record => record.timestamp >= unreadMs).length;
    return this.#held.splice(0, Math.min(wanted, settled));
  }

  /** @param {Reads['records']} answer @param {boolean} hasNew @param {boolean} live */
  #advance({ at, basis, window, scanned, left, unavailable, heldBack, warning, records }, hasNew, live) {
    const flawed = records.flatMap(record => [record.value, record.key]).find(part => part?.problem);
    if (warning || flawed) {
      show(this.#warning, warning ?? `Some records are ${flawed?.format === 'binary' ? 'shown as bytes' : 'ambiguous'}: ${flawed?.problem}`);
      this.#warning.hidden = false;
    }
    Object.assign(this.#query, { at, basis: this.#query.basis ?? basis }, window && { window });
    this.#scanned += scanned;
    const dropped = this.#found > this.#records.length;
    const wasPartial = this.#isPartial;
    this.#isPartial = !live && (dropped || left > 0 || unavailable > 0);
    show(this.#status, `${number(this.#found)} found, ${number(this.#scanned)} read`, left > 0 && `, ${number(left)} left`,
      dropped && `. The last ${number(ROWS_MAX)} are shown`,
      heldBack > 0 && `. An open transaction holds back newer records in ${plural(heldBack, 'partition')}`);
    show(this.#progress, !live && left > 0 && bar(this.#scanned / (this.#scanned + left), 'Progress of the search'));
    if (unavailable) this.fail(`The result is incomplete: no leader answers for ${plural(unavailable, 'partition')}.`);
    if (hasNew || !this.#records.length) this.#draw(live ? 'Waiting for new records…' : 'Searching…');
    else if (wasPartial !== this.#isPartial) this.#drawActions();
  }

  #draw(ifEmpty = '') {
    this.#selected = new Set(this.#records.filter(record => this.#selected.has(record)));
    /** @type {[string, (record: StoredRecord) => Content][]} */
    const fields = this.#columns.map((path, index) => [path, record => h('span', { class: 'cell mono' }, record.cells?.[index])]);
    this.#rows.classList.toggle('with-fields', fields.length > 0);
    show(this.#rows, table(this.#records, {
      Select: record => this.#checkbox(record),
      [`Time (${zone()})`]: record => exactTime(record.timestamp),
      '#Partition': record => record.partition,
      '#Offset': record => record.offset,
      Key: record => preview(record.key),
      ...Object.fromEntries(fields),
      Value: record => h('button', { class: 'record', onclick: () => this.#report(details(this.#query, record)) }, preview(record.value)),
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

  /** Without a selection, "Send again" takes the records that are shown, and a download takes all matches. */
  #drawActions() {
    const records = this.#selected.size ? [...this.#selected] : this.#records;
    const query = this.#query, columns = this.#columns, needsSearch = this.#isPartial && this.#selected.size === 0;
    const count = needsSearch ? 'all as ' : this.#selected.size || query.from === 'live' ? `${number(records.length)} as ` : '';
    /** @param {string} format @param {(records: StoredRecord[]) => Promise<void>} save */
    const downloadButton = (format, save) =>
      button(`Download ${count}${format}`, () => needsSearch ? allMatches(query, save) : this.#report(save(records)), 'small');
    show(this.#actions, records.length > 0 && [
      needsSearch && button('Select shown', () => { this.#selected = new Set(this.#records); this.#draw(); }, 'small'),
      mayOnSomeTopic('WRITE') && button(`Send ${number(records.length)} again`, () => sendAgain(query.topic, records, query.basis), 'small'),
      downloadButton('JSON', all => download(query, all)),
      downloadButton('CSV', all => downloadCsv(query, all, columns)),
    ], button('Copy as command', () => showCommands(query, columns), 'small'));
  }

  /** @param {Promise<void>} action */
  #report(action) {
    action.catch(error => this.fail(reason(error)));
  }
}

// Repeats a search to its end, for a download.
import { searchRecords } from './api.js';
import { h, show, bar, button, note } from './dom.js';
import { bytes, number, plural, reason } from './format.js';
import { dialog } from './forms.js';

const RECORDS_PER_REQUEST = 500;
/** The browser keeps the whole file in its memory. */
const RECORDS_MAX = 100_000, BYTES_MAX = 100_000_000;

/** @param {StoredRecord} record */
const size = ({ key, value, headers }) => [key, value, ...headers.map(header => header.value)].reduce((sum, part) => sum + (part?.size ?? 0), 0);

/**
 * Shows the progress in a dialog, whose button stops the search. Saves either all matches, or nothing.
 * @param {Values} query that of the list, with its cursor @param {(records: StoredRecord[]) => Promise<void>} save
 */
export async function allMatches(query, save) {
  const status = h('div', { role: 'status' }, note('Searching…'));
  const opened = dialog('Download all matches', status, h('div', { class: 'row actions' }, button('Close', () => { opened.close(); })));
  /** @type {StoredRecord[]} */
  const records = [];
  /** @type {{ at?: string, window?: number }} */
  let cursor = { at: undefined, window: undefined };
  let read = 0, total = 0, flaw = '';
  try {
    for (let left = 1; left > 0;) {
      const answer = await searchRecords({ ...query, ...cursor, full: true, limit: RECORDS_PER_REQUEST });
      if (!opened.open) return;
      if (answer.unavailable) throw new Error(`No leader answers for ${plural(answer.unavailable, 'partition')}. Start the brokers that are down.`);
      records.push(...answer.records);
      total += answer.records.reduce((sum, record) => sum + size(record), 0);
      if (records.length > RECORDS_MAX || total > BYTES_MAX) {
        throw new Error(`A download has at most ${number(RECORDS_MAX)} records and ${bytes(BYTES_MAX)}. Narrow the search, or use “Copy as command”.`);
      }
      cursor = { at: answer.at, window: answer.window };
      read += answer.scanned;
      left = answer.left;
      flaw = answer.warning ?? (answer.heldBack ? 'An open transaction holds back newer records.' : flaw);
      show(status, note(`${number(records.length)} found, ${number(read)} read`), bar(read / Math.max(1, read + left), 'Progress of the search'));
    }
    await save(query.backwards ? records.sort((a, b) => b.timestamp - a.timestamp || b.offset - a.offset) : records);
    show(status, h('p', {}, `Saved ${plural(records.length, 'record')}.`), flaw && h('p', { class: 'problem warning' }, flaw));
  } catch (error) {
    show(status, h('p', { class: 'problem error' }, `Nothing was saved. ${reason(error)}`));
  }
}

// The Iceberg tables, with their size, lag and problems.
import { flowAddress } from './address.js';
import { get } from './api.js';
import { h, card, heading, link, name, note, tag } from './dom.js';
import { bytes, duration, number } from './format.js';
import { searchBox } from './forms.js';
import { live } from './live.js';
import { problem } from './problems.js';
import { amount, report } from './table.js';
import { time } from './time.js';

/** @param {Page} page @returns {Content} */
export function tables(page) {
  const search = searchBox('Search tables');
  return [heading('Iceberg tables', search), live(page, async () => {
    const found = await get('tables', { search: search.value });
    return [
      found.rows.filter(row => row.health.problem).slice(0, 10).map(row =>
        problem({ level: 'error', title: `${row.name}: ${row.health.problem}`, action: '' })),
      card('', report(found, {
        Table: row => [h('a', { href: flowAddress(`group:${row.group}`), title: 'Show its flow' }, name(row.name)), h('p', { class: 'note wrap' }, row.location)],
        Topic: row => link('topic', row.topic),
        Owner: row => name(row.owner),
        State: ({ health }) => tag(health.state, health.problem ? 'error' : ''),
        '#Rows': row => number(row.totals.rows),
        '#Files': row => number(row.totals.files),
        '#Size': row => amount(row.totals.bytes, bytes),
        '#Lag in records': ({ health }) => number(health.lag < 0 ? null : health.lag),
        '#Behind': ({ health }) => health.lagMs < 0 ? '–' : amount(health.lagMs, duration),
        '#Dead letters': row => number(row.totals.deadLetters),
        'Last commit': row => row.totals.committedMs ? time(row.totals.committedMs) : '–',
      }, search.value ? 'No table has this in its name.' : 'There are no tables. Create one with: millrace table create TOPIC', { name: 'sort' })),
      found.rows.length > 0 && note(`Spark and pyiceberg find them in the REST catalogue ${new URL('v1/iceberg', location.href)}, in the namespace millrace.`),
    ];
  })];
}

import { kept } from './address.js';
import { get, post } from './api.js';
import { deletedTopics } from './deleted-topics.js';
import { h, button, card, heading, link, missing, note, some, tag } from './dom.js';
import { bytes, number, plural, rate, recordCount } from './format.js';
import { ask, check, field, input, searchBox, select } from './forms.js';
import { live } from './live.js';
import { mayOnCluster, mayOnSomeTopic, session } from './session.js';
import { chosenOrder, lagCell, pager, skippedRows, table } from './table.js';

const PAGE_ROWS = 100, HOUR_MS = 3_600_000;
const DEFAULT = 'Default of the cluster';
/** The list has pages, so the broker sorts it. @type {Order & { byBroker: Values }} */
const ORDER = {
  name: 'sort',
  initial: 'Topic',
  byBroker: { Topic: 'name', Records: 'records', Size: 'size', Written: 'growth', Partitions: 'partitions', Replicas: 'replicas', 'Largest lag': 'lag' },
};

/** @param {Page} page @returns {Content} */
export function topics(page) {
  const search = searchBox('Search topics');
  const internal = kept('internal', h('input', { type: 'checkbox' }));
  const list = live(page, async () => {
    const { column, descending } = chosenOrder(ORDER), sort = ORDER.byBroker[column] ?? 'name';
    const { topics, total, missingBrokers } = await get('topics',
      { search: search.value, sort, reverse: descending === (sort === 'name'), internal: internal.checked, details: true, from: skippedRows() });
    return [
      missing(missingBrokers, 'its sizes and groups are'),
      pager(PAGE_ROWS, total),
      table(topics, {
        Topic: topic => [link('topic', topic.name), topic.cleanupPolicy?.includes('compact') && [' ', tag('compacted', 'plain')],
          topic.unhealthy > 0 && [' ', tag(`${plural(topic.unhealthy, 'partition')} not in sync`, 'warning')]],
        '#Records': recordCount,
        '#Size': topic => bytes(topic.bytes),
        '#Written': topic => topic.bytesPerSecond ? rate(topic.bytesPerSecond) : '–',
        '#Partitions': topic => number(topic.partitions),
        '#Replicas': topic => topic.replicas,
        'Read by': topic => some(topic.groups.toSorted((a, b) => b.lag - a.lag).map(reader => link('group', reader.group)), 1),
        '#Largest lag': topic => topic.groups.length ? largestLag(topic.groups) : '–',
      }, search.value ? 'No topic has this in its name.'
        : session.seesAll ? 'There are no topics yet. Create one, or let a producer create it.' : 'There is no topic that you may see.', ORDER),
      topics.length > 0 && note('“Records” counts offsets, including transaction markers.'),
    ];
  });
  const mayCreate = mayOnCluster('CREATE') || mayOnSomeTopic('CREATE');
  return [heading('Topics', check('Internal topics', internal), search, mayCreate && button('Create topic', create, 'primary')), card('', list),
    live(page, () => deletedTopics(search.value))];
}

function create() {
  const count = { type: 'number', min: 1, placeholder: DEFAULT };
  const retention = select({ name: 'retention.ms' }, { '': DEFAULT });
  for (const [label, hours] of Object.entries({ '1 hour': 1, '1 day': 24, '3 days': 72, '7 days': 168, '30 days': 720, '1 year': 8760 })) {
    retention.append(h('option', { value: hours * HOUR_MS }, label));
  }
  retention.append(h('option', { value: -1 }, 'No time limit'));
  const size = h('input', { name: 'gigabytes', type: 'number', min: 0.001, max: 1e6, step: 'any', placeholder: DEFAULT });
  // Compaction alone ignores both limits.
  const policy = select({ name: 'cleanup.policy', onchange: () => { retention.disabled = size.disabled = policy.value === 'compact'; } }, {
    '': DEFAULT, delete: 'Delete old records', compact: 'Compact: keep the latest record of each key', 'compact,delete': 'Compact, and delete old records',
  });
  ask('Create topic', [
    input('Name', 'name', { required: true }),
    h('div', { class: 'pairs' }, input('Partitions', 'partitions', count), input('Replicas', 'replicas', count)),
    field('Cleanup', policy),
    h('div', { class: 'pairs' }, field('Keep records for', retention), field('Keep at most, in GB per partition', size)),
    field('Other settings, one per line as key=value', h('textarea', { name: 'configs', rows: 2, placeholder: 'min.insync.replicas=2' })),
    note('You can change the settings and add partitions later.'),
  ], 'Create', ({ name, partitions, replicas, configs, gigabytes, ...chosen }) => {
    const settings = Object.entries({ ...chosen, 'retention.bytes': gigabytes && Math.round(Number(gigabytes) * 1e9) }).filter(([, value]) => value);
    return post('create-topic', { name, partitions, replicas, configs: [...settings.map(setting => setting.join('=')), configs].join('\n') });
  });
}

/** @param {Lag[]} groups */
function largestLag(groups) {
  const [largest] = groups.toSorted((a, b) => b.lag - a.lag || b.uncommitted - a.uncommitted);
  return lagCell({ ...largest, incomplete: groups.some(group => group.incomplete) });
}

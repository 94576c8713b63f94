import { get, post } from './api.js';
import { h, button, card, heading, link, note, some, table, tag } from './dom.js';
import { bytes, lag, number, plural, rate } from './format.js';
import { ask, check, field, input, searchBox, select } from './forms.js';
import { live } from './live.js';

const PAGE_ROWS = 100;

/** @param {Page} page @returns {Content} */
export function topics(page) {
  const search = searchBox('Part of the name');
  const sort = select({}, { name: 'Name', size: 'Largest', growth: 'Grows fastest', partitions: 'Most partitions' });
  const internal = h('input', { type: 'checkbox' });
  let from = 0;

  /** @param {string} label @param {number} to @param {number} total */
  const turn = (label, to, total) => h('button', { class: 'small', disabled: to < 0 || to >= total, onclick: () => {
    from = to;
    dispatchEvent(new Event('changed'));
  } }, label);

  const list = live(page, async () => {
    const { topics, total } = await get('topics', { search: search.value, sort: sort.value, internal: internal.checked, from });
    return [
      (from > 0 || total > PAGE_ROWS) && h('div', { class: 'row toolbar' }, note(`${from + 1} to ${from + topics.length} of ${number(total)}`),
        turn('Previous', from - PAGE_ROWS, Infinity), turn('Next', from + PAGE_ROWS, total)),
      table(topics, {
        Topic: topic => [link('topic', topic.name), ' ', topic.unhealthy > 0 && tag(`${plural(topic.unhealthy, 'partition')} not in sync`, 'warning')],
        '#Size': topic => bytes(topic.bytes),
        '#Written': topic => topic.bytesPerSecond ? rate(topic.bytesPerSecond) : '–',
        '#Partitions': topic => number(topic.partitions),
        '#Replicas': topic => topic.replicas,
        'Read by': topic => some(topic.groups.map(reader => link('group', reader.group))),
        '#Largest lag': topic => topic.groups.length ? lag(topic.groups.toSorted((a, b) => b.lag - a.lag || b.uncommitted - a.uncommitted)[0]) : '–',
      }, search.value ? 'No topic has this in its name.' : 'There are no topics yet. Create one, or let a producer create it.'),
    ];
  });
  const controls = h('div', { class: 'row controls', oninput: () => { from = 0; } },
    field('Search', search, 'grow'), field('Order', sort), check('Internal topics', internal));
  return [heading('Topics', button('Create topic', create, 'primary')), card('', [controls, list])];
}

function create() {
  const count = { type: 'number', min: 1, placeholder: 'Default of the cluster' };
  ask('Create topic', [input('Name', 'name', { required: true }), input('Partitions', 'partitions', count), input('Replicas', 'replicas', count)],
    'Create', values => post('create-topic', values));
}

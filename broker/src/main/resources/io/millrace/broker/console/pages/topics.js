import { h, show, table, card, field, select, ask, link, tag, bytes, number, duration, get, post } from './dom.js';

const PAGE = 100;

export async function topics(place, _, every) {
  const restart = () => { from = 0; load(); };
  const search = h('input', { type: 'search', placeholder: 'Part of the name', oninput: restart });
  const sort = select({ onchange: restart }, [['name', 'Name'], ['size', 'Largest'], ['growth', 'Grows fastest'], ['partitions', 'Most partitions']]);
  const internal = h('input', { type: 'checkbox', onchange: restart });
  const list = h('div', {});
  let from = 0, latest = 0;
  async function load() {
    const request = ++latest;
    const found = await get('topics', { search: search.value, sort: sort.value, internal: internal.checked, from });
    if (request !== latest) return;
    const turn = step => () => { from += step; load(); };
    show(list, table(['Topic', '#Partitions', '#Replicas', '#Size', '#Growth', 'State'], found.topics.map(topic =>
      [link('topic', topic.name), number(topic.partitions), topic.replicas, bytes(topic.bytes), topic.bytesPerSecond ? `${bytes(topic.bytesPerSecond)}/s` : '–',
        topic.unhealthy ? tag(`${topic.unhealthy} under-replicated`, 'warning') : tag('in sync')]),
    search.value ? 'No topic has this in its name.' : 'There are no topics yet. Create one, or let a producer create it.'),
    found.total > PAGE && h('div', { class: 'row' }, h('button', { disabled: from === 0, onclick: turn(-PAGE) }, 'Previous'),
      h('button', { disabled: from + PAGE >= found.total, onclick: turn(PAGE) }, 'Next'), h('span', { class: 'muted' }, `${from + 1} to ${Math.min(from + PAGE, found.total)} of ${number(found.total)}`)));
  }
  show(place, h('header', {}, h('h1', {}, 'Topics'), h('button', { class: 'primary', onclick: () => create(load) }, 'Create topic')),
    h('div', { class: 'card' }, h('div', { class: 'row' }, field('Search', search, true), field('Order', sort), h('label', { class: 'check' }, internal, 'Internal topics')), list));
  await every(6000, load);
}

function create(load) {
  ask('Create topic', [field('Name', h('input', { name: 'name', required: true, autofocus: true, autocomplete: 'off' })),
    field('Partitions', h('input', { name: 'partitions', type: 'number', min: 1, placeholder: 'Default of the broker' }))], 'Create', async values => {
    await post('create-topic', values);
    await load();
    return true;
  });
}

export async function topic(place, name, every) {
  await every(5000, async () => {
    const topic = await get('topic', { topic: name });
    const records = topic.partitions.reduce((sum, partition) => sum + ((partition.end ?? 0) - (partition.start ?? 0)), 0);
    show(place, h('header', {}, h('h1', {}, name), h('div', { class: 'row' },
      h('a', { class: 'button primary', href: `#/messages/${encodeURIComponent(name)}` }, 'Messages'), h('button', { class: 'danger', onclick: () => remove(name) }, 'Delete'))),
    h('div', { class: 'cards' }, card('Records', number(records)), card('Size of all replicas', bytes(topic.bytes)), card('Partitions', number(topic.partitions.length))),
    h('div', { class: 'card' }, h('h2', {}, 'Consumer groups'), table(['Group', '#Lag in records', '#Lag in time'], topic.groups.map(group =>
      [link('group', group.group), number(group.lag), duration(group.behindMs)]), 'No group has committed offsets here.')),
    h('div', { class: 'card' }, h('header', {}, h('h2', {}, 'Partitions'), h('button', { onclick: () => addPartitions(topic) }, 'Add partitions')), table(['Partition', 'Leader', 'Replicas', 'In sync', '#Start offset', '#End offset'], topic.partitions.map(partition =>
      [partition.partition, partition.leader ?? tag('none', 'error'), partition.replicas.join(', '),
        partition.inSync.length < partition.replicas.length ? tag(partition.inSync.join(', ') || 'none', 'warning') : partition.inSync.join(', '), number(partition.start), number(partition.end)]), '')),
    h('div', { class: 'card' }, h('header', {}, h('h2', {}, 'Configuration'), h('button', { onclick: () => configure(name) }, 'Set a key')), table(['Key', 'Value'], Object.entries(topic.configs), 'The topic uses the defaults of the cluster.')));
  });
}

function addPartitions(topic) {
  ask('Add partitions', [h('p', {}, 'Records with a key go to other partitions afterwards. The number can never be lowered.'),
    field('Number of partitions', h('input', { name: 'partitions', type: 'number', required: true, min: topic.partitions.length + 1, value: topic.partitions.length + 1 }))], 'Add', async values => {
    await post('add-partitions', { topic: topic.name, partitions: values.partitions });
    return true;
  });
}

function configure(name) {
  ask('Set a configuration key', [field('Key', h('input', { name: 'key', required: true, autofocus: true, placeholder: 'retention.ms', list: 'keys' })),
    h('datalist', { id: 'keys' }, ['cleanup.policy', 'compression.type', 'durability', 'max.message.bytes', 'min.insync.replicas', 'retention.bytes', 'retention.ms'].map(key => h('option', { value: key }))),
    field('Value (empty: the default)', h('input', { name: 'value' }))], 'Set', async values => {
    await post('configure-topic', { topic: name, ...values });
    return true;
  });
}

function remove(name) {
  ask('Delete topic', [h('p', {}, `This deletes all records of ${name} for good.`),
    field('Enter its name to confirm', h('input', { name: 'confirm', autofocus: true, autocomplete: 'off' }))], 'Delete for good', async values => {
    await post('delete-topic', { topic: name, confirm: values.confirm });
    location.hash = '#/topics';
    return true;
  });
}

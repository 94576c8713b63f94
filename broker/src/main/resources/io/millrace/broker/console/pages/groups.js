import { h, show, table, card, chart, field, select, ask, link, tag, number, duration, get, post } from './dom.js';

const state = group => group.state === 'Empty' ? tag('no members', 'warning') : tag(group.state.toLowerCase());

export async function groups(place, _, every) {
  const search = h('input', { type: 'search', placeholder: 'Part of the name', oninput: () => load() });
  const list = h('div', {});
  let latest = 0;
  const load = async () => {
    const request = ++latest;
    const found = await get('groups', { search: search.value });
    if (request !== latest) return;
    show(list, table(['Group', 'State', 'Topics', '#Lag in records', '#Lag in time'], found.groups.map(group =>
      [link('group', group.id), state(group), group.topics.join(', ') || '–', number(group.lag), duration(group.behindMs)]),
    search.value ? 'No group has this in its name.' : 'There are no groups yet. They appear when consumers connect.'),
    found.total > found.groups.length && h('p', { class: 'muted' }, `The ${found.groups.length} groups with the most lag, of ${number(found.total)}. Search to see others.`));
  };
  show(place, h('header', {}, h('h1', {}, 'Groups')), h('div', { class: 'card' }, h('div', { class: 'row' }, field('Search', search, true)), list));
  await every(5000, load);
}

const INTERVAL_MS = 5000, POINTS = 720;

export async function group(place, id, every) {
  const history = [];
  await every(INTERVAL_MS, async () => {
    const group = await get('group', { group: id });
    history.push([group.lag]);
    if (history.length > POINTS) history.shift();
    show(place, h('header', {}, h('h1', {}, id), h('button', { class: 'primary', onclick: () => reset(group) }, 'Reset offsets')),
      h('div', { class: 'cards' }, card('State', state(group)), card('Members', number(group.members.length)), card('Lag in records', number(group.lag)), card('Lag in time', duration(group.behindMs))),
      history.length > 1 && h('div', { class: 'card' }, h('h2', {}, 'Lag in records'), chart(history),
        h('p', { class: 'muted label' }, `In the last ${duration((history.length - 1) * INTERVAL_MS)}, while this page was open. Peak: ${number(Math.max(...history.flat()))}`)),
      h('div', { class: 'card' }, h('h2', {}, 'Partitions'), table(['Topic', '#Partition', '#Committed offset', '#End offset', '#Lag in records', '#Lag in time'], group.partitions.map(row =>
        [link('topic', row.topic), row.partition, number(row.committed), number(row.end), number(row.lag), duration(row.behindMs)]), 'The group has not committed offsets.')),
      h('div', { class: 'card' }, h('h2', {}, 'Members'), table(['Client id', 'Host', 'Partitions'], group.members.map(member =>
        [member.client, member.host.replace('/', ''), member.partitions.join(', ') || '–']), 'No consumer is connected.')));
  });
}

// The first press shows what would change, the second one applies it.
function reset(group) {
  let previewed = '';
  const preview = h('div', {});
  const value = h('input', { name: 'value', 'aria-label': 'Value', hidden: true });
  const to = select({ name: 'to', onchange: () => {
    value.hidden = ['earliest', 'latest'].includes(to.value);
    value.required = !value.hidden;
    value.type = to.value === 'time' ? 'datetime-local' : 'number';
  } }, [['earliest', 'The earliest record'], ['latest', 'The end: skip all records'], ['time', 'A time'], ['offset', 'An offset'], ['shift', 'Forwards (+) or backwards (-) by records']]);
  ask(`Reset offsets of ${group.id}`, [
    group.members.length > 0 && h('p', { class: 'problem warning' }, 'The group has members. Stop its consumers first: they would overwrite the offsets.'),
    field('Topic', select({ name: 'topic' }, group.topics.map(name => [name, name]))), field('Continue at', to), value, preview,
  ], 'Preview', async (values, message, button) => {
    const request = { ...values, group: group.id, value: values.to === 'time' ? new Date(values.value).getTime() : values.value };
    const apply = previewed === JSON.stringify(request);
    const answer = await post('reset-offsets', { ...request, apply });
    previewed = apply ? '' : JSON.stringify(request);
    button.textContent = apply ? 'Preview' : 'Apply';
    show(preview, table(['Partition', '#Offset now', '#Offset after', '#Lag after'], answer.partitions.map(row => [row.partition, number(row.before), number(row.after), number(row.lag)]), ''));
    message.textContent = apply ? 'The offsets are reset.' : 'Nothing has changed yet.';
  });
}

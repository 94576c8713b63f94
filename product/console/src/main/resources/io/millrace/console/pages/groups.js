import { addressOf, flowAddress } from './address.js';
import { get, post } from './api.js';
import { chart } from './chart.js';
import { h, show, button, buttonLink, card, figures, heading, link, missing, name, note, recordLink, some, tag } from './dom.js';
import { behind, duration, groupState, lag, number, ranges, words } from './format.js';
import { ask, askWithPreview, check, confirmChange, field, input, postReviewed, searchBox, select } from './forms.js';
import { live } from './live.js';
import { problem, unchecked } from './problems.js';
import { session } from './session.js';
import { settings } from './settings.js';
import { behindCell, lagCell, report, table } from './table.js';
import { parseTime, time, TIME_FIELD, zone } from './time.js';

/** @param {Group} group */
const state = group => group.standalone ? tag('manual assignment', 'plain')
  : tag(groupState(group.state), group.state === 'Stable' ? '' : 'warning');

/** @param {Page} page @returns {Content} */
export function groups(page) {
  const search = searchBox('Search groups');
  return [heading('Groups', search), card('', live(page, async () => {
    const found = await get('groups', { search: search.value });
    return [missing(found.missingBrokers, 'its groups are'), report({ total: found.total, rows: found.groups }, {
      Group: group => link('group', group.id),
      State: state,
      Type: group => words(group.type),
      Topics: group => some(group.topics.toSorted((a, b) => a.length - b.length).map(topic => link('topic', topic)), 1),
      '#Lag in records': lagCell,
      '#Lag in time': behindCell,
    }, found.missingBrokers.length ? 'No group was found on the other brokers.'
      : search.value ? 'No group has this in its name.'
        : session.seesAll ? 'There are no groups yet. They appear when consumers connect.' : 'There is no group that you may see.',
    { name: 'sort', initial: '-Lag in records' })];
  }))];
}

/** @param {Page} page @returns {Content} */
export function group(page) {
  const actions = h('div', { class: 'row' });
  const configuration = h('div');
  return [heading(page.name, actions), live(page, async () => {
    const group = await get('group', { group: page.name });
    const points = [...group.history, ...group.incomplete ? [] : [[group.nowMs, group.lag, group.behindMs]]];
    const may = (/** @type {Operation} */ operation) => group.allowed.includes(operation);
    show(actions, may('READ') && group.readableTopics.length > 0 && button('Reset offsets', () => reset(group), 'primary'),
      may('READ') && isShare(group) && button('Redrive dead letters', () => redrive(group)),
      buttonLink('Show flow', flowAddress(`group:${group.id}`)),
      may('DELETE') && group.readableTopics.length > 0 && button('Delete offsets', () => removeOffsets(group)),
      may('DELETE') && button('Delete', () => remove(group), 'danger'));
    if (may('DESCRIBE_CONFIGS') && isShare(group) && !configuration.hasChildNodes()) {
      show(configuration, card('Configuration', live(page, () => shareSettings(group.id))));
    }
    return [
      missing(group.missingBrokers, 'the offsets are'),
      group.causes.map(problem),
      group.deadLetters?.refusal && problem({ level: 'error', title: 'Dead letters cannot be written', action: group.deadLetters.refusal }),
      unchecked(group.unchecked),
      figures({
        State: [state(group), note(`${words(group.type)} group`)],
        Members: number(group.members.length),
        'Lag in records': lag(group),
        'Lag in time': behind(group),
        ...group.deadLetters && { 'Dead letters': deadLetters(group.deadLetters) },
      }),
      h('div', { class: 'halves' },
        card('Lag in records', chart(points.map(([ms, records]) => [ms, records]), ['Records'], number)),
        card('Lag in time', chart(points.map(([ms, , behindMs]) => [ms, behindMs]).filter(([, behindMs]) => behindMs >= 0), ['Time'], duration, 1000))),
      h('div', { class: 'short' }, card('Members', members(group))),
      card('Partitions', partitions(group)),
      group.partitions.some(row => row.waits) && card('Waiting for a time or a key', waits(group)),
    ];
  }), configuration];
}

/** @param {Group} group */
const isShare = group => words(group.type) === 'share';

/** @param {DeadLetters} letters */
const deadLetters = letters => !letters.topic ? tag('dropped', 'warning')
  : h('a', { href: addressOf('messages', letters.topic), title: letters.topic },
    letters.countedPartitions === letters.partitions ? '' : 'at least ', number(letters.count));

/** @param {string} group */
async function shareSettings(group) {
  const rows = (await get('group-config', { group })).rows.filter(row => /^(share|errors)\./.test(row.key));
  return settings(rows, 'configure-group', { group });
}

/** @param {Reads['group']} group */
const stopFirst = group => group.members.length > 0 && h('p', { class: 'problem warning' }, 'The group has members. Stop its consumers first.');

/** @param {Reads['group']} group */
function remove(group) {
  const start = isShare(group) ? 'share.auto.offset.reset' : 'auto.offset.reset';
  confirmChange(`Delete group ${group.id}`, 'delete-group', { group: group.id, basis: group.basis }, {
    label: 'Delete group',
    fields: h('p', {}, `Consumers that join it later start as ${start} says.`),
    done: () => { location.hash = '#/groups'; },
  });
}

/** Offers first the topics that no member reads. @param {Reads['group']} group */
function removeOffsets(group) {
  const read = new Set(group.members.flatMap(member => member.partitions).map(partition => partition.replace(/-\d+$/, '')));
  const topics = group.readableTopics.toSorted((a, b) => Number(read.has(a)) - Number(read.has(b)));
  ask(`Delete offsets of ${group.id}`, [
    isShare(group) && stopFirst(group),
    h('p', {}, 'Use this for a topic that the group no longer reads. Its lag there stops counting, and its offsets in other topics stay.'),
    field('Topic', h('select', { name: 'topic' }, topics.map(topic => h('option', { value: topic }, read.has(topic) ? `${topic} (members read it)` : topic)))),
  ], 'Delete for good', ({ topic }, status, action) => postReviewed('delete-offsets', { group: group.id, basis: group.basis, topic }, status, action))
    .classList.add('danger');
}

/** @param {Reads['group']} group */
function redrive(group) {
  askWithPreview(`Redrive dead letters of ${group.id}`,
    h('p', {}, 'This delivers the dead letters to this group again, with a fresh count of attempts. Other groups that read the topic do not see them twice.'),
    'The redrive has ended.', async (_, step) => {
      const { counts, problems, basis } = await post('redrive', { group: group.id, ...step });
      return { basis, content: [table([counts], {
        [step.apply ? '#Given back' : '#To give back']: row => number(row.returned),
        '#Handled before': row => number(row.skipped),
        '#Record deleted': row => number(row.deleted),
        '#Left for another redrive': row => number(row.remaining),
      }), problems.map(text => h('p', { class: 'problem warning' }, text))] };
    }, group.basis);
}

/** @param {Reads['group']} group */
const waits = group => table(group.partitions.flatMap(row => row.waits ? [{ ...row, ...row.waits }] : []), {
  Topic: row => link('topic', row.topic),
  '#Partition': row => row.partition,
  '#Retrying': row => number(row.retrying),
  '#Delayed': row => number(row.delayed),
  '#Behind their key': row => number(row.held),
  'Next due': row => row.nextDueMs < 0 ? '' : time(row.nextDueMs),
  'Last due': row => row.lastDueMs < 0 ? '' : time(row.lastDueMs),
  'Keys that hold others up': row => some(row.keys.map(each =>
    recordLink(`${each.key || `offset ${each.offset}`} (${number(each.held)})`, row.topic, row.partition, each.offset))),
});

/** The states of the records from the start offset of a share group on. @type {Record<string, (row: GroupPartition) => Content>} */
const SHARE_COUNTS = {
  '#Waiting': row => number(row.counts?.waiting ?? null),
  '#In progress': row => number(row.counts?.locked ?? null),
  '#Done out of order': row => number(row.counts?.delivered ?? null),
};

/** One line for each topic, with ranges of partitions. @param {string[]} partitions as TOPIC-NUMBER */
function assignment(partitions) {
  /** @type {Map<string, number[]>} */
  const byTopic = new Map();
  for (const each of partitions) {
    const [, topic = each, index] = /^(.*)-(\d+)$/.exec(each) ?? [];
    const indexes = byTopic.get(topic) ?? [];
    if (index) indexes.push(Number(index));
    byTopic.set(topic, indexes);
  }
  return byTopic.size === 0 ? 'none' : [...byTopic].map(([topic, indexes]) => h('div', { class: 'wrap' }, topic, ' ', h('b', {}, ranges(indexes))));
}

/** @param {Reads['group']} group */
const members = group => table(group.members, {
  'Client id': member => h('span', { title: member.id }, name(member.client)),
  Address: member => member.host.replace('/', ''),
  'Topics and partitions': member => assignment(member.partitions),
}, group.standalone ? 'Its offsets are committed without joining the group, as by Flink or by consumers that assign partitions themselves.'
  : 'No consumer has joined the group.', { name: 'members', initial: 'Client id' });

/** @param {Reads['group']} group */
const partitions = group => table(group.partitions, {
  Topic: row => link('topic', row.topic),
  '#Partition': row => row.partition,
  '#Lag in records': row => row.uncommitted || row.incomplete ? 'unknown' : lagCell(row),
  '#Lag in time': behindCell,
  ...isShare(group) && SHARE_COUNTS,
  [isShare(group) ? '#Start offset' : '#Next offset']: row => row.lag
    ? recordLink(number(row.committed), row.topic, row.partition, row.committed) : number(row.committed < 0 ? null : row.committed),
  '#End offset': row => number(row.incomplete ? null : row.end),
  'Read by': row => some(group.members.filter(member => member.partitions.includes(`${row.topic}-${row.partition}`)).map(member => name(member.client)), 1),
}, group.incomplete ? 'The offsets are unknown.' : 'The group has not committed offsets.', { name: 'partitions' });

/** @param {Reads['group']} group */
function reset(group) {
  const value = h('input', { name: 'value', 'aria-label': 'Time or number', hidden: true });
  const to = select({ name: 'to' }, {
    earliest: 'The earliest record',
    latest: 'The end: skip all records',
    time: `A time (${zone()})`,
    offset: 'An offset',
    shift: 'Forwards (+) or backwards (-) by records',
  });
  to.addEventListener('change', () => {
    value.hidden = ['earliest', 'latest'].includes(to.value);
    value.required = !value.hidden;
    Object.assign(value, to.value === 'time' ? TIME_FIELD : { type: 'number', step: 1 });
  });
  /** @type {HTMLInputElement[]} */
  const boxes = group.readableTopics.map(topic => h('input', { type: 'checkbox', name: `topic:${topic}`, checked: true, onchange: () => {
    all.checked = boxes.every(box => box.checked);
  } }));
  const all = h('input', { type: 'checkbox', checked: true, onchange: () => boxes.forEach(box => { box.checked = all.checked; }) });
  const unreadable = group.topics.filter(topic => !group.readableTopics.includes(topic));
  askWithPreview(`Reset offsets of ${group.id}`, [
    stopFirst(group),
    isShare(group) && h('p', {}, 'All records from the new start offset on are delivered, also those that were accepted before.'),
    h('fieldset', {}, h('legend', {}, 'Topics'), boxes.length > 2 && check('All topics', all), group.readableTopics.map((topic, i) => check(topic, boxes[i]))),
    unreadable.length > 0 && h('p', { class: 'problem warning' }, `You may not read these topics, so their offsets stay: ${unreadable.join(', ')}.`),
    h('div', { class: 'pairs' }, field('Continue at', to), input('Partition', 'partition', { type: 'number', min: 0, placeholder: 'All' })), value,
  ], 'The offsets are reset.', async (values, step) => {
    const position = values.to === 'time' ? parseTime(values.value) : values.value;
    const topic = group.readableTopics.filter(each => values[`topic:${each}`]).join('\n');
    const request = { group: group.id, topic, partition: values.partition, to: values.to, value: position, ...step };
    const { partitions, basis } = await post('reset-offsets', request);
    return { basis, content: table(partitions, {
      Topic: row => name(row.topic),
      '#Partition': row => row.partition,
      '#Before': row => number(row.before),
      '#After': row => number(row.after),
      '#Lag after': row => number(row.lag),
    }) };
  }, group.basis);
}

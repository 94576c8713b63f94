import { IDENTITY } from './activity.js';
import { addressOf, flowAddress, kept } from './address.js';
import { get } from './api.js';
import { h, show, button, buttonLink, card, figures, heading, link, missing, note, tag } from './dom.js';
import { brokerNames, bytes, duration, number, rate, recordCount } from './format.js';
import { ask, check, confirmChange, input, postReviewed } from './forms.js';
import { live } from './live.js';
import { topicSubjects } from './schemas.js';
import { mayOnCluster } from './session.js';
import { settings } from './settings.js';
import { amount, behindCell, lagCell, report, table } from './table.js';
import { time } from './time.js';

const USUAL_KEYS = ['cleanup.policy', 'durability', 'max.message.bytes', 'min.insync.replicas', 'retention.bytes', 'retention.ms'];

/** @param {Page} page @returns {Content} */
export function topic(page) {
  const { name } = page;
  const actions = h('div', { class: 'row' }), writing = h('div'), configuring = h('div');
  const allKeys = kept('all', h('input', { type: 'checkbox' }));
  return [
    heading(name, actions),
    live(page, async () => {
      const described = await get('topic', { topic: name });
      const may = (/** @type {Operation} */ operation) => described.allowed.includes(operation);
      show(actions, may('READ') && buttonLink('Read messages', addressOf('messages', name), 'primary'),
        buttonLink('Show flow', flowAddress(`topic:${name}`)),
        may('DELETE') && button('Purge', () => purge(described), 'danger'),
        (may('DELETE') || mayOnCluster('DELETE')) && button('Delete', () => remove(described), 'danger'));
      if (may('READ') && !writing.hasChildNodes()) show(writing, card('Writers', live(page, () => writers(name)), note('Since the brokers started')));
      if (may('DESCRIBE_CONFIGS') && !configuring.hasChildNodes()) {
        show(configuring, card('Configuration', live(page, () => configuration(name, allKeys.checked)), check('All keys', allKeys)));
      }
      return summary(described);
    }),
    topicSubjects(page),
    writing,
    configuring,
  ];
}

/** @param {Reads['topic']} topic */
function summary(topic) {
  const partitions = table(topic.layout, {
    Partition: row => row.partition,
    Leader: row => row.leader == null ? tag('none', 'error') : brokerNames([row.leader]),
    Replicas: row => [brokerNames(row.replicas),
      row.replicas.filter(id => !row.inSync.includes(id)).map(id => h('div', {}, tag(`Broker ${id} is not in sync`, 'warning')))],
    '#Start': row => number(row.start),
    ...topic.tiered && { '#Local start': (/** @type {Partition} */ row) => number(row.localStart) },
    '#End': row => number(row.end),
  }, '', { name: 'partitions', initial: 'Partition' });
  const groups = table(topic.groups, {
    Group: reader => link('group', reader.group),
    '#Lag': lagCell,
    '#Time': behindCell,
  }, 'No group has committed offsets here.', { name: 'groups', initial: '-Lag' });
  return [missing(topic.missingBrokers, 'its sizes and groups are'), figures({
    Records: [recordCount(topic), note('Counts offsets, including transaction markers')],
    'Size of all replicas': bytes(topic.bytes),
    Written: rate(topic.bytesPerSecond),
    'Records per second': number(topic.recordsPerSecond),
  }), topic.tiered ? tieredStorage(topic.tiered) : [], h('div', { class: 'halves short' }, card('Groups', groups),
    card(`Partitions (${number(topic.partitions)})`, partitions,
      topic.allowed.includes('ALTER') && button('Add partitions', () => addPartitions(topic), 'small')))];
}

/** @param {Tiered} tiered */
function tieredStorage(tiered) {
  return [figures({
    'In the object store': bytes(tiered.remoteBytes),
    ...tiered.inheritedBytes > 0 && { 'Of that inherited': bytes(tiered.inheritedBytes) },
    'Local on the leaders': bytes(tiered.localBytes),
    'To upload': bytes(tiered.uploadLagBytes),
    'Restore point': tiered.restorePointAgeMs < 0 ? 'none' : `${duration(tiered.restorePointAgeMs)} old`,
  }), tiered.uploadError ? card('Uploads', h('p', {}, tag('failing', 'error'), ' ', tiered.uploadError)) : []];
}

/** @param {string} topic */
async function writers(topic) {
  return report(await get('writers', { topic }), {
    ...IDENTITY,
    '#Records': writer => number(writer.records),
    '#Size': writer => amount(writer.bytes, bytes),
    '#Records/s': writer => number(writer.recordsPerSecond),
    'Last write': writer => time(writer.lastWriteMs),
  }, 'No client has written to this topic.', { name: 'writers' });
}

/** @param {string} topic @param {boolean} all */
async function configuration(topic, all) {
  const rows = (await get('topic-config', { topic })).rows.filter(row => all || row.own || USUAL_KEYS.includes(row.key));
  return settings(rows, 'configure-topic', { topic });
}

/** @param {Reads['topic']} topic */
function addPartitions({ name, partitions, basis }) {
  ask('Add partitions', input('Number of partitions', 'partitions', { type: 'number', required: true, min: partitions + 1, value: partitions + 1 }),
    'Add', (values, status, action) => postReviewed('add-partitions', { topic: name, basis, ...values }, status, action));
}

const nameField = () => input('Enter its name to confirm', 'confirm');

/** @param {Reads['topic']} topic */
const purge = ({ name, basis }) => confirmChange('Purge topic', 'purge-topic', { topic: name, basis },
  { label: 'Purge for good', fields: [h('p', {}, 'The topic and its configuration stay.'), nameField()] });

/** @param {Reads['topic']} topic */
const remove = ({ name, basis, undeleteMs }) => confirmChange('Delete topic', 'delete-topic', { topic: name, basis }, {
  label: undeleteMs > 0 ? 'Delete topic' : 'Delete for good',
  fields: [undeleteMs > 0 && h('p', {}, `For ${duration(undeleteMs)}, you can restore it on the Topics page.`), nameField()],
  done: () => { location.hash = '#/topics'; },
});

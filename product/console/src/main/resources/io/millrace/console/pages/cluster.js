import { kept } from './address.js';
import { get, post } from './api.js';
import { h, bar, button, buttonLink, card, heading, link, name, note, tag } from './dom.js';
import { brokerNames, bytes, duration, number, plural } from './format.js';
import { ask, askWithPreview, check, field, searchBox, select } from './forms.js';
import { live } from './live.js';
import { problem } from './problems.js';
import { mayOnCluster } from './session.js';
import { isSet, settings } from './settings.js';
import { amount, report, table } from './table.js';

const STARTED = 'The plan has started. It continues if you close this page.';

/** @param {Page} page @returns {Content} */
export function cluster(page) {
  return [
    heading('Cluster', mayOnCluster('ALTER') && button('Rebalance', rebalance, 'primary')),
    live(page, async () => {
      const state = await get('cluster');
      const silent = state.brokers.filter(each => !each.running && !each.fenced).map(each => each.id);
      return [silent.length > 0 && problem({
        level: 'error', title: `No answer from ${brokerNames(silent).toLowerCase()}`,
        action: 'Leaders and in-sync replicas may be out of date. The cluster can replace them only while a majority of its brokers runs.',
      }), card('Brokers', brokers(state.brokers)), card('Disks', disks(state.directories)),
        state.racks.length > 0 && card('Traffic between racks', racks(state.racks))];
    }),
    card('Moves and lagging replicas', live(page, moves, 2000)),
  ];
}

/** @param {Page} page @returns {Content} */
export function broker(page) {
  const search = searchBox('Search all keys');
  const allKeys = kept('all', h('input', { type: 'checkbox' }));
  /** @param {Setting} setting */
  const scope = setting => {
    const choice = select({ name: 'all' }, { true: 'All brokers', false: `Only broker ${page.name}` });
    choice.value = String(!setting.own);
    return field('Applies to', choice);
  };
  return [heading(`Configuration of broker ${page.name}`, check('Keys with their default, too', allKeys), search), card('', [
    live(page, async () => {
      const { rows } = await get('broker-config', { broker: page.name });
      const wanted = search.value.trim().toLowerCase();
      return settings(rows.filter(row => wanted ? row.key.includes(wanted) : allKeys.checked || isSet(row)),
        'configure-broker', { broker: page.name }, scope);
    }),
  ])];
}

/** @param {Broker[]} all */
const brokers = all => table(all, {
  Broker: broker => h('strong', {}, `Broker ${broker.id}`),
  State: broker => h('div', { class: 'tags' }, broker.running ? tag('running') : tag(broker.fenced ? 'down' : 'does not answer', 'error'), broker.controller && tag('controller', 'plain'),
    broker.cordoned && tag('cordoned', 'warning'), broker.maintenance && tag('maintenance', 'warning')),
  Address: broker => [broker.addresses.map(address => h('div', {}, address)), broker.rack && note(`Rack ${broker.rack}`)],
  Version: broker => [h('div', {}, broker.version || '–'), broker.commit && note(broker.commit)],
  '#Leaders': broker => number(broker.leaders),
  '#Replicas': broker => number(broker.replicas),
  '#Not in sync': broker => broker.behind ? tag(number(broker.behind), 'warning') : 0,
  '#Action': broker => [
    broker.running && mayOnCluster('DESCRIBE_CONFIGS') && buttonLink('Configuration', `#/broker/${broker.id}`, 'small'), ' ',
    mayOnCluster('ALTER', 'ALTER_CONFIGS') && [broker.cordoned && button('Uncordon', () => uncordon(broker), 'small'), ' ',
      button('Drain', () => drain(broker.id), 'small')]],
}, '', { name: 'brokers', initial: 'Broker' });

/** @param {Disk[]} all */
const disks = all => table(all, {
  Broker: disk => `Broker ${disk.broker}`,
  'Log directory': disk => h('div', { class: 'wrap' }, disk.directory),
  'Volume used': disk => disk.online ? disk.totalBytes > 0 && bar(1 - disk.usableBytes / disk.totalBytes, 'Used space') : tag('failed', 'error'),
  '#Logs': disk => amount(disk.logBytes, bytes),
  '#Free': disk => disk.totalBytes > 0 ? [amount(disk.usableBytes, bytes), ` of ${bytes(disk.totalBytes)}`] : '–',
  '#Full in': disk => disk.observedSeconds === 0 ? 'no trend yet'
    : [disk.fullInSeconds < 0 ? 'not filling up' : amount(disk.fullInSeconds * 1000, duration), note(`trend of ${duration(disk.observedSeconds * 1000)}`)],
}, 'No broker answers.', { name: 'disks' });

/** @param {RackTraffic[]} all */
const racks = all => [
  table(all, {
    Topic: row => link('topic', row.topic),
    '#Replication': row => amount(row.replicatedBytes, bytes),
    '#Consumers': row => amount(row.fetchedBytes, bytes),
    '#Consumers, rack unknown': row => amount(row.unknownFetchedBytes, bytes),
    '#Producers, rack unknown': row => amount(row.unknownProducedBytes, bytes),
    '#Through the bucket': row => amount(row.bucketBytes, bytes),
  }, '', { name: 'racks' }),
  note('The topics with the most bytes since the brokers started. To avoid them, set replication.transport=bucket for replication, client.rack for consumers, '
    + 'and partitioner.rack.aware or preferred.leader.rack for producers.'),
];

async function moves() {
  const { planned, done, active, failure, replicas, basis } = await get('moves');
  const cancel = () => ask('Cancel moves', h('p', {}, 'All partitions that are still moving keep their old replicas.'), 'Cancel moves',
    () => post('cancel-moves', { basis })).classList.add('danger');
  return [
    failure && problem({ level: 'error', title: 'The last plan has stopped. Start it again', action: failure }),
    planned + active > 0 && h('div', { class: 'row toolbar' },
      note(`${plural(active, 'partition')} moving`, planned > 0 && `, ${done} of ${planned} done`),
      planned > 0 && bar(done / planned, 'Progress of the plan'), mayOnCluster('ALTER') && button('Cancel moves', cancel, 'small danger')),
    report(replicas, {
      Topic: row => link('topic', row.topic),
      '#Partition': row => row.partition,
      Broker: row => `Broker ${row.broker}`,
      State: row => row.moving ? tag('moving here') : tag('not in sync', 'warning'),
      Copied: row => row.copied == null ? 'unknown' : bar(row.bytes ? row.copied / row.bytes : 1, 'Copied'),
      '#Size': row => amount(row.bytes, bytes),
    }, 'All replicas are in sync.', { name: 'moves' }),
  ];
}

/** @param {Plan} plan @param {string} ifEmpty */
const preview = (plan, ifEmpty) => ({ basis: plan.basis, content: [
  plan.total > 0 && h('p', {}, `${plural(plan.total, 'partition')} to change, ${bytes(plan.bytes)} to copy.`),
  report(plan, {
    Partition: move => name(move.partition),
    Before: move => brokerNames(move.before),
    After: move => brokerNames(move.after),
    Reason: move => h('div', { class: 'wrap' }, move.reason),
    '#Copy': move => bytes(move.bytes),
  }, plan.elections ? `No replica has to move. Preferred leaders take over ${plural(plan.elections, 'partition')}.`
    : plan.remaining?.length ? 'Nothing can be moved now.' : ifEmpty),
  plan.remaining?.length ? problem({ level: 'warning', title: 'This remains uneven or in the way', action: plan.remaining.join('; ') }) : null,
  plan.staying ? problem({
    level: 'warning',
    title: `${plural(plan.staying, 'replica')} cannot move`,
    action: 'Their partitions are on every other broker, have no leader, or are moving already. Add a broker, or accept fewer replicas.',
  }) : null,
] });

function rebalance() {
  askWithPreview('Rebalance', h('p', {}, 'Distributes replicas, leaders, data and traffic evenly, ten partitions at a time.'), STARTED,
    async (_, step) => preview(await post('rebalance', step), 'The cluster is balanced.'));
}

/** @param {number} broker */
function drain(broker) {
  askWithPreview(`Drain broker ${broker}`, [
    h('p', {}, 'Moves its replicas to the other brokers, and cordons it so that it gets no new ones.'),
    check('Accept fewer replicas where no other broker is left', h('input', { type: 'checkbox', name: 'fewerReplicas', value: 'true' })),
  ], STARTED, async (values, step) => preview(await post('drain', { ...values, broker, ...step }), 'There is nothing to move.'));
}

/** @param {Broker} broker */
function uncordon({ id: broker, basis }) {
  ask(`Uncordon broker ${broker}`, h('p', {}, 'Its drain stops, and it gets new replicas again. Rebalance to move existing ones to it.'),
    'Uncordon', () => post('uncordon', { broker, basis }));
}

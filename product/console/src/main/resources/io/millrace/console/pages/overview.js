import { get } from './api.js';
import { h, card, figures, heading, link, missing, note } from './dom.js';
import { bytes, number, rate } from './format.js';
import { live } from './live.js';
import { problem, unchecked } from './problems.js';
import { session } from './session.js';
import { behindCell, lagCell, table } from './table.js';
import { total, traffic } from './traffic.js';

const POINTS = 150, ROWS = 5;

/** @param {Page} page @returns {Content} */
export function overview(page) {
  /** @type {TrafficSample[]} */
  let samples = [];
  const state = live(page, async () => {
    const now = await get('overview', { brief: true, history: samples.length === 0 });
    if (now.traffic) samples = [...now.history, ...samples.slice(-POINTS), now.traffic];
    return [
      figures({
        'Brokers running': `${now.running} of ${now.brokers}`,
        Topics: [number(now.topics), !session.seesAll && note('that you may see')],
        Partitions: [number(now.partitions), now.internalPartitions > 0 && note(`and ${number(now.internalPartitions)} internal`)],
        Connections: number(now.traffic && total(now.traffic.rows, row => row.connections)),
      }),
      now.traffic && card('Traffic', traffic(samples, now.traffic), note(`Cluster id ${now.clusterId}, seen from broker ${now.broker}`)),
    ];
  }, 2000);
  return [heading('Overview'), live(page, verdict), state, h('div', { class: 'halves' },
    card('Groups with the most lag', live(page, laggingGroups), h('a', { href: '#/groups' }, 'All groups')),
    card('Topics that grow fastest', live(page, growingTopics), h('a', { href: '#/topics?sort=-Written' }, 'All topics')))];
}

async function verdict() {
  const now = await get('overview');
  const [level, title] = now.unchecked.length ? ['partial', 'No problem was found, but some checks were skipped'] : ['good', 'The cluster is healthy'];
  const action = 'These checks run every five seconds. Addresses, files and the object store are tested only by the command millrace doctor.';
  return [now.problems.length ? now.problems.map(problem) : problem({ level, title, action }), unchecked(now.unchecked)];
}

async function laggingGroups() {
  const { groups, missingBrokers } = await get('groups');
  return [table(groups.filter(group => group.lag || group.uncommitted || group.incomplete).slice(0, ROWS), {
    Group: group => link('group', group.id),
    '#Records': lagCell,
    '#Time': behindCell,
  }, `No group ${session.seesAll ? '' : 'that you may see '}has unread records.`), missing(missingBrokers, 'its groups are')];
}

async function growingTopics() {
  return table((await get('topics', { sort: 'growth' })).topics.filter(topic => topic.bytesPerSecond).slice(0, ROWS), {
    Topic: topic => link('topic', topic.name),
    '#Written': topic => rate(topic.bytesPerSecond),
    '#Size': topic => bytes(topic.bytes),
  }, `Nothing was written ${session.seesAll ? '' : 'to your topics '}in the last minute.`);
}

import { get } from './api.js';
import { chart } from './chart.js';
import { h, card, figures, heading, link, note, problem, table } from './dom.js';
import { bytes, duration, number, rate } from './format.js';
import { live } from './live.js';

const POINTS = 150, ROWS = 5;

/** @param {Page} page @returns {Content} */
export function overview(page) {
  /** @type {Traffic[]} */
  let samples = [];
  const state = live(page, async () => {
    const now = await get('overview');
    if (now.traffic) samples = [...samples.slice(-POINTS), now.traffic];
    const healthy = `All brokers are running and all replicas are in sync.${now.traffic ? ' The disks have space.' : ''}`;
    return [
      now.problems.length ? now.problems.map(problem) : problem({ level: 'good', title: 'The cluster is healthy', action: healthy }),
      figures({
        'Brokers running': `${now.running} of ${now.brokers}`,
        Topics: number(now.topics),
        Partitions: number(now.partitions),
        Connections: number(now.traffic?.connections ?? null),
      }),
      now.traffic && card(`Traffic of broker ${now.broker}`, traffic(samples), note(`Cluster ${now.clusterId}`)),
    ];
  }, 2000);
  return [heading('Overview'), state, h('div', { class: 'halves' },
    card('Groups with the most lag', live(page, laggingGroups)), card('Topics that grow fastest', live(page, growingTopics)))];
}

async function laggingGroups() {
  return table((await get('groups')).groups.filter(group => group.lag).slice(0, ROWS), {
    Group: group => link('group', group.id),
    '#Records': group => number(group.lag),
    '#Time': group => duration(group.behindMs),
  }, 'No group has unread records.');
}

async function growingTopics() {
  return table((await get('topics', { sort: 'growth' })).topics.filter(topic => topic.bytesPerSecond).slice(0, ROWS), {
    Topic: topic => link('topic', topic.name),
    '#Written': topic => rate(topic.bytesPerSecond),
    '#Size': topic => bytes(topic.bytes),
  }, 'Nothing was written in the last minute.');
}

/** @param {Traffic[]} samples counters since the start of the broker */
function traffic(samples) {
  const now = samples[samples.length - 1], before = samples.at(-15);
  const points = samples.slice(1).map((sample, i) => {
    const increases = [sample.receivedBytes - samples[i].receivedBytes, sample.sentBytes - samples[i].sentBytes];
    const seconds = (sample.nowMs - samples[i].nowMs) / 1000;
    return [Date.now() - now.nowMs + sample.nowMs, ...increases.map(increase => Math.max(0, increase / seconds))];
  });
  const last = points.at(-1);
  return [figures({
    Received: last ? rate(last[1]) : '…',
    Sent: last ? rate(last[2]) : '…',
    'Produce p99': latency(now, before, 'Produce'),
    'Fetch p99, with waiting': latency(now, before, 'Fetch'),
    'Failed requests': number(now.requests.reduce((sum, api) => sum + api.errors, 0)),
  }), chart(points, ['Received', 'Sent'], rate)];
}

/** @param {Traffic} now @param {Traffic | undefined} before @param {string} api */
function latency(now, before, api) {
  const [counts, earlier] = [now, before].map(sample => sample?.requests.find(request => request.api === api)?.buckets ?? []);
  const buckets = counts.map((count, i) => count - (earlier[i] ?? 0));
  const total = buckets.reduce((sum, count) => sum + count, 0);
  if (total <= 0) return '–';
  let seen = 0;
  const bucket = buckets.findIndex(count => (seen += count) >= total * 0.99);
  return bucket < now.bucketMicros.length ? `≤ ${now.bucketMicros[bucket] / 1000} ms` : `> ${now.bucketMicros[bucket - 1] / 1e6} s`;
}

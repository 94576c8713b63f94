import { h, show, table, card, chart, tag, link, bytes, number, duration, get } from './dom.js';

const POINTS = 150, INTERVAL_MS = 2000, ROWS = 5;

export async function overview(place, _, every) {
  const history = [];
  const state = h('div', {}), behind = h('div', {}), growing = h('div', {});
  let before;
  await every(INTERVAL_MS, async () => {
    const now = await get('overview');
    if (before) {
      const seconds = (now.nowMs - before.nowMs) / 1000;
      history.push([(now.receivedBytes - before.receivedBytes) / seconds, (now.sentBytes - before.sentBytes) / seconds]);
      if (history.length > POINTS) history.shift();
    }
    show(state, problems(now), numbers(now, before, history.at(-1)), traffic(now, history));
    if (!before) show(place, h('header', {}, h('h1', {}, 'Overview'), h('span', { class: 'muted' }, `Cluster ${now.clusterId}`)), state, h('div', { class: 'halves' }, behind, growing));
    before = now;
  });
  await every(5000, async () => {
    const groups = (await get('groups')).groups.filter(group => group.lag).slice(0, ROWS);
    show(behind, h('div', { class: 'card' }, h('h2', {}, 'Groups with the most lag'), table(['Group', '#Records', '#Time'],
      groups.map(group => [link('group', group.id), number(group.lag), duration(group.behindMs)]), 'All groups have read everything.')));
    const topics = (await get('topics', { sort: 'growth' })).topics.filter(topic => topic.bytesPerSecond).slice(0, ROWS);
    show(growing, h('div', { class: 'card' }, h('h2', {}, 'Topics that grow fastest'), table(['Topic', '#Growth', '#Size'],
      topics.map(topic => [link('topic', topic.name), `${bytes(topic.bytesPerSecond)}/s`, bytes(topic.bytes)]), 'No topic has grown in the last seconds.')));
  });
}

const problems = now => now.problems.length
  ? now.problems.map(problem => h('div', { class: `problem ${problem.level}` }, h('strong', {}, problem.title), h('p', {}, problem.action)))
  : h('div', { class: 'problem good' }, h('strong', {}, 'The cluster is healthy'), h('p', {}, 'All brokers are running, all replicas are in sync, and the disks have space.'));

function numbers(now, before, rates) {
  return h('div', { class: 'cards' },
    card('Brokers running', `${now.running} of ${now.brokers}`), card('Topics', number(now.topics)), card('Partitions', number(now.partitions)), card('Connections', number(now.connections)),
    card('Received', rates ? `${bytes(rates[0])}/s` : '…'), card('Sent', rates ? `${bytes(rates[1])}/s` : '…'),
    card('Produce latency, 99 %', latency(now, before, 'Produce')), card('Failed requests', number(now.requests.reduce((sum, api) => sum + api.errors, 0))));
}

function latency(now, before, api) {
  const find = answer => answer?.requests.find(request => request.api === api)?.buckets;
  const buckets = find(now)?.map((count, i) => count - (find(before)?.[i] ?? 0));
  const total = buckets?.reduce((sum, count) => sum + count, 0);
  if (!total) return '–';
  let seen = 0;
  const bucket = buckets.findIndex(count => (seen += count) >= total * 0.99);
  return bucket < now.bucketMicros.length ? `≤ ${now.bucketMicros[bucket] / 1000} ms` : '> 10 s';
}

function traffic(now, history) {
  return h('div', { class: 'card' }, h('h2', {}, `Traffic of broker ${now.broker}`), chart(history), h('p', { class: 'muted label' },
    history.length > 1 ? [h('span', { class: 'first' }, '━ received '), h('span', {}, '━ sent '), `in the last ${duration(history.length * INTERVAL_MS)}. Peak: ${bytes(Math.max(...history.flat()))}/s`] : 'The graph starts in a few seconds.'));
}

export async function brokers(place, _, every) {
  await every(5000, async () => {
    const state = await get('cluster');
    show(place, h('header', {}, h('h1', {}, 'Brokers'), h('span', { class: 'muted' }, `Cluster ${state.clusterId}`)),
      h('div', { class: 'card' }, table(['Broker', 'State', 'Address', 'Rack', '#Leader of', '#Replicas', '#Not in sync'], state.brokers.map(broker =>
        [broker.id, [broker.running ? tag('running') : tag('down', 'error'), ' ', broker.controller && tag('controller')],
          broker.addresses.join(', '), broker.rack ?? '–', number(broker.leaders), number(broker.replicas), broker.behind ? tag(number(broker.behind), 'warning') : 0]), 'No brokers')),
      h('div', { class: 'card' }, h('h2', {}, 'Disks'), table(['Broker', 'Log directory', 'Used', '#Free', '#Size'], state.directories.map(disk), 'No broker answers')));
  });
}

function disk(dir) {
  const used = dir.totalBytes > 0 ? 1 - dir.usableBytes / dir.totalBytes : 0;
  const fill = h('div', {});
  fill.style.width = `${used * 100}%`;
  return [dir.broker, dir.path, dir.online ? [`${Math.round(used * 100)} %`, h('div', { class: 'bar' }, fill)] : tag('failed', 'error'),
    dir.totalBytes > 0 ? bytes(dir.usableBytes) : '–', dir.totalBytes > 0 ? bytes(dir.totalBytes) : '–'];
}

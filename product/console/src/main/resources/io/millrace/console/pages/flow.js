// The map of the flow: who writes to which topic, and who reads it.
import { addressOf, flowAddress } from './address.js';
import { get } from './api.js';
import { h, buttonLink, card, heading, missing, name, note, svg } from './dom.js';
import { BOX_HEIGHT, layout } from './flow-layout.js';
import { behind, compact, groupState, isLate, number, plural, rate } from './format.js';
import { searchBox } from './forms.js';
import { icon } from './icons.js';
import { live } from './live.js';
import { mayOnCluster, session } from './session.js';
import { amount, behindCell, lagCell, table } from './table.js';

const BOX_WIDTH = { min: 142, max: 230 }, COLUMN_GAP = { min: 32, max: 110 };
/** The padding and border of the card around the map. */
const FRAME_WIDTH = 42;
const KINDS = {
  PRODUCER: { one: 'Producer', many: 'producers', icon: 'producer' },
  TOPIC: { one: 'Topic', many: 'topics', icon: 'topics' },
  QUERY: { one: 'Query', many: 'queries', icon: 'query' },
  ICEBERG: { one: 'Table', many: 'tables', icon: 'tables' },
  CONNECTOR: { one: 'Connector', many: 'connectors', icon: 'connectors' },
  GROUP: { one: 'Group', many: 'groups', icon: 'groups' },
};
/** @type {Values} */
const TYPES = { share: 'Queue', streams: 'Streams', source: 'Source', sink: 'Sink' };
const ACTIONS = { WRITES: 'writes to', READS: 'is read by', DEAD_LETTERS: 'sends dead letters to' };

/** @param {Page} page @returns {Content} */
export function flow(page) {
  const focus = page.query.get('focus') ?? '';
  const search = searchBox('Search the map');
  const map = live(page, async () => {
    const found = await get('flow', { focus, search: search.value });
    const nothing = focus ? 'This is not on the map. It was deleted, is internal, or reads and writes nothing that you may see.'
      : search.value ? 'Nothing on the map has this in its name.' : 'There is nothing to show yet. The map fills as clients write and read.';
    return [
      missing(found.missingBrokers),
      found.truncated && h('p', { class: 'problem warning' }, 'The cluster has more topics or writers than a report holds, so some rates and producers are missing.'),
      card('', found.boxes.length ? [summary(found, focus), drawing(found, page.place.clientWidth - FRAME_WIDTH), legend()] : h('p', { class: 'empty' }, nothing)),
      found.edges.length > 0 && card('Connections', connections(found)),
    ];
  }, 10_000);
  return [heading('Flow', focus ? buttonLink('Show everything', '#/flow') : search), map];
}

/** A bundle has the common start of the names of its members. @param {FlowBox} box */
const label = ({ node, count }) => count > 1 ? `${number(count)} ${node.name ? `× ${node.name}*` : KINDS[node.kind].many}` : node.name || 'no client id';

/** @param {FlowBox} box */
function pageOf({ node, count }) {
  if (count > 1) return flowAddress(node.id);
  if (node.kind === 'ICEBERG') return `#/tables?${new URLSearchParams({ search: node.name })}`;
  if (node.kind === 'PRODUCER' || node.kind === 'CONNECTOR') {
    return mayOnCluster('DESCRIBE') && `#/${node.kind === 'PRODUCER' ? 'clients' : 'connectors'}?${new URLSearchParams({ search: node.name })}`;
  }
  return node.kind === 'TOPIC' ? addressOf('topic', node.name) : addressOf('group', node.id.slice('group:'.length));
}

/** @param {Reads['flow']} found @param {string} focus */
function summary({ boxes, omitted }, focus) {
  const chosen = boxes.find(box => box.node.id === focus), href = chosen && pageOf(chosen);
  return h('div', { class: 'row toolbar' }, note(
    chosen ? ['Everything upstream and downstream of ', h('strong', {}, label(chosen)), '.'] : 'Select a box to follow its records.',
    omitted > 0 && [' ', h('strong', {}, `${number(omitted)} more do not fit.`), ' Flows that are behind or busy come first, and +3 counts the arrows of a box that are not drawn.'],
    !session.seesAll && ' The map has only what you may see.',
  ), chosen && href && buttonLink(`Open ${KINDS[chosen.node.kind].one.toLowerCase()}`, href, 'small'));
}

/** @param {FlowNode} node @param {boolean} reads */
function measure({ load }, reads) {
  if (!reads) return load.recordsPerSecond ? `${compact(load.recordsPerSecond)} rec/s · ${rate(load.bytesPerSecond)}` : 'idle';
  if (load.incomplete || load.uncommitted) return load.lag ? `lag over ${compact(load.lag)}` : 'lag unknown';
  return load.lag ? `lag ${compact(load.lag)}${load.behindMs > 0 ? ` · ${behind(load)}` : ''}` : 'no lag';
}

/** @param {FlowBox} box @param {FlowEdge[]} edges */
function boxElement(box, edges) {
  const { node, count, chosen, undrawn } = box, kind = KINDS[node.kind];
  const reads = node.kind !== 'TOPIC' && (node.load.lag > 0 || edges.some(edge => edge.to === node.id));
  const isUsual = ['', 'Stable', 'running', 'current'].includes(node.state);
  const single = node.kind === 'PRODUCER' ? [kind.one, node.detail].filter(Boolean).join(' · ') : TYPES[node.detail] ?? kind.one;
  const [type, title] = count > 1 && node.name ? [`${number(count)} ${kind.many}`, `${node.name}*`] : [single, label(box)];
  return h('a', {
    href: flowAddress(node.id),
    title: `${label(box)}${undrawn ? `\n${plural(undrawn, 'connection')} not drawn` : ''}`,
    class: ['box', node.kind.toLowerCase(), count > 1 && 'bundle', node.failing ? 'failing' : isLate(node.load) && 'behind'].filter(Boolean).join(' '),
    'aria-current': chosen && 'true',
  }, h('small', {}, icon(kind.icon), h('span', {}, type, !isUsual && ` · ${groupState(node.state)}`), undrawn > 0 && h('b', {}, `+${undrawn}`)),
  h('strong', {}, title), h('small', { class: 'measure' }, measure(node, reads)));
}

/** @param {Reads['flow']} found @param {number} available width in pixels */
function drawing({ boxes, edges }, available) {
  const linked = boxes.filter(({ node }) => edges.some(edge => edge.from === node.id || edge.to === node.id));
  const lone = boxes.filter(box => !linked.includes(box));
  return [linked.length > 0 && graph(linked, edges, available), lone.length > 0 && h('div', { class: 'lone' },
    note('Without a known writer or reader'), lone.map(box => boxElement(box, edges)))];
}

/** @param {FlowBox[]} boxes @param {FlowEdge[]} edges @param {number} available */
function graph(boxes, edges, available) {
  const { places, routes, height, columns } = layout(boxes.map(box => box.node), edges);
  const within = (/** @type {{ min: number, max: number }} */ { min, max }, /** @type {number} */ value) => Math.floor(Math.max(min, Math.min(max, value)));
  const width = within(BOX_WIDTH, available / (columns + (columns - 1) / 3));
  const step = width + within(COLUMN_GAP, (available - columns * width) / (columns - 1));
  const arrows = routes.map(({ edge, backwards, slots }) => {
    // An arrow that points back runs below the one that it answers.
    const points = slots.map(({ column, y }) => ({ x: column * step, y: y + (backwards ? 16 : 0) }));
    const path = points.slice(1).map(({ x, y }, i) => {
      const start = points[i].x + width, middle = (start + x) / 2;
      return `${i ? 'L' : 'M'}${start} ${points[i].y}C${middle} ${points[i].y} ${middle - 5} ${y} ${backwards ? x : x - 5} ${y}`;
    }).join('');
    const last = points[points.length - 1];
    const head = backwards ? `M${points[0].x + width} ${points[0].y}l7 -4v8z` : `M${last.x} ${last.y}l-7 -4v8z`;
    const { recordsPerSecond } = edge.action === 'READS' ? boxOf(boxes, edge.from).node.load : edge.load;
    return { edge, element: svg('g', { class: isLate(edge.load) ? 'behind' : edge.action === 'DEAD_LETTERS' && 'dead-letters' },
      svg('path', { d: path, 'stroke-width': Math.min(4.5, 1.2 + 0.7 * Math.log10(1 + recordsPerSecond)) }), svg('path', { d: head, class: 'head' })) };
  });
  const canvas = h('div', { class: 'canvas' }, svg('svg', { 'aria-hidden': 'true' }, arrows.map(arrow => arrow.element)),
    boxes.toSorted((a, b) => places[a.node.id].column - places[b.node.id].column || places[a.node.id].y - places[b.node.id].y).map(box => {
      const { id } = box.node, element = boxElement(box, edges);
      Object.assign(element.style, { left: `${places[id].column * step}px`, top: `${places[id].y - BOX_HEIGHT / 2}px`, width: `${width}px` });
      const own = arrows.filter(({ edge }) => edge.from === id || edge.to === id);
      for (const event of ['pointerenter', 'pointerleave', 'focus', 'blur']) {
        element.addEventListener(event, () => {
          for (const arrow of own) arrow.element.classList.toggle('near', event === 'pointerenter' || event === 'focus');
        });
      }
      return element;
    }));
  Object.assign(canvas.style, { width: `${(columns - 1) * step + width}px`, height: `${height}px` });
  return h('div', { class: 'map' }, canvas);
}

/** @param {FlowBox[]} boxes @param {string} id of an end of an edge, which is always among them */
const boxOf = (boxes, id) => boxes.filter(box => box.node.id === id)[0];

const legend = () => h('div', { class: 'legend note' }, h('span', {}, 'Thicker for more records'),
  h('span', { class: 'behind' }, 'Reader over a minute behind'), h('span', { class: 'dead-letters' }, 'Dead letters'));

/** The arrows as a table, with links to the pages of their ends. @param {Reads['flow']} found */
function connections({ boxes, edges }) {
  /** @param {string} id */
  const end = id => {
    const box = boxOf(boxes, id), href = pageOf(box);
    return [icon(KINDS[box.node.kind].icon), href ? h('a', { href }, name(label(box))) : name(label(box))];
  };
  return table(edges, {
    From: edge => end(edge.from),
    Connection: edge => h('span', { class: 'note' }, ACTIONS[edge.action]),
    To: edge => end(edge.to),
    '#Records/s': edge => edge.action === 'WRITES' && number(edge.load.recordsPerSecond),
    '#Written': edge => edge.action === 'WRITES' && amount(edge.load.bytesPerSecond, rate),
    '#Lag': edge => edge.action === 'READS' && lagCell(edge.load),
    '#Behind': edge => edge.action === 'READS' && behindCell(edge.load),
  }, '', { name: 'sort', initial: '-Lag' });
}

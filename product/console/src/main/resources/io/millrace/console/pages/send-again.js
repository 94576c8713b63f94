// Copies stored records to a topic.
import { addressOf } from './address.js';
import { post } from './api.js';
import { h, show, note } from './dom.js';
import { plural } from './format.js';
import { ask, input } from './forms.js';

const COPIES_PER_REQUEST = 20;
/** The headers in which a dead letter names its topic: those of share groups and queries, Kafka Connect, Kafka Streams and Spring. */
const ORIGIN_HEADERS = ['__dlq.errors.topic', '__connect.errors.topic', '__streams.errors.topic', 'kafka_dlt-original-topic', 'kafka_original-topic'];
const DEAD_LETTER_SUFFIX = /[._-](dlq|dlt|dead-?letters?)$/i, DEAD_LETTER_PREFIX = /^(dlq|dlt|dead-?letters?)[._-]/i;

/** @param {StoredRecord} record */
const position = record => `${record.partition}:${record.offset}`;

/** The different values of some headers. @param {StoredRecord[]} records @param {string[]} names */
const headerValues = (records, names) =>
  [...new Set(records.flatMap(record => record.headers.findLast(header => names.includes(header.key))?.value?.text ?? []))];

/** Never proposes a dead-letter topic as the target of its own letters. @param {string} topic @param {string[]} origins */
function proposal(topic, origins) {
  if (origins.length) return origins.length === 1 ? origins[0] : '';
  return DEAD_LETTER_PREFIX.test(topic) ? '' : topic.replace(DEAD_LETTER_SUFFIX, '');
}

/** Returns the positions of two records that have one key in different partitions. @param {StoredRecord[]} records */
function splitKey(records) {
  /** @type {Map<string, StoredRecord>} */
  const firsts = new Map();
  for (const record of records) {
    if (!record.key) continue;
    const key = JSON.stringify([record.key.size, record.key.text, record.key.hex]), first = firsts.get(key) ?? record;
    if (first.partition !== record.partition) return `${position(first)} and ${position(record)}`;
    firsts.set(key, first);
  }
  return undefined;
}

/** After a failure, the next press continues with the records that were not sent. @param {string} topic @param {StoredRecord[]} records @param {string} basis */
export function sendAgain(topic, records, basis) {
  const positions = records.toSorted((a, b) => a.offset - b.offset).map(position), split = splitKey(records);
  const origins = headerValues(records, ORIGIN_HEADERS), [group] = headerValues(records, ['__dlq.errors.group']);
  const empty = origins.length && records.filter(record => !record.key && !record.value).length;
  let sent = 0;
  ask(`Send ${plural(records.length, 'record')} again`, [
    h('p', {}, 'Keys, values and headers are copied byte for byte. The copy of a dead letter also gets the header millrace.replayed.from. The originals stay.'),
    records.some(record => record.headers.some(header => header.key.startsWith('retry_topic-')))
      && h('p', {}, 'A record that returns to its first topic loses the headers retry_topic-* of Spring, so that it gets all its retries again.'),
    origins.length > 1 && h('p', { class: 'problem warning' }, `These dead letters come from several topics: ${origins.join(', ')}. Select those of one topic.`),
    empty > 0 && h('p', { class: 'problem warning' }, `${plural(empty, 'dead letter')} without key and value would be sent as empty records.`),
    input('To topic', 'target', { required: true, list: 'topic-names', value: proposal(topic, origins) }),
    group && note('Every group that reads this topic gets the copies. A share group can instead redrive its own dead letters: see ',
      h('a', { href: addressOf('group', group) }, `the page of ${group}`), '.'),
  ], 'Send', async ({ target }, status, action) => {
    while (sent < positions.length && status.isConnected) {
      const answer = await post('send-again', { topic, basis, target, splitKey: split, records: positions.slice(sent, sent + COPIES_PER_REQUEST).join() });
      sent += answer.sent;
      const progress = `Sent ${sent} of ${positions.length} to ${target}.`;
      if (answer.failure && !answer.throttled) throw new Error(`${progress} ${answer.failure}`);
      show(status, progress);
    }
    action.hidden = true;
  });
}

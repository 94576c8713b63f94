// The topics that are deleted, and can still be restored.
import { get, post } from './api.js';
import { h, button, card, name, note } from './dom.js';
import { bytes, duration, number } from './format.js';
import { ask, input } from './forms.js';
import { amount, report } from './table.js';
import { time, zone } from './time.js';

/** Nothing if there are none. @param {string} search */
export async function deletedTopics(search) {
  const found = await get('deleted-topics', { search });
  return found.total > 0 && card('Deleted topics', report(found, {
    Topic: ({ deleted }) => name(deleted.topic),
    [`Deleted (${zone()})`]: ({ deleted }) => time(deleted.deletedMs),
    '#Partitions': ({ deleted }) => number(deleted.partitions),
    '#Size': ({ deleted }) => amount(deleted.sizeBytes, bytes),
    '#Time left': ({ deleted }) => amount(deleted.remainingMs, duration),
    '#Action': ({ deleted, mayRestore }) => mayRestore && button('Restore', () => restore(deleted), 'small'),
  }, '', { name: 'deleted' }), note('A disk that needs the space frees them earlier'));
}

/** @param {DeletedTopic} deleted */
function restore({ topic, topicId, deletedMs }) {
  ask(`Restore topic ${topic}`, [
    h('p', {}, `It returns with the records, settings and committed offsets that it had at ${time(deletedMs)}.`),
    input('Name', 'name', { required: true, value: topic }),
    input('Longer retention, such as 30d or -1 for no limit', 'retention', { placeholder: 'As before' }),
  ], 'Restore', values => post('undelete-topic', { id: topicId, topic, ...values }));
}

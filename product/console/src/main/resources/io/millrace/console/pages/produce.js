// The form that writes one record.
import { get, post } from './api.js';
import { h, show, button, note } from './dom.js';
import { reason } from './format.js';
import { ask, check, field, input, valuesOf } from './forms.js';

/** @param {string} chosenTopic @param {() => void} written */
export function produce(chosenTopic, written) {
  const topic = h('input', { name: 'topic', list: 'topic-names', value: chosenTopic, required: true, autocomplete: 'off' });
  const subjects = h('datalist', { id: 'subject-names' });
  const advice = note();
  const parts = [schemaFields('Key', 'key'), schemaFields('Value', 'value')];

  /** Chooses the subjects that serializers would use, except where the user has entered one. */
  async function findSubjects() {
    const name = topic.value;
    try {
      const rows = name ? (await get('topic-subjects', { topic: name })).rows : [];
      if (name !== topic.value) return;
      show(subjects, rows.map(value => h('option', { value })));
      for (const part of parts) part.suggest(rows.find(subject => subject === `${name}-${part.name}`) ?? '');
      show(advice, 'With a subject, write JSON: it is encoded with the latest schema. Without one, the text is sent as it is.');
    } catch (error) {
      show(advice, `The subjects of this topic are not known: ${reason(error)}`);
    }
  }

  let finding = findSubjects();
  topic.addEventListener('change', () => { finding = findSubjects(); });
  const opened = ask('Produce record', [
    h('div', { class: 'pairs' }, field('Topic', topic), input('Partition', 'partition', { type: 'number', min: 0, placeholder: 'By key' })),
    input('Key (empty: none)', 'key', { autofocus: true }),
    field('Value', h('textarea', { name: 'value' })),
    check('Null value: deletes the key in a compacted topic', h('input', { type: 'checkbox', name: 'tombstone' })),
    h('div', { class: 'pairs' }, parts.map(part => part.content)), subjects, advice,
    field('Headers, one per line as name: value', h('textarea', { name: 'headers' })),
  ], 'Produce', async (_, status, action) => {
    await finding; // or a quick user would send text to a topic with a schema
    const values = valuesOf(opened.getElementsByTagName('form')[0]);
    const headers = values.headers.split('\n').filter(line => line.trim()).map(parseHeader);
    const record = await post('produce', { ...values, key: values.key || null, value: values.tombstone ? null : values.value, headers });
    // The same record is written twice only on purpose.
    const allowNext = () => { action.hidden = false; show(status); };
    action.hidden = true;
    opened.addEventListener('input', allowNext, { once: true });
    show(status, h('div', { class: 'row' }, `Written to partition ${record.partition} at offset ${record.offset}.`, button('Write another', allowNext, 'small')));
    written();
  });
}

/** The subject of a key or value, and with it the name of a Protobuf message. @param {string} label @param {string} name */
function schemaFields(label, name) {
  const subject = h('input', { name: `${name}Subject`, list: 'subject-names', placeholder: 'None', autocomplete: 'off' });
  const message = input('Message, if it is Protobuf', `${name}Message`, { placeholder: 'The first one' });
  let edited = false;
  message.hidden = true;
  subject.addEventListener('input', () => {
    edited = true;
    message.hidden = !subject.value;
  });
  /** @param {string} value */
  const suggest = value => {
    if (!edited) subject.value = value;
    message.hidden = !subject.value;
  };
  return { name, suggest, content: h('div', { class: 'stack' }, field(`${label} subject`, subject), message) };
}

/** @param {string} line */
function parseHeader(line) {
  const colon = line.indexOf(':');
  if (colon < 0) throw new Error(`The header "${line}" has no colon. Write it as name: value.`);
  return [line.slice(0, colon).trim(), line.slice(colon + 1).trim()];
}

// Shows and downloads records.
import { get } from './api.js';
import { csv } from './csv.js';
import { h, button, copyButton, note, recordLink, tag } from './dom.js';
import { bytes, hexDump } from './format.js';
import { dialog } from './forms.js';
import { indented, isJson, jsonLine, jsonTree } from './json.js';
import { sendAgain } from './send-again.js';
import { mayOnSomeTopic } from './session.js';
import { table } from './table.js';
import { zonedTime } from './time.js';

const PREVIEW_CHARACTERS = 300, SHOWN_CHARACTERS = 200_000;

const GUESSES = ['Protobuf', 'MessagePack'];

/** The tag leaves out the schema id, which can be a long GUID. @param {Payload} data */
const formatTag = ({ format, problem }) =>
  h('span', { class: problem ? 'tag warning' : 'tag plain', title: problem ?? format }, problem && format === 'binary' ? 'not decoded' : format.split(',')[0]);

/** With its schema id in a header, a record can have no bytes. @param {Payload | null} data @returns {data is Payload} */
const hasContent = data => Boolean(data?.size || data?.decoded);

/** One line for a table. @param {Payload | null} data */
export function preview(data) {
  if (!hasContent(data)) return h('i', { class: 'note' }, data ? 'empty' : 'null');
  const text = (data.text ?? data.decoded ?? data.hex?.replace(/../g, '$& ') ?? '').slice(0, PREVIEW_CHARACTERS);
  return [data.hex != null && formatTag(data), data.cut && tag(bytes(data.size)), ' ', h('span', { class: 'mono' }, isJson(data) ? jsonLine(text) : text)];
}

/** @param {StoredRecord} record */
const parts = record => [record.key, record.value, ...record.headers.map(header => header.value)];

/** Lists have only the start of long values. @param {Values} query @param {StoredRecord} record */
async function complete({ topic, keyDecoder = '', valueDecoder = '' }, record) {
  if (!parts(record).some(part => part?.cut || part?.decodedCut)) return record;
  const { partition, offset } = record;
  const [full] = (await get('records', { topic, keyDecoder, valueDecoder, partition, from: 'offset', value: offset, limit: 1, full: true })).records;
  if (full?.offset !== offset) throw new Error(`The record at offset ${offset} has been deleted. Read the topic again.`);
  return full;
}

/** @param {string} title @param {Payload | null} data @param {string} topic */
function section(title, data, topic) {
  if (!hasContent(data)) return h('h3', {}, title, ' ', preview(data));
  const [text, hex] = [data.text ?? data.decoded, data.hex].map(content => content?.slice(0, SHOWN_CHARACTERS));
  return [
    h('h3', {}, title, formatTag(data), GUESSES.includes(data.format) && 'guessed', bytes(data.size),
      data.schema && h('a', { href: `#/schema/${data.schema}?topic=${encodeURIComponent(topic)}` }, `Schema ${data.schema}`),
      !data.cut && !data.decodedCut && copyButton(() => data.text ?? (data.decoded ? indented(data.decoded) : data.hex ?? ''))),
    data.problem && h('p', { class: 'problem warning' }, data.problem),
    text && (isJson(data) ? jsonTree(text) : h('pre', { tabindex: 0 }, text)),
    hex && h('details', { open: !text }, h('summary', {}, 'Bytes'), h('pre', { class: 'hex', tabindex: 0 }, hexDump(hex))),
    [text, hex].some(content => content?.length === SHOWN_CHARACTERS) && note('Only the start is shown. A download has up to 4 MiB.'),
  ];
}

/** @param {Values} query @param {StoredRecord} listed */
export async function details(query, listed) {
  const { topic } = query, record = await complete(query, listed);
  const decoders = ['keyDecoder', 'valueDecoder'].filter(name => query[name]).map(name => `&${name}=${query[name]}`).join('');
  const opened = dialog(`${topic}, partition ${record.partition}, offset ${record.offset}`,
    note(zonedTime(record.timestamp), ' · ', recordLink('Read from here', topic, record.partition, record.offset, decoders),
      ' · ', recordLink('Read back from here', topic, record.partition, record.offset, `${decoders}&backwards=true`),
      record.key?.text && !record.key.cut
        && [' · ', h('a', { href: `#/find?${new URLSearchParams({ by: 'key', wanted: record.key.text })}` }, 'Find this key in all topics')]),
    section('Key', record.key, topic), section('Value', record.value, topic),
    record.headers.length > 0 && table(record.headers, {
      Header: header => header.key,
      Value: header => h('div', { class: 'wrap mono' }, header.value?.text ?? preview(header.value)),
    }),
    h('div', { class: 'row actions' }, mayOnSomeTopic('WRITE') && button('Send again', () => { opened.close(); sendAgain(topic, [record], query.basis); }),
      button('Download', () => saveJson(topic, [record])), button('Close', () => { opened.close(); })));
  opened.classList.add('wide');
}

/** @param {Values} query @param {StoredRecord[]} listed */
async function completeAll(query, listed) {
  const records = [];
  for (const record of listed) records.push(await complete(query, record));
  return records;
}

/**
 * In the order of each partition, so that the latest record of a key stays the latest when the file is produced.
 * @param {Values} query @param {StoredRecord[]} listed
 */
export const download = async (query, listed) => saveJson(query.topic, await completeAll(query, listed.toSorted((a, b) => a.offset - b.offset)));

/** @param {Values} query @param {StoredRecord[]} listed @param {string[]} columns paths of fields */
export const downloadCsv = async (query, listed, columns) => save(`${query.topic}.csv`, csv(await completeAll(query, listed), columns));

/** Leaves out the fields that only the page needs. @param {string} name @param {unknown} value */
const saved = (name, value) => ['schema', 'problem', 'decodedCut', 'cells'].includes(name) ? undefined : value;

/** @param {string} topic @param {StoredRecord[]} records */
const saveJson = (topic, records) => save(`${topic}.jsonl`, records.map(record => `${JSON.stringify({ topic, ...record }, saved)}\n`));

/** @param {string} file @param {string[]} lines */
function save(file, lines) {
  const address = URL.createObjectURL(new Blob(lines));
  h('a', { href: address, download: file }).click();
  setTimeout(() => URL.revokeObjectURL(address), 10_000);
}

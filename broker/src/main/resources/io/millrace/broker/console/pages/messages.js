import { h, show, field, select, ask, dialog, time, bytes, number, visible, get, post } from './dom.js';

const LIMIT = 50, ROWS_MAX = 2000;

const text = data => data.text != null ? visible(data.text) : data.hex.replace(/(..)/g, '$1 ');
const size = data => data?.cut ? ` … (${bytes(data.size)})` : '';
const data = value => value == null ? h('span', { class: 'muted' }, 'null') : value.size === 0 ? h('span', { class: 'muted' }, 'empty') : text(value) + size(value);
const oneLine = value => h('div', { class: 'mono one-line' }, data(value));

function pretty(value) {
  try { return visible(JSON.stringify(JSON.parse(value.text), null, 2)); } catch { return data(value); }
}

export async function messages(place, chosen, every) {
  const names = h('datalist', { id: 'names' });
  const suggest = async part => {
    const found = (await get('topics', { search: part })).topics.map(topic => topic.name);
    show(names, found.map(name => h('option', { value: name })));
    return found[0] ?? '';
  };
  const first = await suggest('');
  const topic = h('input', { list: 'names', value: chosen || first, oninput: () => suggest(topic.value), placeholder: 'Name of a topic', required: true });
  const partition = h('input', { type: 'number', min: 0, placeholder: 'all' });
  const value = h('input', { 'aria-label': 'Value', hidden: true });
  const from = select({ onchange: () => {
    value.hidden = !['offset', 'time'].includes(from.value);
    value.type = from.value === 'time' ? 'datetime-local' : 'number';
  } }, [['newest', `Newest ${LIMIT}`], ['live', 'New ones, live'], ['oldest', 'Earliest'], ['offset', 'Offset'], ['time', 'Time']]);
  const search = h('input', { type: 'search', placeholder: 'Text in key, value or headers' });
  const rows = h('tbody', {});
  const status = h('span', { class: 'muted', role: 'status' });
  const more = h('button', { hidden: true, onclick: () => read(false) }, 'Read more');
  const stop = h('button', { type: 'button', hidden: true, onclick: () => { run++; stop.hidden = true; more.hidden = from.value === 'live'; } }, 'Stop');
  let run = 0, at = '', scanned = 0, shown = [];

  // Each request reads for a moment and returns where it stopped, so a long search shows its progress and can be stopped.
  async function read(fresh) {
    const mine = ++run, live = from.value === 'live';
    // A search for the newest records reads everything, from the earliest record on.
    const newest = from.value === 'newest' && !search.value;
    if (fresh) { at = ''; scanned = 0; shown = []; show(rows); }
    const wanted = shown.length + LIMIT;
    more.hidden = true;
    stop.hidden = false;
    try {
      while (place.isConnected) {
        const start = from.value === 'time' ? new Date(value.value || 0).getTime() : value.value;
        const answer = await get('records', { topic: topic.value, partition: partition.value, from: from.value === 'newest' && !newest ? 'oldest' : from.value, value: start, text: search.value, at, limit: LIMIT });
        if (mine !== run) return;
        at = answer.at;
        scanned += answer.scanned;
        shown.push(...answer.records);
        const found = answer.records.map(row);
        if (live || newest) rows.prepend(...found.reverse()); else rows.append(...found);
        while (rows.children.length > ROWS_MAX) { (live ? rows.lastChild : rows.firstChild).remove(); shown.shift(); }
        status.textContent = `${number(shown.length)} found, ${number(scanned)} read${answer.left && !newest ? `, ${number(answer.left)} left` : ''}`;
        if (live) await new Promise(resolve => setTimeout(resolve, 700));
        else if (newest || answer.left === 0 || shown.length >= wanted) { more.hidden = newest || answer.left === 0; break; }
        if (mine !== run) return;
      }
    } catch (error) { if (mine === run) status.textContent = error.message; }
    if (mine === run) stop.hidden = true;
  }

  function row(record) {
    const open = () => details(topic.value, record);
    return h('tr', { class: 'record', tabindex: 0, onclick: open, onkeydown: event => event.key === 'Enter' && open() },
      h('td', { class: 'num' }, time(record.timestamp)), h('td', { class: 'num' }, record.partition), h('td', { class: 'num' }, record.offset), h('td', {}, oneLine(record.key)), h('td', {}, oneLine(record.value)));
  }

  function download() {
    const lines = new Blob(shown.map(record => `${JSON.stringify({ topic: topic.value, ...record })}\n`), { type: 'application/x-ndjson' });
    const address = URL.createObjectURL(lines);
    h('a', { href: address, download: `${topic.value}.jsonl` }).click();
    setTimeout(() => URL.revokeObjectURL(address), 10000);
  }

  show(place, h('header', {}, h('h1', {}, 'Messages'), h('button', { class: 'primary', onclick: () => produce(topic.value) }, 'Produce record')),
    names,
    h('form', { class: 'card', onsubmit: event => { event.preventDefault(); read(true); } },
      h('div', { class: 'row' }, field('Topic', topic, true), field('Partition', partition), field('Start at', from), value, field('Search', search, true), h('button', { class: 'primary' }, 'Read')),
      h('div', { class: 'row middle' }, status, stop, h('button', { type: 'button', onclick: download }, 'Download'))),
    h('div', { class: 'card table' }, h('table', { class: 'records' },
      h('thead', {}, h('tr', {}, ['Time', '#Partition', '#Offset', 'Key', 'Value'].map(label => h('th', { scope: 'col', class: label.startsWith('#') ? 'num' : null }, label.replace('#', ''))))), rows), more));
  if (topic.value) read(true); else status.textContent = 'There are no topics yet.';
}

async function details(topic, record) {
  const full = (await get('records', { topic, partition: record.partition, from: 'offset', value: record.offset, limit: 1, full: true })).records[0] ?? record;
  const isText = [full.key, full.value, ...full.headers.map(header => header.value)].every(part => part == null || (part.text != null && !part.cut));
  const opened = dialog(h('h2', {}, `${topic}, partition ${full.partition}, offset ${full.offset}`), h('p', { class: 'muted' }, time(full.timestamp)),
    h('h3', {}, 'Key'), h('pre', {}, pretty(full.key)), h('h3', {}, 'Value'), h('pre', {}, pretty(full.value)),
    full.headers.length > 0 && [h('h3', {}, 'Headers'), h('pre', {}, full.headers.map(header => [visible(header.key), ': ', data(header.value), '\n']))],
    h('div', { class: 'row' }, isText && h('button', { onclick: () => { opened.close(); produce(topic, full); } }, 'Send again…'), h('button', { onclick: () => opened.close() }, 'Close')));
}

// Produces a new record, or one like `record` to the same or another topic.
function produce(topic, record) {
  const lines = record?.headers.map(header => `${header.key}: ${header.value?.text ?? ''}`).join('\n') ?? '';
  const area = (name, content) => { const element = h('textarea', { name }); element.value = content ?? ''; return element; };
  ask(record ? 'Send again' : 'Produce record', [
    field('Topic', h('input', { name: 'topic', list: 'names', value: topic, required: true })),
    field('Key (empty: none)', h('input', { name: 'key', autofocus: true, value: record?.key?.text })), field('Value', area('value', record?.value?.text)),
    h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'tombstone', checked: record != null && record.value == null }), 'Null value: deletes the key in a compacted topic'),
    field('Headers, one per line as name: value', area('headers', lines))], 'Produce', async (values, message) => {
    const headers = Object.fromEntries(values.headers.split('\n').filter(line => line.includes(':')).map(line => [line.slice(0, line.indexOf(':')).trim(), line.slice(line.indexOf(':') + 1).trim()]));
    const written = await post('produce', { topic: values.topic, key: values.key || null, value: values.tombstone ? null : values.value, headers });
    message.textContent = `Written to partition ${written.partition} at offset ${written.offset}.`;
  });
}

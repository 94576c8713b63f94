// Writes records as CSV for spreadsheets. Those run a cell that starts like a formula, and convert one that looks like a number or a date, also
// between quotes. An apostrophe before such a text prevents both.
import { fieldsOf, isJson } from './json.js';
import { exactTime, zone } from './time.js';

const FIELDS_MAX = 100;
/** Spreadsheets round numbers with more digits. */
const DIGITS_MAX = 15;
const FORMULA = /^(\s*[=+\-@＝＋－＠]|[\t\r\n'])/;
/** A spreadsheet that expects another separator than the comma starts a cell at these places. */
const INNER_FORMULA = /(?<=[;\t\r\n])(?="*[=+\-@])/g;
const LETTERS_OF_NUMBERS = /jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?|[ap]m?\s*$|(?<=\d)[et](?=[+-]?\d)/gi;

/** @param {string} text */
const isConverted = text => /^\s*(#|(true|false)\s*$)/i.test(text) || (/\d/.test(text) && !/\p{L}/u.test(text.replace(LETTERS_OF_NUMBERS, '')));

/** @param {string} text */
const quoted = text => `"${text.replaceAll('"', '""')}"`;

/** A spreadsheet keeps the value of such a text, unlike that of 007 or +49. @param {string} text */
const isPlainNumber = text => /^-?(0|[1-9]\d*)(\.\d+)?$/.test(text) && text.replace(/\D/g, '').length <= DIGITS_MAX;

/** @param {string} text */
const textCell = text => quoted(`${!isPlainNumber(text) && (FORMULA.test(text) || isConverted(text)) ? "'" : ''}${text.replace(INNER_FORMULA, "'")}`);

/** Numbers and booleans keep their type, null is an empty cell, and objects and lists are JSON. @param {string | undefined} json */
function jsonCell(json = 'null') {
  if (json === 'null') return '';
  if (json[0] === '"') return textCell(JSON.parse(json));
  const digits = /^-?([\d.]+)(e[+-]?\d{1,2})?$/i.exec(json)?.[1].replace('.', '').replace(/^0+/, '');
  return json === 'true' || json === 'false' || (digits != null && digits.length <= DIGITS_MAX) ? json : textCell(json);
}

/** @param {Payload | null} data */
function asJson(data) {
  if (!data) return 'null';
  const text = data.text ?? data.decoded ?? `0x${data.hex}`;
  return isJson(data) ? text.trim() : JSON.stringify(text);
}

/** The JSON text of key, value, headers and all their fields, by path. @param {StoredRecord} record */
function contents({ partition, offset, key, value, headers, headersCut }) {
  if (headersCut || [key, value, ...headers.map(header => header.value)].some(part => part?.cut || part?.decodedCut)) {
    throw new Error(`The record at offset ${offset} of partition ${partition} is too large for CSV. Select the others, or read it with millrace consume.`);
  }
  const allHeaders = headers.map(header => `${JSON.stringify(header.key)}:${header.value?.text == null ? asJson(header.value) : JSON.stringify(header.value.text)}`);
  return new Map([...fieldsOf('key', asJson(key)), ...fieldsOf('value', asJson(value)), ...fieldsOf('headers', headers.length ? `{${allHeaders}}` : 'null')]);
}

/**
 * Returns the lines of the file. Its byte order mark tells Excel that it is UTF-8.
 * @param {StoredRecord[]} records @param {string[]} chosen paths of fields; without any, the first fields of the values become columns
 */
export function csv(records, chosen) {
  const rows = records.map(contents);
  const found = new Set(rows.flatMap(row => [...row].filter(([path, json]) => path.startsWith('value.') && json[0] !== '{').map(([path]) => path)));
  const columns = ['key', ...chosen.length ? chosen : [...found].slice(0, FIELDS_MAX), 'value', 'headers'];
  return [
    `\ufeff${[`time (${zone()})`, 'partition', 'offset', ...columns].map(textCell)}\r\n`,
    ...records.map(({ timestamp, partition, offset }, index) =>
      `${[quoted(exactTime(timestamp)), partition, offset, ...columns.map(path => jsonCell(rows[index].get(path)))]}\r\n`),
  ];
}

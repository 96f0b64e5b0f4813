// How values look. The node decodes Redis keys, so a value is a number, text, bytes, or an array or object of these.
import { h } from './dom.js';
import { count } from './format.js';

const previewLengthMax = 120;
const textLengthMax = 2000;
const rowsMax = 100;
const linesMax = 500;
const units = { hash: 'field', list: 'element', set: 'member', zset: 'member' };

export const cut = (text, lengthMax) =>
  text.length <= lengthMax ? text : `${text.slice(0, lengthMax).toWellFormed()}… (${count(text.length)} characters)`;

/** One short line for the answer to a read. */
export const preview = read => cut(lineOf(read), previewLengthMax);

export function lineOf({ type, redis_type: kind, value }) {
  if (!kind) return type === 'register' ? textOf(value) : JSON.stringify(value);
  if (kind in units) return rowsOf(kind, value).map(row => row.map(textOf).join(': ')).join(', ');
  return kind === 'hyperloglog' ? `about ${count(value)} distinct elements` : textOf(value);
}

/** A Redis value in full, up to a limit that it names. */
export function redisValue({ redis_type: kind, value }) {
  if (!(kind in units)) return h('p', { class: 'value' }, h('code', {}, cut(lineOf({ redis_type: kind, value }), textLengthMax)));
  const rows = rowsOf(kind, value);
  const names = { hash: ['Field', 'Value'], list: ['Index', 'Element'], set: ['Member'], zset: ['Member', 'Score'] }[kind];
  return [
    h('div', { 'class': 'value', 'role': 'group', 'tabindex': 0, 'aria-label': 'Value' }, h('table', { class: kind },
      h('thead', {}, h('tr', {}, names.map(name => h('th', { scope: 'col' }, name)))),
      h('tbody', {}, rows.slice(0, rowsMax).map((row, index) => h('tr', {},
        (kind === 'list' ? [index, ...row] : row).map(cell => h('td', {}, h('code', {}, cut(textOf(cell), textLengthMax))))))))),
    h('p', { class: 'muted' },
      rows.length > rowsMax && `The first ${rowsMax} of `, `${count(rows.length)} ${units[kind]}`, rows.length !== 1 && 's'),
  ];
}

/** One copy of a document as indented JSON, up to a limit that it names. */
export function documentValue(copy) {
  if (!copy) return null;
  const lines = JSON.stringify(copy.value, null, 2).split('\n');
  return [
    h('div', { 'class': 'value', 'role': 'group', 'tabindex': 0, 'aria-label': 'Document' },
      lines.slice(0, linesMax).map(line => h('div', {}, h('code', {}, cut(line, textLengthMax))))),
    h('p', { class: 'muted' },
      `The copy on ${copy.node}`, lines.length > linesMax && `: the first ${linesMax} of ${count(lines.length)} lines`),
  ];
}

const rowsOf = (kind, value) => kind === 'hash' ? Object.entries(value) : kind === 'zset' ? value : value.map(element => [element]);

/** Bytes that are not UTF-8 look as in redis-cli. */
function textOf(value) {
  if (value.base64 == null) return value === '' ? '""' : typeof value === 'string' ? value : JSON.stringify(value);
  return `"${atob(value.base64).replace(/[^ -~]|["\\]/g, byte => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`)}"`;
}

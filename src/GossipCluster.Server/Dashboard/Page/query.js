// A query on an index of the open bucket.
import { get, parseExactly, segment, send } from './api.js';
import { byId, errorText, h, render } from './dom.js';
import { count, linkTo } from './format.js';
import { preview } from './value.js';

const keysPerPage = 50;
const form = byId('query');
const more = byId('more-found');
const { index, condition, bound, order, where } = form.elements;

// The open bucket: { type, bucket }
let place = {};

// The last query: { parameters, rows, next, isPartial, isRunning, error }
let query;

/** Offers the form if the type of the bucket has indexes. */
export async function open({ type, bucket }) {
  if (type !== place.type || bucket !== place.bucket) {
    place = { type, bucket };
    query = null;
    byId('queries').hidden = true;
    draw();
  }
  const opened = place;

  // The list of keys already shows why a bucket cannot be read.
  const indexes = await indexesOf(opened).catch(() => []);
  if (opened !== place) return;
  render(index, indexes.map(name => h('option', { value: name }, name)));
  byId('queries').hidden = indexes.length === 0;
}

const pathOf = ({ type, bucket }) => `types/${segment(type)}/buckets/${segment(bucket)}`;
const indexesOf = async bucket => (await get(`${pathOf(bucket)}/props`)).props.indexes ?? [];

async function readPage(current) {
  if (current.isRunning) return;
  current.isRunning = true;
  current.error = null;
  draw();
  try {
    if (current.next) current.parameters.set('after', current.next);
    const response = await send('GET', `${pathOf(place)}/query?${current.parameters}`);
    const { results, next, partial } = parseExactly(await response.text());
    current.rows.push(...results.map(found => ({ key: found.key, text: preview(found) })));
    current.next = next;
    current.isPartial ||= partial;
  } catch (error) {
    current.error = error;
  }
  current.isRunning = false;
  draw();
}

function draw() {
  more.hidden = !query?.next;
  render('query-result', query && summaryOf(query));
  render('found', query?.rows.length > 0 && h('table', { 'aria-label': 'Results of the query' },
    h('thead', {}, h('tr', {}, ['Key', 'Value'].map(name => h('th', { scope: 'col' }, name)))),
    h('tbody', {}, query.rows.map(({ key, text }) => h('tr', {},
      h('th', { scope: 'row' }, h('a', { href: linkTo({ ...place, key }), title: key }, key)),
      h('td', {}, h('code', {}, text)))))));
}

function summaryOf({ rows, next, isPartial, isRunning, error }) {
  if (error) return errorText(error);
  if (isRunning) return 'Searching…';
  return [
    `${count(rows.length)} ${rows.length === 1 ? 'result' : 'results'}${next ? ' so far' : ''}.`,
    isPartial && h('b', { class: 'error' }, ' Recent writes may be missing: too few copies are reachable.'),
  ];
}

form.onsubmit = event => {
  event.preventDefault();
  const parameters = new URLSearchParams({ index: index.value, descending: order.value === 'descending', limit: keysPerPage });
  if (bound.value !== '') parameters.set(condition.value, bound.value);
  if (where.value.trim() !== '') parameters.set('where', where.value);
  query = { parameters, rows: [] };
  readPage(query);
};

more.onclick = () => readPage(query);

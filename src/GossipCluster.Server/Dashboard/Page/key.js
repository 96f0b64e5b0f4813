// One key: its value, its copies, its changes, and a form to change it.
import { keyPath, parseExactly, send, urlOf } from './api.js';
import * as data from './data.js';
import { attempt, byId, errorText, h, render } from './dom.js';
import { byName, duration, now, swatch, time } from './format.js';
import operations from './operations.js'; // The node generates it from TypeJson.Form.
import { cut, documentValue, lineOf, redisValue } from './value.js';

const changesMax = 10;
const valueLengthMax = 600;

// Large values are read less often.
const bytesPerSecondMax = 20_000;

// Each function turns the user's input into JSON.
const inputs = { integer, text: JSON.stringify, json: text => text };

const form = byId('edit');
const { operation, value } = form.elements;

// The open key: { place, datatype, feed, changes, readAt, read }
let current;

export function open(place) {
  current?.feed?.close();
  current = place.type && place.bucket && place.key ? { place, changes: [], readAt: 0 } : null;
  byId('key').hidden = !current;
  form.hidden = true;
  for (const id of ['copies', 'changes', 'edit-result']) render(id);
  if (!current) return;
  render('copies', titleOf(current));
  byId('key').focus({ preventScroll: true });
  byId('key').scrollIntoView({ block: 'nearest' });
}

export async function show() {
  const key = current;
  if (!key || now() < key.readAt) return;
  key.readAt = Infinity;
  try {
    const text = await (await send('GET', `${keyPath(key.place)}/replicas?view=full`)).text();
    const { type, partition, replicas, is_redis: isRedis, can_expire: canExpire } = parseExactly(text);

    // Only a read has the time to live. It counts as traffic, so it is repeated only if a copy has changed.
    if (canExpire && (text !== key.read?.copies || key.read.error)) key.read = { copies: text, ...await readInFull(key) };
    key.readAt = now() + text.length / bytesPerSecondMax;
    if (key !== current) return;
    render('copies', titleOf(key), facts(isRedis ? key.read.redis_type : type, key.read, partition),
      key.read?.redis_type && redisValue(key.read),
      type === 'document' && documentValue(replicas.find(copy => copy.value != null)),
      h('h3', {}, 'Copies'), h('p', {}, summaryOf(replicas)), table(replicas));
    data.update(key.place, key.read ?? { type, value: replicas.find(copy => copy.value != null)?.value }, key.read?.endsAt);

    // The form and the feed know only the map in which a Redis key is stored.
    if (isRedis) return;
    if (!key.datatype) offerOperations(key.datatype = type);
    watch(key);
  } catch (error) {
    key.readAt = now() + 5;
    if (key === current) render('copies', titleOf(key), h('p', {}, errorText(error)));
  }
}

const readInFull = ({ place }) => send('GET', `${keyPath(place)}?view=full&r=1`).then(answer => answer.text()).then(parseExactly).then(
  read => ({ ...read, endsAt: now() + (read.ttl ?? Infinity) }),
  error => error.status === 404 ? {} : { error });

const titleOf = ({ place }) =>
  [h('p', { class: 'muted' }, `${place.type} / ${place.bucket} /`), h('h2', { title: place.key }, place.key)];

const facts = (kind, read, partition) => h('p', { class: 'row' },
  kind && h('span', { class: 'tag' }, kind),
  read?.error && errorText(read.error),
  read?.endsAt && h('span', { title: read.expires }, read.ttl ? ['Expires in ', h('b', {}, duration(read.endsAt - now()))] : 'No expiry'),
  h('span', { class: 'muted' }, `Partition ${partition}`));

function summaryOf(replicas) {
  const values = new Set(replicas.filter(copy => copy.answers).map(copy => JSON.stringify(copy.value)));
  if (values.size > 1) return 'The copies differ. Nodes that can reach each other merge them.';
  if (replicas.some(copy => !copy.answers)) return 'Some nodes do not answer.';
  return values.has(undefined) ? 'This key does not exist. A write creates it.' : 'All copies have the same value.';
}

const table = replicas => h('table', { 'aria-label': 'Copies' },
  h('thead', {}, h('tr', {}, ['Node', 'Value', 'Context'].map(name => h('th', { scope: 'col' }, name)))),
  h('tbody', {}, replicas.toSorted((a, b) => b.primary - a.primary || byName(a.node, b.node)).map(copy => h('tr', {},
    h('th', { scope: 'row' }, swatch(copy.node), copy.node, !copy.primary && h('div', { class: 'muted' }, 'fallback copy')),
    h('td', {}, copy.value == null ? h('span', { class: 'muted' }, copy.answers ? 'no value' : 'no answer')
      : h('code', {}, shown(copy, replicas))),
    h('td', {}, copy.context && h('details', {}, h('summary', { 'aria-label': `Show the context of ${copy.node}` }, 'Show'), h('code', {}, copy.context)))))));

/** A node of an older version sends a Redis key only as a map. An equal copy says what the map means. */
function shown(copy, replicas) {
  const redis = copy.redis ?? replicas.find(other => other.redis && JSON.stringify(other.value) === JSON.stringify(copy.value))?.redis;
  return redis?.redis_type ? cut(lineOf(redis), valueLengthMax / 3) : textOf(copy.value);
}

const textOf = value => cut(JSON.stringify(value), valueLengthMax);

/** The browser resumes a feed that breaks. After a refusal it gives up, and the next poll starts a new one. */
function watch(key) {
  if (document.hidden || (key.feed && key.feed.readyState !== EventSource.CLOSED)) return;
  key.feed = new EventSource(urlOf(`${keyPath(key.place)}/watch?snapshot=true`));
  for (const kind of ['change', 'deleted', 'expired']) {
    key.feed.addEventListener(kind, event => {
      const text = kind === 'change' ? textOf(parseExactly(event.data).value) : kind === 'deleted' ? 'no value' : kind;
      if (text === key.changes[0]?.text) return;
      key.changes = [{ at: now(), text }, ...key.changes].slice(0, changesMax);
      render('changes', key.changes.map(({ at, text }) => h('li', {}, h('span', { class: 'muted' }, `${time(at)} `), h('code', {}, text))));
    });
  }
}

function integer(text) {
  if (!/^\s*-?\d+\s*$/.test(text)) throw new Error('The value must be a whole number.');
  return BigInt(text);
}

function offerOperations(datatype) {
  operation.replaceChildren(...operations[datatype].map(({ label }) => h('option', {}, label)));
  operation.onchange();
  form.hidden = false;
}

const chosen = key => operations[key.datatype][operation.selectedIndex];
const bodyOf = ({ body, input }, text) => body.replace('$', () => inputs[input](text));

operation.onchange = () => {
  value.disabled = !chosen(current).input;
  value.value = chosen(current).example;
};

form.onsubmit = event => {
  event.preventDefault();
  const key = current;
  attempt('edit-result', async () => {
    const response = await send('POST', keyPath(key.place, 'datatypes'), { body: bodyOf(chosen(key), value.value) });
    const copies = response.headers.get('GossipCluster-Copies');
    key.readAt = 0;
    show();
    return `Written to ${copies} ${copies === '1' ? 'node' : 'nodes'}.`;
  });
};

document.addEventListener('visibilitychange', () => document.hidden && current?.feed?.close());

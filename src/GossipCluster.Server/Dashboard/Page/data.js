// The browser of keys: a search in one bucket, with the beginning of each value.
import { getStart, inParallel, keyPath, parseExactly } from './api.js';
import * as buckets from './buckets.js';
import * as devices from './devices.js';
import { byId, errorText, h, render } from './dom.js';
import { count, duration, linkTo, now, percent } from './format.js';
import * as query from './query.js';
import { Search } from './search.js';
import { preview } from './value.js';

const keysPerStep = 50;
const pagesPerStep = 10;
const previewBytesMax = 16_384;
const typingMs = 250;
const [box, more] = [byId('search').elements.match, byId('more-keys')];

// The open bucket: { type, bucket, match, search, values, controller, isSearching, error }
let list;
let openKey;
let isOpen = false;
let isSplit = false;
let typing;

/** @param place { type, bucket, key, match }, all optional; null if another page is shown. */
export function open(place) {
  const wasOpen = isOpen;
  [isOpen, openKey] = [Boolean(place), place?.key];
  clearTimeout(typing);
  if (!place) return list?.controller.abort();
  const next = place.type && place.bucket ? place : list;
  const isSame = wasOpen && list && next.type === list.type && next.bucket === list.bucket && (next.match ?? '') === list.match;
  if (next && !isSame) {
    box.value = next.match ?? '';
    start(next);
  }
  if (!wasOpen) buckets.load(openFirstBucket);

  // The list is visible again only after the key is closed.
  const closed = !openKey && byId('keys').querySelector('[aria-current]');
  if (closed && isSame) queueMicrotask(() => closed.focus());
  draw();
}

function openFirstBucket() {
  if (list || !isOpen) return;
  if (buckets.first()) start(buckets.first());
  else draw();
}

/** Lets the times to live run down. */
export function show({ statements }) {
  isSplit = statements.some(({ id }) => id === 'cut');
  draw();
}

/** The open key is read more often than the list, and its row follows it. */
export function update({ key }, read, endsAt) {
  if (!list?.values.has(key) || read.value == null) return;
  list.values.set(key, { kind: read.redis_type ?? read.type, text: preview(read), endsAt: Number.isFinite(endsAt) ? endsAt : null });
  draw();
}

function start({ type, bucket, match = '' }) {
  list?.controller.abort();
  list = { type, bucket, match, search: new Search({ type, bucket, match }), values: new Map(), controller: new AbortController() };
  buckets.choose({ type, bucket });
  query.open({ type, bucket });
  devices.open({ type, bucket });
  proceed(list);
}

async function proceed(current) {
  if (current.isSearching) return;
  [current.isSearching, current.error] = [true, null];
  draw();
  await current.search.continue({ wanted: keysPerStep, pagesMax: pagesPerStep, signal: current.controller.signal, onPage })
    .catch(error => current.error = error);
  current.isSearching = false;
  draw();

  function onPage() {
    draw();
    current.reading = Promise.resolve(current.reading).then(() => readValues(current));
  }
}

async function readValues(current) {
  const { type, bucket, search, values, controller: { signal } } = current;
  await inParallel(search.names.filter(key => !values.has(key)), async key => {
    values.set(key, await readValue({ type, bucket, key }, signal).catch(error => ({ error })));
    if (values.size % 10 === 0) draw();
  });
  draw();
}

async function readValue(place, signal) {
  const { text, isWhole, headers } = await getStart(`${keyPath(place)}?view=full&r=1&include_context=false`, previewBytesMax, signal);
  const seconds = headers.get('GossipCluster-TTL');
  const [, kind] = text.match(/^{"type":"redis","redis_type":"(\w+)"/) ?? text.match(/^{"type":"(\w+)"/);
  return { kind, text: isWhole ? preview(parseExactly(text)) : null, endsAt: seconds && now() + Number(seconds) };
}

const linkOf = key => linkTo({ type: list.type, bucket: list.bucket, match: list.match, key });

function draw() {
  byId('search').hidden = !list;
  more.hidden = !list || list.search.isDone || (list.isSearching && document.activeElement !== more);
  render('keys-title', list ? `${list.type} / ${list.bucket}` : 'Keys');
  render('keys-result', list ? summary(list) : buckets.whyNone());
  if (!list) return;
  byId('back').href = linkOf();
  render(more, list.error ? 'Try again' : 'Search further');
  const expires = list.type === 'redis' || [...list.values.values()].some(value => value.endsAt);
  render('keys', list.search.names.length > 0 && h('table', { 'aria-label': 'Keys' },
    h('thead', {}, h('tr', {}, ['Key', 'Type', 'Value', expires && 'Time to live'].map(name => name && h('th', { scope: 'col' }, name)))),
    h('tbody', {}, list.search.names.map(key => row(key, list.values.get(key), expires)))));
}

/** Says what the list does not show. */
function summary({ match, search: { names, isDone, isIncomplete, progress }, isSearching, error }) {
  const found = `${count(names.length)} ${match && 'matching '}${names.length === 1 ? 'key' : 'keys'}`;
  const share = progress < .01 ? 'less than 1%' : percent(Math.floor(100 * progress) / 100);
  return [
    error ? errorText(error)
      : isSearching ? `Searching… ${found} so far.`
      : isDone ? `${found}.` : `${found} in ${share} of the bucket. There may be more.`,
    isIncomplete && h('b', { class: 'error' }, ' Keys may be missing: some have no reachable copy.'),
    isSplit && ' The network is split, so changes on the other side are not shown.',
    match && !match.includes('*') && !names.includes(match) && !isDone
      && [' ', h('a', { href: linkOf(match) }, 'Open the key of this name')],
  ];
}

function row(key, { kind, text, endsAt, error } = {}, expires) {
  const note = error ? error.status === 404 ? 'no longer exists' : error.message.trim() : kind ? 'large value' : '…';
  const left = endsAt - now();
  return h('tr', { 'class': key === openKey && 'chosen', 'data-key': key },
    h('th', { scope: 'row' }, h('a', { 'href': linkOf(key), 'title': key, 'aria-current': key === openKey && 'true' }, key)),
    h('td', {}, kind && h('span', { class: 'tag' }, kind)),
    h('td', {}, text == null ? h('span', { class: 'muted' }, note) : h('code', {}, text)),
    expires && h('td', { class: !endsAt && 'muted' }, kind && (!endsAt ? 'no expiry' : left > 0 ? duration(Math.ceil(left)) : 'expired')));
}

function searchNow() {
  clearTimeout(typing);
  start({ ...list, match: box.value });
  history.replaceState(null, '', new URL(linkOf(openKey), location.href));
}

box.oninput = () => {
  clearTimeout(typing);
  typing = setTimeout(searchNow, typingMs);
};

byId('search').onsubmit = event => {
  event.preventDefault();
  searchNow();
};

more.onclick = () => proceed(list);

byId('find').onsubmit = event => {
  event.preventDefault();
  location.hash = linkTo(Object.fromEntries(new FormData(event.target)));
};

// The buckets that have keys and that the token may read.
import { get, inParallel } from './api.js';
import { byId, errorText, h, render } from './dom.js';
import { byName, linkTo } from './format.js';
import { Search } from './search.js';

const bucketsPerStep = 20;
const pagesPerStep = 4;
const more = byId('more-buckets');

// For each bucket type: its search.
let searches = new Map();
let waiting = new Set();
let chosen = {};
let isLoading = false;
let failure;
let onChange;

/** The first bucket of the list, as soon as no other can come before it. */
export function first() {
  const [type, search] = [...searches].find(([type, search]) => search.names.length > 0 || waiting.has(type)) ?? [];
  return search?.names.length > 0 ? { type, bucket: search.names.toSorted(byName)[0] } : null;
}

export function choose(place) {
  chosen = place;
  draw();
}

/** Starts again. Calls the listener whenever the list has changed. */
export function load(listener) {
  onChange = listener;
  run(async () => {
    const types = (await get('types')).types.map(({ name }) => name).sort((a, b) => (b === 'redis') - (a === 'redis') || byName(a, b));
    render(byId('find').elements.type, types.map(name => h('option', { value: name }, name)));
    searches = new Map(types.map(type => [type, new Search({ type })]));
  });
}

/** Why there is no bucket to show. */
export function whyNone() {
  if (isLoading) return 'Looking for keys…';
  if (failure) return errorText(failure);
  if (searches.size === 0) return 'This token may not read any keys. It needs the permission read.';
  return isComplete() ? 'There are no keys yet that you may read.' : 'No keys were found so far.';
}

async function run(prepare) {
  if (isLoading) return;
  [isLoading, failure] = [true, null];
  changed();
  await prepare?.().catch(error => failure = error);
  waiting = new Set(searches.keys());
  await inParallel([...waiting], step);
  isLoading = false;
  changed();
}

async function step(type) {
  try {
    await searches.get(type).continue({ wanted: bucketsPerStep, pagesMax: pagesPerStep, onPage: changed });
  } catch (error) {
    if (error.status === 403) searches.delete(type);
    else failure = error;
  }
  waiting.delete(type);
  changed();
}

function changed() {
  draw();
  onChange();
}

const isChosen = ({ type, bucket }) => type === chosen.type && bucket === chosen.bucket;
const isComplete = () => [...searches.values()].every(search => search.isDone && !search.isIncomplete);
const namesOf = (type, { names }) => [...new Set(type === chosen.type ? [...names, chosen.bucket] : names)].sort(byName);

function draw() {
  const places = [...searches].flatMap(([type, search]) => namesOf(type, search).map(bucket => ({ type, bucket })));
  const hasMore = [...searches.values()].some(search => !search.isDone);
  more.hidden = isLoading ? document.activeElement !== more : !hasMore && isComplete() && places.length > 0;
  more.onclick = () => hasMore ? run() : load(onChange);
  render(more, hasMore ? 'Find more' : 'Look again');
  if (chosen.bucket && !places.some(isChosen)) places.push(chosen);
  render('buckets', [...Map.groupBy(places, ({ type }) => type)].map(([type, group]) => h('div', { 'data-key': type },
    h('h3', {}, type),
    h('ul', {}, group.map(({ bucket }) => h('li', { 'data-key': bucket },
      h('a', { 'href': linkTo({ type, bucket }), 'title': bucket, 'aria-current': isChosen({ type, bucket }) && 'true' },
        type === 'redis' && /^\d+$/.test(bucket) ? `database ${bucket}` : bucket)))))));
  render('buckets-result', failure ? errorText(failure) : isLoading ? 'Searching…' : !isComplete() && 'This list may be incomplete.');
}

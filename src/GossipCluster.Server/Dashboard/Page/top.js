// The lists of `gossip top`: slow requests, hot keys, big keys and memory by bucket.
import { get } from './api.js';
import { errorText, h, render } from './dom.js';
import { bytes, count, duration, linkTo, now, percent, short } from './format.js';

const intervalSeconds = 3;
const disksShown = 6;
const uses = ['queue', 'run', 'disk', 'peers', 'vote'];

let askedAt = 0;
let isAsking = false;

export async function show() {
  if (isAsking || now() - askedAt < intervalSeconds) return;
  isAsking = true;
  try {
    draw(await get('cluster/top'));
  } catch (error) {
    render('top-notes', errorText(error), ' The lists may be out of date.');
  }
  askedAt = now();
  isAsking = false;
}

function draw(top) {
  render('top-notes', notes(top));
  render('slow-limit', top.slow_ms == null ? 'The nodes keep no slow requests.' : `The latest that took ${ms(top.slow_ms)} or more.`);
  const disks = top.disks.slice(0, disksShown).map(disk => `${disk.node} ${ms(disk.write_ms)}`);
  render('disk-times', disks.length > 0 && `A write to disk takes (slowest node first): ${disks.join(', ')}`);
  table('slow-requests', ['Key', 'Command', 'Took', 'Time went to', 'Node', 'Client', 'Ago'], top.slow_requests, slowCells);
  table('hot-keys', ['Key', 'Rate', 'Share', 'Writes'], top.hot_keys, key => hotCells(key, top.requests));
  table('big-keys', ['Key', 'Memory'], top.big_keys, key => [size(key, top.big_keys[0])]);
  const hasCold = top.buckets.some(bucket => bucket.cold_bytes);
  table('big-buckets', ['Bucket', 'Keys', 'Memory', ...hasCold ? ['On disk'] : []], top.buckets,
    bucket => [count(bucket.keys), size(bucket, top.buckets[0]), ...hasCold ? [bytes(bucket.cold_bytes ?? 0)] : []]);
}

const notes = ({ silent, measuring, filtered, buckets_estimated, sizes_age_seconds }) => [
  silent.length > 0 && h('b', { class: 'error' }, `The figures of ${silent.join(', ')} are missing. `),
  measuring.length > 0 && `The sizes of ${measuring.join(', ')} are not ready yet. `,
  filtered && 'Your token sees only the names in buckets that it may read. ',
  buckets_estimated && 'There are too many buckets to count all of them, so their figures can be too low. ',
  sizes_age_seconds >= 10 && `The sizes were measured ${duration(sizes_age_seconds)} ago.`,
];

/** The first column has the name, and cellsOf returns the others. */
function table(id, columns, rows, cellsOf) {
  const rowOf = row => h('tr', {},
    h('th', { scope: 'row' }, name(row)),
    cellsOf(row).map((cell, index) => h('td', { 'data-label': columns[index + 1] }, cell)));
  render(id, rows.length === 0 ? h('p', {}, 'None.') : h('table', { 'aria-labelledby': `${id}-title` },
    h('thead', {}, h('tr', {}, columns.map(column => h('th', { scope: 'col' }, column)))),
    h('tbody', {}, rows.map(rowOf))));
}

const name = ({ type, bucket, key }) => !type ? h('span', { class: 'muted' }, 'hidden') : [
  h('a', { href: linkTo({ type, bucket, key }), title: key ?? bucket }, key ?? `${type} / ${bucket}`),
  key && h('small', {}, `${type} / ${bucket}`),
];

const slowCells = request => [
  [
    request.command,
    request.commands > 1 && ` and ${count(request.commands - 1)} more`,
    request.script_sha1 && h('small', { title: `${request.script_sha1}: ${request.script_start}` }, request.script_start),
  ],
  ms(request.ms.total),
  split(request.ms),
  [request.ran_on ?? request.node, request.ran_on && h('small', {}, `via ${request.node}`)],
  [clientOf(request), h('small', {}, request.client_name)],
  duration(request.seconds_ago),
];

const clientOf = ({ type, client, forwarded_by }) =>
  forwarded_by ? `a client of ${forwarded_by}` : type ? client ?? 'the application' : 'hidden';

function split(times) {
  const parts = uses.filter(use => 20 * times[use] >= times.total).sort((a, b) => times[b] - times[a]);
  return [
    parts.map(use => `${use} ${ms(times[use])}`).join(', '),
    h('span', { class: 'meter split' }, parts.map(use => h('span', { class: use, style: `flex: ${100 * times[use] / times.total}` }))),
  ];
}

function hotCells({ reads, writes, per_second }, requests) {
  const share = (reads + writes) / requests;
  return [`${short(per_second)}/s`, [percent(share), meter(share)], percent(writes / (reads + writes))];
}

const size = (row, largest) => [bytes(row.bytes), meter(row.bytes / largest.bytes)];
const meter = share => h('span', { class: 'meter' }, h('span', { style: `width: ${100 * share}%` }));
const ms = number => `${number < 10 ? number.toFixed(1) : count(Math.round(number))} ms`;

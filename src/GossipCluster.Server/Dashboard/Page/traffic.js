// Charts of the last hour, from the samples that each node keeps.
import { chart } from './chart.js';
import { byId, h, render } from './dom.js';
import { bytes, now, short } from './format.js';

const secondsMax = 3600;
const sampleSeconds = 10;
const milliseconds = number => number < 1000 ? `${short(number)} ms` : `${short(number / 1000)} s`;
const charts = [
  ['Reads per second', 'reads_per_second', short],
  ['Writes per second', 'writes_per_second', short],
  ['Failed requests per second', 'errors_per_second', short, .1],
  ['Latency, median', 'p50_ms', milliseconds, .01],
  ['Latency, 99th percentile', 'p99_ms', milliseconds, .01],
  ['Changes not on all copies', 'divergence', short],
  ['Keys kept for others (hints)', 'hint_keys', short],
  ['Repair data per second', 'repair_bytes_per_second', bytes],
  ['Memory of the process', 'memory_bytes', bytes],
  ['Free disk space', 'disk_free_bytes', bytes],
];
const coldCharts = [
  ['Values on disk', 'cold_bytes', bytes],
  ['Requests that wait for a value on disk', 'from_disk_percent', number => `${short(number)} %`],
];
const form = byId('range');

// For each node: its samples, and how far its clock is behind the browser's.
let histories = new Map();
let recordedAt = 0;

export const missingSeconds = () => Math.min(secondsMax, Math.ceil(Math.abs(now() - recordedAt)) + 2);

export function record({ nodes }) {
  // A node that answers again has samples that this page has missed.
  const before = recordedAt;
  recordedAt = Math.min(now(), ...nodes.filter(node => node.report).map(({ name }) => histories.get(name)?.silentSince ?? Infinity));
  histories = new Map(nodes.map(({ name, report }) => {
    const known = histories.get(name) ?? { samples: [] };
    if (!report) return [name, { silentSince: before, ...known }];
    const older = known.samples.filter(({ at }) => at > report.now - secondsMax && at < (report.traffic[0]?.at ?? Infinity));
    return [name, { samples: [...older, ...report.traffic], offset: now() - report.now }];
  }));
}

export function show() {
  const { node, seconds } = form.elements;
  const selected = node.value;
  render(node, h('option', { value: '' }, 'All'), [...histories.keys()].map(name => h('option', {}, name)));
  node.value = histories.has(selected) ? selected : '';
  const chosen = [...histories].filter(([name]) => !node.value || name === node.value);
  const hasCold = chosen.some(([, { samples }]) => samples.some(sample => sample.cold_bytes));
  render('charts', [...charts, ...hasCold ? coldCharts : []].map(([name, field, format, stepMin]) => {
    const lines = chosen.map(([node, { samples, offset }]) => ({ node, points: samples.map(sample => [sample.at + offset, sample[field]]) }));
    const drawn = chart({ name, lines, seconds: Number(seconds.value), gap: 2.5 * sampleSeconds, format, stepMin });
    return h('section', {}, h('h2', {}, name), drawn);
  }));
}

form.onchange = show;

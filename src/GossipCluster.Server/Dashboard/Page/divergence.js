// The matrix of who lacks what, and the curve of how far each node is behind.
import { chart } from './chart.js';
import { h, render } from './dom.js';
import { count, now, short, sum, swatch } from './format.js';
import { listedNodesMax } from './zones.js';

const tableNodesMax = () => innerWidth < 600 ? 4 : 7;
const curveSecondsMax = 600;

let samples = [];
let gap;

export function record({ nodes }, intervalSeconds) {
  samples = [...samples.filter(({ at }) => now() - at < curveSecondsMax), { at: now(), behind: new Map(nodes.map(node => [node.name, node.behind])) }];
  gap = 5 * intervalSeconds;
}

export function show(overview) {
  const nodes = overview.nodes.filter(node => !node.has_left || node.report?.handing_off);
  const isCalm = nodes.length > listedNodesMax && nodes.every(node => !node.behind);
  render('matrix', isCalm ? h('p', {}, 'No node is known to lack changes.') : matrix(nodes));

  const lines = nodes.map(({ name }) => ({ node: name, points: samples.map(({ at, behind }) => [at, behind.get(name)]) }));
  const seconds = 60 * Math.max(1, Math.ceil((now() - samples[0].at) / 60));
  render('curve', chart({ name: 'Changes behind', lines, seconds, gap, format }));
}

function matrix(nodes) {
  const trouble = node => node.behind + (node.running ? 0 : 1);
  const rows = worst(nodes.length > listedNodesMax ? nodes.filter(trouble) : nodes, trouble);
  const columns = worst(nodes, node => sum(rows.map(row => lacks(row, node) + (isCut(row, node) ? 1 : 0))));
  const note = `The map shows all ${nodes.length} nodes. The table shows those that differ most.`;
  return [
    nodes.length > tableNodesMax() && [heatMap(nodes), h('p', { class: 'muted' }, note)],
    h('table', { 'aria-label': 'Changes that each node lacks' },
      h('tr', {}, h('td', {}), columns.map(column => h('th', { scope: 'col' }, `from ${column.name}`))),
      rows.map(row => h('tr', {},
        h('th', { scope: 'row' }, swatch(row.name), `${row.name} lacks`), columns.map(column => cell(row, column))))),
  ];
}

// Longer numbers do not fit beside the axis.
const format = changes => changes < 1_000_000 ? count(changes) : short(changes);

const lacks = (row, column) => sum(column.report?.lags.filter(lag => lag.node === row.name).map(lag => lag.changes) ?? []);
const isCut = (row, column) => row !== column && column.report?.reaches.includes(row.name) === false;

function worst(nodes, score) {
  const chosen = nodes.map(node => [score(node), node]).sort(([a], [b]) => b - a).slice(0, tableNodesMax()).map(([, node]) => node);
  return nodes.filter(node => chosen.includes(node));
}

function cell(row, column) {
  if (row === column) return h('td', {});
  if (!column.report || column.report.not_ready != null || column.report.stalled) return h('td', { class: 'equal' }, '?', h('small', {}, 'no report'));
  const changes = lacks(row, column);
  return h('td', { class: changes ? 'lacks' : 'equal' }, changes < 10_000 ? count(changes) : short(changes), isCut(row, column) && h('small', {}, 'no link'));
}

function heatMap(nodes) {
  const cells = nodes.flatMap((row, y) => nodes.map((column, x) => ({ row, column, x, y, changes: lacks(row, column) }))).filter(({ changes }) => changes);
  const most = Math.max(...cells.map(({ changes }) => changes));
  return h('svg', { 'class': 'heat', 'viewBox': `0 0 ${nodes.length} ${nodes.length}`, 'role': 'img', 'aria-label': `${cells.length} pairs of nodes differ` },
    cells.map(({ row, column, x, y, changes }) =>
      h('rect', { x, y, width: .9, height: .9, opacity: .4 + .6 * changes / most }, h('title', {}, `${row.name} lacks ${count(changes)} from ${column.name}`))));
}

// The table of nodes.
import { byId, h, render } from './dom.js';
import { bytes, count, duration, swatch } from './format.js';
import { badge, conditionsOf } from './health.js';
import { listedNodesMax } from './zones.js';

const rowsMax = 8;
const columns = ['Node', 'State', 'Zone', 'Version', 'Uptime', 'Keys', 'Memory', 'Disk'];
const urgency = { 'failing': 0, 'at-risk': 1, 'unknown': 2, 'healthy': 3 };
const more = byId('all-nodes');

let showsAll = false;

export function show(overview) {
  const { nodes } = overview;
  const conditions = conditionsOf(nodes);
  const rank = ({ name }) => urgency[conditions.get(name).health];
  const isLarge = nodes.length > listedNodesMax;
  const notable = isLarge && !showsAll ? nodes.filter(node => rank(node) < urgency.healthy) : nodes;
  const shown = nodes.length <= rowsMax ? nodes : notable.toSorted((a, b) => rank(a) - rank(b)).slice(0, showsAll ? Infinity : rowsMax);
  byId('node-table').hidden = shown.length === 0;
  byId('no-trouble').hidden = shown.length > 0;
  render('node-table',
    h('thead', {}, h('tr', {}, columns.map(name => h('th', { scope: 'col' }, name)))),
    h('tbody', {}, shown.map(node => row(node, conditions.get(node.name)))));
  more.hidden = nodes.length <= rowsMax;
  render(more, !showsAll ? `Show all ${nodes.length} nodes` : isLarge ? 'Show only nodes with problems' : `Show only ${rowsMax} nodes`);
  more.onclick = () => {
    showsAll = !showsAll;
    show(overview);
  };
}

function row({ name, region, zone, version, report }, condition) {
  const { uptime_seconds: uptime, keys, memory, disk } = report ?? {};
  const figures = [
    zone, version, uptime != null && duration(uptime), keys != null && count(keys),
    memory && meter(memory, memory.used_bytes, 'of'), disk && meter(disk, disk.limit_bytes - disk.used_bytes, 'free of'),
  ];
  return h('tr', {},
    h('th', { scope: 'row' }, swatch(name), name, region && h('span', { class: 'muted' }, ` in ${region}`)),
    h('td', {}, badge(condition)),
    figures.map((figure, index) => h('td', { 'data-label': columns[index + 2] }, figure || h('span', { class: 'muted' }, '–'))));
}

function meter({ used_bytes: used, limit_bytes: limit, is_short: isShort }, figure, words) {
  return [
    bytes(figure), h('span', { class: 'muted' }, ` ${words} ${bytes(limit)}`),
    h('span', { class: isShort ? 'meter at-risk' : 'meter' }, h('span', { style: `width: ${Math.min(100, 100 * used / limit)}%` })),
  ];
}

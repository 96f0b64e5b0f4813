// The three states of the cluster and of a node, and their badges.
import { h } from './dom.js';

const signs = { 'healthy': 'M4.5 8.5l2.4 2.4 4.6-5.4', 'at-risk': 'M8 4v5M8 12v.01', 'failing': 'M5 5l6 6M11 5l-6 6', 'unknown': 'M5 8h6' };

/** The sign repeats what the colour says, for people who cannot tell colours apart. */
export const badge = ({ health, label }) => h('span', { class: `badge ${health}` },
  h('svg', { 'viewBox': '0 0 16 16', 'aria-hidden': 'true' }, h('circle', { cx: 8, cy: 8, r: 8 }), h('path', { d: signs[health] })), label);

/** A node of an older version sends only the state. */
export function healthOf({ state, statements, health }) {
  const isServed = state === 'served' || state === 'upgrading';
  health ??= !isServed ? 'failing' : statements.every(({ id }) => ['served', 'upgrade', 'silent'].includes(id)) ? 'healthy' : 'at-risk';
  const refuses = statements.some(({ id }) => id === 'no-decisions' || id === 'region-needed');
  const risk = isServed ? 'Served, but at risk' : refuses ? 'Partly served' : 'At risk';
  return { health, label: { 'healthy': 'Healthy', 'at-risk': risk, 'failing': 'Failing' }[health] };
}

/** For the name of each node: its most serious condition, and whether its copies miss new writes. */
export function conditionsOf(nodes) {
  const ready = nodes.filter(node => node.running && !node.has_left && node.report?.not_ready == null);
  const missed = ({ name, report }) => ready.filter(other => other.name !== name && report?.reaches.includes(other.name) === false).length;

  // Both ends of a broken link miss a node. Those that miss the most are the smaller side.
  const most = Math.max(1, ...ready.map(missed));
  const cutOff = new Set(ready.filter(node => missed(node) === most));

  // All others lack the changes of a node that is cut off, which is not their fault.
  const behind = new Set(nodes.filter(node => !cutOff.has(node)).flatMap(({ report }) => report?.lags.map(lag => lag.node) ?? []));
  return new Map(nodes.map(node => [node.name, conditionOf(node, cutOff.has(node), behind.has(node.name))]));
}

function conditionOf({ running, has_left: hasLeft, report }, isCutOff, isBehind) {
  const [, health, label, isAway = false] = [
    [hasLeft, 'unknown', report?.handing_off ? 'Leaving' : 'Left the ring'],
    [!running, 'failing', 'No answer', true],
    [!report, 'unknown', 'No report'],
    [report?.not_ready != null, 'at-risk', 'Not ready', true],
    [isCutOff, 'at-risk', 'Cut off', true],
    [report?.disk_refuses_writes, 'failing', 'Disk fails', true],
    [report?.memory_is_full, 'failing', 'Memory full'],
    [report?.slow_write_ms != null, 'at-risk', 'Slow disk'],
    [report?.stalled, 'at-risk', 'Delayed'],
    [report?.receiving.length > 0, 'at-risk', 'Receiving data'],
    [isBehind, 'at-risk', 'Behind'],
    [report?.memory?.is_short, 'at-risk', 'Low on memory'],
    [report?.disk?.is_short, 'at-risk', 'Low on disk'],
    [true, 'healthy', 'Up'],
  ].find(([applies]) => applies);
  return { health, label, isAway };
}

// The summary of a large cluster by region and zone.
import { byId, h, render } from './dom.js';
import { byName, count, sum } from './format.js';
import { badge, conditionsOf } from './health.js';

/** With more nodes than this, the page sums up the zones, and lists only the nodes that have a problem. */
export const listedNodesMax = 20;

const columns = ['Zone', 'State', 'Nodes', 'Keys'];

export function show({ nodes }) {
  byId('zones').hidden = nodes.length <= listedNodesMax;
  if (nodes.length <= listedNodesMax) return;
  const conditions = conditionsOf(nodes);
  const zones = Map.groupBy(nodes.filter(node => !node.has_left), nameOf);
  render('zone-table',
    h('thead', {}, h('tr', {}, columns.map(name => h('th', { scope: 'col' }, name)))),
    h('tbody', {}, [...zones].sort(([a], [b]) => byName(a, b)).map(([name, members]) => h('tr', {},
      h('th', { scope: 'row' }, name),
      h('td', {}, statesOf(members.map(member => conditions.get(member.name)))),
      h('td', {}, count(members.length)),
      h('td', {}, count(sum(members.map(member => member.report?.keys ?? 0))))))));
}

const nameOf = ({ region, zone }) => [region, zone].filter(Boolean).join(' / ') || 'No zone';

function statesOf(conditions) {
  const troubles = Map.groupBy(conditions.filter(({ health }) => health !== 'healthy'), ({ label }) => label);
  if (troubles.size === 0) return badge({ health: 'healthy', label: 'All up' });
  return [...troubles].map(([label, alike]) => [badge({ health: alike[0].health, label: `${label}: ${count(alike.length)}` }), ' ']);
}

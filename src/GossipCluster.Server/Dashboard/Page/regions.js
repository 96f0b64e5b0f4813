// The table of how far each region is behind each other region.
import { byId, h, render } from './dom.js';
import { bytes, count, duration, sum } from './format.js';

const columns = ['From', 'To', 'Link', 'Changes behind', 'Oldest', 'Sends'];

export function show({ nodes }) {
  const names = [...new Set(nodes.filter(node => !node.has_left).flatMap(node => node.region ?? []))].sort();
  const reports = nodes.flatMap(node => node.report?.regions ?? []);
  const pairs = names.flatMap(from => names.filter(to => to !== from).map(to => [from, to]));
  byId('regions').hidden = pairs.length === 0;
  render('region-table',
    h('thead', {}, h('tr', {}, columns.map(name => h('th', { scope: 'col' }, name)))),
    h('tbody', {}, pairs.map(([from, to]) => h('tr', {},
      h('th', { scope: 'row' }, from),
      [to, ...figures(reports.filter(report => report.from === from && report.region === to))].map(text => h('td', {}, text))))));
}

/** Only one node of a region reports each partition, so the reports add up. */
const figures = reports => reports.length === 0 ? ['no report', '?', '?', '?'] : [
  reports.some(report => report.reachable) ? 'up' : 'down',
  count(sum(reports.map(report => report.changes_behind))),
  duration(Math.max(...reports.map(report => report.seconds_behind))),
  `${bytes(sum(reports.map(report => report.bytes_per_second)))}/s`,
];

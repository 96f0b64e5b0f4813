// A line for each node over time. The legend has the latest values. A pointer, a finger or the arrow keys show earlier ones.
import { h, render } from './dom.js';
import { colourOf, now, swatch, time } from './format.js';

const legendMax = 6;
const tickSeconds = [15, 30, 60, 120, 300, 600, 900];

// The moment that the user inspects, and in which chart. It outlasts the updates of the page.
let cursor = {};

/**
 * @param lines [{ node, points: [[Unix seconds, value or undefined]] }]
 * @param seconds The time that the chart covers.
 * @param gap Points that are more seconds apart are not connected.
 * @param stepMin The least distance between two values on the axis.
 */
export function chart({ name, lines, seconds, gap, format, stepMin = 1 }) {
  const start = now() - seconds;
  lines = lines.map(({ node, points }) => ({ node, points: points.filter(([at]) => at >= start) }));
  const peak = Math.max(0, ...lines.map(line => Math.max(0, ...line.points.map(([, value]) => value ?? 0))));
  const values = valueTicks(peak, stepMin);
  const [x, y] = [at => Math.min(100, 100 * (at - start) / seconds), value => 100 - 100 * value / values.at(-1)];
  const plot = { name, lines, start, seconds, gap, format, x, y };

  const pathOf = points => points.map(([at, value], index) => {
    if (value == null) return '';
    const [atBefore, before] = points[index - 1] ?? [];
    return `${before != null && at - atBefore <= gap ? 'L' : 'M'}${x(at).toFixed(2)} ${y(value).toFixed(1)}h.001`;
  }).join('');

  return h('div', { class: 'chart' },
    h('div', { class: 'plot', role: 'slider', tabindex: 0, 'aria-label': `${name}. Highest value: ${format(peak)}`, ...inspection(plot) },
      values.map(value => h('span', { class: 'y tick', style: `top: ${y(value)}%` }, h('span', {}, format(value)))),
      timeTicks(start, seconds).map(({ at, label }) => h('span', { class: 'x tick', style: `left: ${x(at)}%` }, h('span', {}, label))),
      h('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none' },
        lines.map(line => h('path', { d: pathOf(line.points), stroke: colourOf(line.node) }))),
      lines.every(line => line.points.every(([, value]) => value == null)) && h('span', { class: 'nothing muted' }, 'No samples'),
      h('div', {}, marker(plot))),
    h('ul', { class: 'legend' }, list(plot, readingsAt(plot, now()))));
}

/** Round values from zero to the peak, in at most four steps. */
function valueTicks(peak, stepMin) {
  const least = Math.max(stepMin, peak / 4 || 1);
  const unit = 10 ** Math.floor(Math.log10(least));
  const step = unit * [1, 2, 5, 10].find(factor => unit * factor >= least);
  return Array.from({ length: Math.max(2, Math.ceil(peak / step)) + 1 }, (_, index) => index * step);
}

/** Round times, few enough for a phone. */
function timeTicks(start, seconds) {
  const step = tickSeconds.find(step => seconds / step <= (step < 60 ? 3 : 5)) ?? tickSeconds.at(-1);
  return Array.from({ length: Math.ceil(seconds / step) }, (_, index) => step * (Math.ceil(start / step) + index))
    .filter(at => at <= start + seconds)
    .map(at => ({ at, label: time(at).slice(0, step < 60 ? 8 : 5) }));
}

const nearest = (items, distance) => items.reduce((best, item) => distance(item) < distance(best) ? item : best, items[0]);

/** The sample of each node that is nearest to a moment. Nodes do not take their samples at the same time. */
function readingsAt({ lines, gap }, moment) {
  const readings = lines.map(({ node, points }) => {
    const [at, value] = nearest(points, ([at]) => Math.abs(at - moment)) ?? [];
    return { node, at, value: Math.abs(at - moment) <= gap ? value : null };
  });
  return readings.length > legendMax ? readings.sort((a, b) => (b.value ?? -1) - (a.value ?? -1)) : readings;
}

const list = ({ format }, readings) => [
  readings.slice(0, legendMax).map(({ node, value }) =>
    h('li', {}, swatch(node), `${node} `, h('b', {}, value == null ? '–' : format(value)))),
  readings.length > legendMax && h('li', { class: 'muted' }, `and ${readings.length - legendMax} more`),
];

function marker(plot) {
  const { name, start, x, y } = plot;
  if (cursor.name !== name || cursor.moment < start) return null;
  const [readings, left] = [readingsAt(plot, cursor.moment), x(cursor.moment)];
  return [
    h('span', { class: 'cursor', style: `left: ${left}%` }),
    readings.slice(0, legendMax).map(({ node, at, value }) =>
      value != null && h('span', { class: 'point', style: `left: ${x(at)}%; top: ${y(value)}%; background: ${colourOf(node)}` })),
    h('div', { class: 'tip', style: left > 50 ? `right: ${100 - left}%` : `left: ${left}%` },
      h('b', {}, time(cursor.moment)), h('ul', {}, list(plot, readings))),
  ];
}

/** The attributes with which a chart is a slider over its samples. */
function inspection(plot) {
  const { name, lines, start, seconds, format } = plot;
  const moments = nearest(lines, line => -line.points.length)?.points.map(([at]) => at) ?? [];
  const indexOf = moment => moments.indexOf(nearest(moments, at => Math.abs(at - moment)));
  const index = () => cursor.name === name ? indexOf(cursor.moment) : moments.length - 1;
  const position = () => ({
    'aria-valuemax': Math.max(0, moments.length - 1),
    'aria-valuenow': Math.max(0, index()),
    'aria-valuetext': index() < 0 ? 'No samples' : [
      time(moments[index()]),
      ...readingsAt(plot, moments[index()]).slice(0, legendMax)
        .map(({ node, value }) => `${node} ${value == null ? 'none' : format(value)}`),
    ].join(', '),
  });
  const move = ({ currentTarget: element }, to) => {
    if (to != null && moments.length > 0) cursor = { name, moment: moments[Math.max(0, Math.min(moments.length - 1, to))] };
    else if (cursor.name === name) cursor = {};
    for (const [attribute, value] of Object.entries(position())) element.setAttribute(attribute, value);
    render(element.lastChild, marker(plot));
  };
  const point = event => {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    move(event, indexOf(start + seconds * (event.clientX - left) / width));
  };
  return {
    ...position(),
    onpointerdown: point,
    onpointermove: point,

    // A finger leaves at once, so its values stay until the next touch elsewhere.
    onpointerleave: event => void (event.pointerType === 'touch' || move(event, null)),
    onfocus: event => move(event, index()),
    onblur: event => move(event, null),
    onkeydown: event => {
      const steps = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1, PageDown: -10, PageUp: 10, Home: -Infinity, End: Infinity };
      if (event.key === 'Escape') move(event, null);
      if (!(event.key in steps) || event.altKey) return;
      event.preventDefault();
      move(event, index() + steps[event.key]);
    },
  };
}

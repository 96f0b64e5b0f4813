// The ring, the preview of a change, and the progress of the data that moves.
import { get, segment, send } from './api.js';
import { attempt, byId, errorText, h, render } from './dom.js';
import { byName, bytes, colourOf, count, percent, sum, swatch } from './format.js';
import { badge, conditionsOf } from './health.js';
import { listedNodesMax } from './zones.js';

const radius = { marks: 100, states: 96, outer: 89, inner: 52 };
const form = byId('change');

let nodes = [];
let conditions;
let ring;
let plan;
let pointed;
let pinned;
let movingMax = 0;

export async function show(overview) {
  [nodes, conditions] = [overview.nodes, conditionsOf(overview.nodes)];
  try {
    if (`${ring?.ring_version} ${ring?.n_vals}` !== `${overview.ring_version} ${overview.n_vals}`) ring = arrange(await get('cluster/ring?primaries=true'));
    if (plan?.ring_version !== ring.ring_version) plan = null;
    draw();
  } catch (error) {
    render('partitions', errorText(error));
  }
}

/** The numbers of partitions have no meaning, so partitions on the same nodes are drawn side by side. */
function arrange(answer) {
  const order = [...answer.primaries.keys()].sort((a, b) => `${answer.primaries[a]}`.localeCompare(`${answer.primaries[b]}`));
  return { ...answer, positions: new Map(order.map((partition, position) => [partition, position])) };
}

function draw() {
  if (!ring) return;
  const { members, primaries } = plan ?? ring;
  const held = new Map(members.map(({ name }) => [name, []]).sort(([a], [b]) => byName(a, b)));
  primaries.forEach((names, partition) => names.forEach((name, copy) => held.get(name).push({ partition, copy })));
  const marked = plan
    ? [...primaries.keys()].filter(partition => `${primaries[partition].toSorted()}` !== `${ring.primaries[partition].toSorted()}`)
    : nodes.flatMap(node => node.report?.receiving ?? []);
  const states = plan ? [] : statesOfPartitions();

  render('partitions',
    drawRing(held, primaries[0].length, marked, states, members.find(({ name }) => name === (pointed ?? pinned))),
    h('ul', { class: 'legend' }, states.map(({ health, partitions, meaning }) =>
      h('li', {}, badge({ health, label: `${count(partitions.length)} ${meaning}` })))),
    marked.length > 0 && h('p', { class: 'muted' }, `The outer marks show the partitions that ${plan ? 'would move' : 'a node is waiting for'}.`));
  const isWell = ([name]) => held.size <= listedNodesMax || (conditions.get(name)?.health ?? 'healthy') === 'healthy';
  const shares = [...held].sort((a, b) => isWell(a) - isWell(b));
  render('shares', shares.map(([name, copies]) => share(name, copies.length / (primaries.length * primaries[0].length))));
  render('members', nodes.map(({ name }) => h('option', { value: name })));
  render('movement', movement());
  render('plan', plan && describe(plan));
}

const nodeOf = name => nodes.find(node => node.name === name);
const isAway = name => nodeOf(name)?.running === false;
const point = name => () => { pointed = name; draw(); };

/** The partitions by their state, the worst first. */
function statesOfPartitions() {
  const lagging = new Set(nodes.flatMap(({ report }) => report ? [...report.receiving, ...report.lags.map(lag => lag.partition)] : []));
  const isUnusable = name => isAway(name) || nodeOf(name)?.report?.not_ready != null;
  const groups = Object.groupBy(ring.primaries.keys(), partition => {
    const names = ring.primaries[partition];
    if (names.every(isUnusable)) return 'failing';
    return lagging.has(partition) || names.some(name => conditions.get(name)?.isAway) ? 'at-risk' : 'healthy';
  });
  return [['failing', 'without a copy'], ['at-risk', 'with a copy away or behind'], ['healthy', 'with all copies']]
    .filter(([health]) => groups[health])
    .map(([health, meaning]) => ({ health, meaning, partitions: groups[health] }));
}

function drawRing(held, copies, marked, states, chosen) {
  const width = (radius.outer - radius.inner) / copies;
  const lines = chosen
    ? [chosen.name, `${count(held.get(chosen.name).length)} of ${count(ring.partitions)} partitions`, `weight ${chosen.weight}`, chosen.zone]
    : [plan && 'Preview', `${count(ring.partitions)} partitions`, `${copies} ${copies === 1 ? 'copy' : 'copies'} of each`];
  const [worst] = states;
  const title = !chosen && worst
    && (worst.health === 'healthy' ? 'All healthy' : `${count(worst.partitions.length)} ${worst.health.replace('-', ' ')}`);
  const caption = [title, ...lines].filter(Boolean);
  const hatching = name => h('pattern',
    { id: `away-${name}`, width: 3, height: 3, patternUnits: 'userSpaceOnUse', patternTransform: 'rotate(45)' },
    h('rect', { width: 1, height: 3, fill: colourOf(name) }));
  const away = [...held.keys()].filter(name => conditions.get(name)?.isAway);
  return h('svg', { 'viewBox': '-100 -100 200 200', 'role': 'img', 'aria-label': caption.join(', ') },
    [...held].map(([name, places]) => h('path', {
      d: places.map(({ partition, copy }) => slice(partition, radius.outer - copy * width, width - 1)).join(''),
      fill: away.includes(name) ? `url(#away-${name})` : colourOf(name),
      class: chosen && chosen.name !== name && 'faint',
      onpointerenter: point(name),
      onpointerleave: point(null),
    })),
    states.map(({ health, partitions }) => h('path', { class: health, d: partitions.map(one => slice(one, radius.states, 5)).join('') })),
    h('path', { class: 'marked', d: marked.map(partition => slice(partition, radius.marks, 3)).join('') }),
    away.map(hatching),
    caption.map((line, index) =>
      h('text', { y: 8 + 11 * (index - caption.length / 2), class: title && index === 0 && worst.health }, line)));
}

/** The outline of one partition in one band. */
function slice(partition, outer, width) {
  const [inner, gap, isLarge] = [outer - width, ring.partitions <= 128 ? .001 : 0, ring.partitions === 1 ? 1 : 0];
  const position = ring.positions.get(partition);
  const [from, to] = [position / ring.partitions, (position + 1) / ring.partitions - gap];
  const at = (r, turn) => `${(r * Math.sin(2 * Math.PI * turn)).toFixed(2)} ${(-r * Math.cos(2 * Math.PI * turn)).toFixed(2)}`;
  return `M${at(outer, from)}A${outer} ${outer} 0 ${isLarge} 1 ${at(outer, to)}L${at(inner, to)}A${inner} ${inner} 0 ${isLarge} 0 ${at(inner, from)}Z`;
}

function share(name, part) {
  const { health = 'healthy', label } = conditions.get(name) ?? {};
  const showsVersion = new Set(nodes.map(node => node.version)).size > 1 && nodeOf(name)?.version;
  return h('li', {}, h('button', {
    'aria-pressed': String(pinned === name),
    'onclick': () => { pinned = pinned === name ? null : name; draw(); },
    'onfocus': point(name), 'onblur': point(null), 'onpointerenter': point(name), 'onpointerleave': point(null),
  }, swatch(name), `${name} `, h('b', {}, percent(part)),
    health !== 'healthy' && `, ${label.toLowerCase()}`, showsVersion && `, ${showsVersion}`));
}

function movement() {
  const [incoming, outgoing] = [sum(nodes.map(node => node.report?.receiving.length ?? 0)), sum(nodes.map(node => node.report?.handing_off ?? 0))];
  movingMax = incoming + outgoing && Math.max(movingMax, incoming + outgoing);
  if (!movingMax) return h('p', { class: 'muted' }, nodes.every(node => node.report) ? 'No data is waiting to move.' : 'No data is waiting to move on the nodes that answer.');
  return h('label', {}, `Copies still to receive: ${count(incoming)}. To hand off: ${count(outgoing)}.`, h('progress', { max: movingMax, value: movingMax - incoming - outgoing }));
}

function describe({ kind, node, weight, moved, places, moved_share: part, members, primaries, memory, risks = [] }) {
  const copies = primaries[0].length;
  const isFewer = copies < ring.primaries[0].length;
  const action = { leave: `Remove ${node}`, weight: `Set the weight of ${node} to ${weight}`, join: nodeOf(node) && `Add ${node} again` }[kind];
  return [
    h('p', {}, `${count(moved)} of ${count(places)} copies (${percent(part)}) would ${isFewer ? 'be dropped' : 'move'}. `, isFewer && h('b', {}, `Copies of each key afterwards: ${copies}.`)),
    ...describeMemory(memory),
    kind === 'leave' && conditions.get(node)?.isAway
      && h('p', { class: 'error' }, `Writes that only ${node} has are lost, unless it returns with its disk.`),
    ...risks.map(risk => h('p', { class: 'error' }, risk)),
    ring.primaries.some(names => names.slice(0, ring.n_vals[0]).every(isAway))
      && h('p', { class: 'error' }, 'Some data is only on nodes that do not answer. It cannot move until they are back.'),
    !action && h('p', {}, 'A new node joins by itself. Start it with ', h('code', {}, `--name ${node} --weight ${members.find(({ name }) => name === node).weight} --seeds HOST:PORT`),
      '. To add a node that has left: ', h('code', {}, `gossip cluster join ${node}`)),
    h('div', { class: 'row' }, action && h('button', { class: 'primary', onclick: apply }, action), h('button', { onclick: cancel }, 'Cancel')),
  ];
}

/** How full the fullest members are afterwards. */
function describeMemory(memory) {
  if (!memory) return [h('p', { class: 'muted' }, 'The nodes have not reported their memory yet.')];
  const fullest = memory.nodes.toSorted((a, b) => b.after_percent - a.after_percent).slice(0, listedNodesMax);
  const texts = fullest.map(node =>
    `${node.name} ${percent(node.after_percent / 100)} of ${node.assumed ? 'an assumed ' : ''}${bytes(node.limit_bytes)}`);
  return [h('p', {}, `Memory afterwards: ${texts.join(', ')}.`), memory.warning && h('p', { class: 'error' }, memory.warning)];
}

function cancel() {
  plan = null;
  draw();
}

function apply() {
  const { kind, node, weight } = plan;
  cancel();
  byId('ring-result').focus();
  attempt('ring-result', async () => {
    await send(kind === 'weight' ? 'PUT' : 'POST', `cluster/members/${segment(node)}/${kind}`, kind === 'weight' ? { body: JSON.stringify({ weight }) } : {});
    return 'The ring has changed. The data moves in the background.';
  });
}

form.oninput = () => {
  // A node that returns keeps its former weight.
  const { kind, node, weight } = form.elements;
  weight.disabled = kind.value === 'leave' || (kind.value === 'join' && Boolean(nodeOf(node.value)));
  cancel();
};

form.onsubmit = event => {
  event.preventDefault();
  const { kind, node, weight } = Object.fromEntries(new FormData(form));
  attempt('ring-result', async () => {
    const query = new URLSearchParams({ [kind]: weight ? `${node}:${weight}` : node, primaries: true });
    plan = { ...await get(`cluster/ring/plan?${query}`), kind, node, weight: Number(weight) };
    draw();
  });
};

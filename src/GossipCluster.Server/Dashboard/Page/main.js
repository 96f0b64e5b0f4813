// Polls the overview while the page is visible, and passes it to the parts of the page.
import { send } from './api.js';
import { backupLine } from './backup.js';
import { byId, h, render } from './dom.js';
import { byName, colourOf, now, time } from './format.js';
import { badge, healthOf } from './health.js';
import * as data from './data.js';
import * as divergence from './divergence.js';
import * as doctor from './doctor.js';
import * as faults from './faults.js';
import * as key from './key.js';
import * as nodes from './nodes.js';
import * as regions from './regions.js';
import * as ring from './ring.js';
import * as top from './top.js';
import * as traffic from './traffic.js';
import * as zones from './zones.js';

const pages = { overview: [zones, nodes, regions, divergence, doctor], ring: [ring], data: [data, key], traffic: [traffic], top: [top] };
const causes = { served: 'traffic', errors: 'traffic', stalled: 'top', behind: 'divergence', moving: 'ring', upgrade: 'nodes' };

let page;
let overview;
let answeredAt;
let timer;
let isPolling = false;

// The node asks all others, so a large cluster is polled less often.
const intervalSeconds = () => Math.max(2, (overview?.nodes.length ?? 0) / 4);

async function poll() {
  clearTimeout(timer);
  if (isPolling || document.hidden) return;
  isPolling = true;

  // Behind a load balancer, the second attempt may reach another node.
  await refresh().catch(refresh).catch(showSilence);
  isPolling = false;
  timer = setTimeout(poll, intervalSeconds() * 1000);
}

async function refresh() {
  faults.refresh();
  const history = page === 'traffic' ? traffic.missingSeconds() : null;

  // An hour of samples from a large cluster has several megabytes.
  const seconds = 6 + Math.floor(history / 120);
  const response = await send('GET', `cluster/overview${history ? `?history=${history}` : ''}`, { seconds });
  overview = await response.json();
  if (document.hidden) return;
  answeredAt = now();
  overview.nodes.sort((a, b) => byName(a.name, b.name));
  overview.nodes.forEach(node => colourOf(node.name));
  if (response.headers.has('GossipCluster-Dev')) faults.enable();
  else if (overview.dev_dashboard) faults.showLink(overview.dev_dashboard);
  divergence.record(overview, intervalSeconds());
  if (history) traffic.record(overview);
  render('source', `Asked ${overview.node} at ${time(answeredAt)}`);
  showState(overview);
  showPage();
}

function showState(overview) {
  const { risk } = overview;

  // That a node falls behind while it is out of reach goes without saying, and the page has the figures.
  const isAway = overview.statements.some(({ id }) => id === 'cut' || id === 'down');
  const statements = overview.statements.filter(({ id }) => !isAway || id !== 'behind');
  const commands = [...new Set(statements.flatMap(statement => statement.command ?? []))];
  const members = overview.nodes.filter(node => !node.has_left).length;
  const { health, label } = healthOf(overview);
  announce(health, [`${label}.`, ...statements.filter(statement => statement.id !== 'behind').map(statement => statement.text)]);
  render('state',
    badge({ health, label }),
    h('h1', {}, statements.map(({ id, text, command }) => [h('a', { href: `#${causes[id] ?? 'doctor'}`, title: command }, text), ' '])),
    commands.length === 0
      ? h('p', {}, members === 1 ? 'The only node is running.' : `All ${members} nodes are running, and none is behind.`)
      : h('p', {}, risk, ' ', h('span', { class: 'terminal' }, 'In a terminal: ', commands.map(command => h('code', {}, command)))),
    backupLine(overview));
}

function showSilence(error) {
  const sentence = 'The state of the cluster is unknown.';
  announce('unknown', [sentence]);
  render('state',
    badge({ health: 'unknown', label: 'Unknown' }),
    h('h1', {}, h('b', {}, sentence), ` ${error.message}`),
    h('p', {}, 'This page keeps trying. You can open it on any node.', answeredAt && ` The figures below are from ${time(answeredAt)}.`));
}

/** Screen readers do not get the number of missing changes, which differs in each poll. */
function announce(health, sentences) {
  byId('state').className = health;
  document.title = `${sentences[0].replace(/\.$/, '')} – GossipCluster`;
  render('announcement', sentences.join(' '));
}

function showPage() {
  if (overview) pages[page].forEach(part => part.show(overview));
}

/** The address names a page, a section of a page, or keys: #data?type=…&bucket=…&match=…&key=… */
function navigate() {
  const [id, query] = location.hash.slice(1).split('?');
  const target = byId(id || 'overview');
  page = target?.closest('.page')?.id ?? 'overview';
  for (const name of Object.keys(pages)) byId(name).hidden = name !== page;
  for (const link of document.querySelectorAll('header nav a')) link.ariaCurrent = link.hash === `#${page}` ? 'page' : null;
  const place = page === 'data' ? Object.fromEntries(new URLSearchParams(query)) : null;
  data.open(place);
  key.open(place ?? {});
  showPage();
  if (id !== page) target?.focus();
  else if (!query) scrollTo(0, 0);
}

// A hidden page does not poll, so it must not keep saying that all is well.
document.addEventListener('visibilitychange', () => {
  announce('unknown', ['Paused']);
  render('state', h('h1', {}, 'Asking the nodes…'));
  poll();
});
addEventListener('hashchange', () => {
  navigate();
  if (page === 'traffic') poll();
});
navigate();
poll();

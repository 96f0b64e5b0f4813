// The findings of `gossip doctor`. A check costs much more than an overview, so it runs when the state changes, and otherwise rarely.
import { send } from './api.js';
import { attempt, byId, errorText, h, render } from './dom.js';
import { now, time } from './format.js';

const intervalSeconds = { changed: 5, troubled: 60, calm: 300 };
const alikeMax = 3;

let checked = { at: 0 };
let isRunning = false;

export async function show({ statements }) {
  const situation = statements.map(({ id, text }) => id === 'errors' || id === 'behind' ? id : text).join();
  const reason = situation !== checked.situation ? 'changed' : checked.isClean ? 'calm' : 'troubled';
  if (isRunning || now() - checked.at < intervalSeconds[reason]) return;
  isRunning = true;
  if (reason === 'changed') render('findings', h('p', { class: 'muted' }, 'Checking…'));
  checked = { situation };
  try {
    const { problems, advice = [] } = await run({ '--quick': true });
    checked.isClean = problems.length === 0;
    render('findings', report(problems, 'Checked'), advice.map(one => article({ ...one, what: `Advice: ${one.what}` })));
  } catch (error) {
    render('findings', h('p', {}, errorText(error)));
  }
  [checked.at, isRunning] = [now(), false];
}

async function run(options) {
  const response = await send('POST', 'commands/health/doctor', { body: JSON.stringify({ arguments: options }), seconds: 180 });
  const result = JSON.parse((await response.text()).trim().split('\n')[0]);
  if (!result.findings) throw new Error(result.error);

  // Behind a load balancer, a node of an older version may answer.
  return { problems: result.findings, ...result };
}

const report = (problems, what) =>
  [h('p', { class: 'muted' }, `${what} at ${time(now())}.`, problems.length === 0 && ' No problems found.'), articles(problems)];

/** In a large cluster, many nodes can have the same problem. */
const articles = problems => [...Map.groupBy(problems, problem => problem.cause ?? problem.id).values()].map(alike => [
  alike.slice(0, alikeMax).map(article),
  alike.length > alikeMax && h('details', {},
    h('summary', {}, `${alike.length - alikeMax} more of this kind`), alike.slice(alikeMax).map(article)),
]);

const paragraphs = texts => [texts].flat().map(text => h('p', {}, text));

const article = ({ what, means, remedy }) => h('article', {}, h('h3', {}, what), paragraphs(means), h('ul', {}, remedy.map(step => {
  const [text, ...command] = step.split(/(?<=^|: )(?=gossip )/);
  return h('li', {}, text, h('code', {}, command));
})));

byId('check-data').onclick = async ({ target: button }) => {
  if (button.ariaDisabled) return;
  button.ariaDisabled = 'true';
  await attempt('data-findings', async () => {
    const { nodes, problems } = await run({});
    const checked = nodes.filter(node => node.items_checked != null).length;
    if (!checked) throw new Error('No node has checked its data. This needs the permission admin.');
    return report(problems, `${checked} of ${nodes.length} nodes checked their data`);
  });
  button.ariaDisabled = null;
};

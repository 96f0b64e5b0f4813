// The buttons that kill, pause and cut off nodes. Only `gossip dev` serves their requests.
import { get, send } from './api.js';
import { byId, errorText, h, render } from './dom.js';
import { swatch } from './format.js';

let isEnabled = false;
let actions = 0;

export function enable() {
  if (isEnabled) return;
  isEnabled = true;
  refresh();
}

export function refresh() {
  // An answer from before an action would swap the button under the focus. If this fails, the overview fails too and says so.
  const before = actions;
  if (isEnabled) get('dev').then(state => actions === before && show(state), () => {});
}

export function showLink(address) {
  byId('try').hidden = false;
  render('faults', 'This cluster runs in gossip dev. ', h('a', { href: address }, 'Try it: kill nodes and split the network.'));
}

function show({ nodes, regions, writing, can_pause: canPause }) {
  byId('try').hidden = false;
  render('faults',
    h('div', { class: 'row' }, h('h2', {}, 'Try it'),
      h('p', { class: 'muted' }, 'Start writes, cut a node off, and heal it. All nodes increment ',
        h('a', { href: '#data?type=counters&bucket=demo&key=visits' }, 'one counter'), '. After the heal, each has the whole sum.')),
    h('button', { class: !writing && 'primary', onclick: () => act('all', writing ? 'stop-writes' : 'start-writes') },
      writing ? 'Stop the writes' : 'Start writes'),
    h('div', { class: 'nodes' }, (regions ?? []).map(regionSwitch), nodes.map(({ name, running, paused, cut }) => h('div', {},
      h('p', {}, swatch(name), h('b', {}, name), !running ? ' stopped' : paused ? ' paused' : cut ? ' cut off' : ' running'),
      h('div', { class: 'row' },
        button(name, cut ? 'Heal' : 'Cut', cut),
        canPause && button(name, paused ? 'Resume' : 'Pause', paused, !running),
        button(name, running ? 'Kill' : 'Start', !running))))));
}

function regionSwitch({ name, cut }) {
  const label = cut ? 'Heal' : 'Cut';
  const onclick = () => act(`regions/${encodeURIComponent(name)}`, label.toLowerCase());
  return h('div', {},
    h('p', {}, h('b', {}, name), cut ? ' cut off' : ' connected'),
    h('div', { class: 'row' },
      h('button', { 'aria-label': `${label} region ${name}`, 'class': cut && 'primary', onclick }, `${label} region`)));
}

const button = (node, label, isRemedy, disabled) =>
  h('button', { 'aria-label': `${label} ${node}`, 'class': isRemedy && 'primary', disabled, 'onclick': () => act(node, label.toLowerCase()) }, label);

async function act(node, action) {
  try {
    show(await (await send('POST', `dev/${node}/${action}`)).json());
    actions++;
    render('fault-result');
  } catch (error) {
    render('fault-result', errorText(error));
  }
}

// The devices that have offline copies of the open bucket.
import { get, segment, send } from './api.js';
import { attempt, byId, errorText, h, render } from './dom.js';
import { count, duration, now } from './format.js';

const devicesPerPage = 100;
const panel = byId('devices');
const more = byId('more-devices');

// The open bucket: { type, bucket, devices, total, next, isReading, error }
let list = {};

/** Offers the list if devices can sync the bucket. */
export async function open({ type, bucket }) {
  if (type !== list.type || bucket !== list.bucket) {
    list = { type, bucket, devices: [] };
    panel.hidden = true;
    panel.open = false;
    render('forget-result');
  }
  const opened = list;

  // The list of keys already shows why a bucket cannot be read.
  const props = await propsOf(opened).catch(() => ({}));
  if (opened === list) panel.hidden = !props.atomic || props.datatype !== 'document';
}

const pathOf = ({ type, bucket }) => `types/${segment(type)}/buckets/${segment(bucket)}`;
const propsOf = async bucket => (await get(`${pathOf(bucket)}/props`)).props;

/** Without a cursor, the list starts again. */
async function readPage(current, after) {
  if (current.isReading) return;
  current.isReading = true;
  current.error = null;
  draw();
  try {
    const page = await get(`${pathOf(current)}/devices?${new URLSearchParams({ limit: devicesPerPage, ...after && { after } })}`);
    current.devices = after ? [...current.devices, ...page.devices] : page.devices;
    current.total = page.total;
    current.next = page.next;
  } catch (error) {
    current.error = error;
  }
  current.isReading = false;
  draw();
}

function draw() {
  more.hidden = !list.next;
  render('devices-result', summaryOf(list));
  render('device-list', list.devices.length > 0 && h('table', { 'aria-label': 'Devices' },
    h('thead', {}, h('tr', {}, ['Device and user', 'Last sync', 'Changes', 'Action'].map(name => h('th', { scope: 'col' }, name)))),
    h('tbody', {}, list.devices.map(row))));
}

function summaryOf({ total, isReading, error }) {
  if (error) return errorText(error);
  if (isReading) return 'Reading…';
  return total ? `${count(total)} ${total === 1 ? 'device' : 'devices'}. The last sync can be ten minutes behind.` : 'No devices.';
}

function row(entry) {
  const { user, device, last_sync: lastSync, changes, refused } = entry;
  const seconds = Math.max(1, Math.round(now() - Date.parse(lastSync) / 1000));
  return h('tr', { 'data-key': JSON.stringify([user, device]) },
    h('th', { scope: 'row' }, device, h('div', { class: 'muted' }, user)),
    h('td', { title: lastSync }, `${duration(seconds)} ago`),
    h('td', {}, count(changes), refused > 0 && h('div', { class: 'error' }, `${count(refused)} refused`)),
    h('td', {}, h('button', { 'aria-label': `Forget ${device} of ${user}`, 'onclick': () => ask(list, entry) }, 'Forget')));
}

function ask(current, entry) {
  render('forget-result',
    `Forget ${entry.device} of ${entry.user}? If it returns, its waiting changes become uncertain. `,
    h('button', { onclick: () => attempt('forget-result', () => forget(current, entry)) }, 'Forget the device'), ' ',
    h('button', { onclick: () => render('forget-result') }, 'Keep it'));
  byId('forget-result').focus();
}

async function forget(current, entry) {
  byId('forget-result').focus();
  await send('DELETE', `${pathOf(current)}/devices?${new URLSearchParams({ user: entry.user, device: entry.device })}`);
  await readPage(current);
  return `${entry.device} is forgotten. It can register again, unless the application locks its user out.`;
}

function reload() {
  render('forget-result');
  readPage(list);
}

panel.ontoggle = () => panel.open && reload();
byId('reload-devices').onclick = reload;
more.onclick = () => readPage(list, list.next);

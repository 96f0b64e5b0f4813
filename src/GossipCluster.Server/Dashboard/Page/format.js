// How numbers and nodes look on all pages.
import { h } from './dom.js';

export const count = new Intl.NumberFormat('en').format;
export const short = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 }).format;
export const percent = new Intl.NumberFormat('en', { style: 'percent' }).format;
export const time = seconds => new Date(seconds * 1000).toLocaleTimeString('en-GB');
export const now = () => Date.now() / 1000;
export const sum = numbers => numbers.reduce((a, b) => a + b, 0);
export const byName = new Intl.Collator('en', { numeric: true }).compare;

/** The address of a bucket, a search or a key: { type, bucket, match, key }. */
export const linkTo = place => `#data?${new URLSearchParams(Object.entries(place).filter(([, value]) => value))}`;

/** The two largest units, as in "3 d 4 h". */
export function duration(seconds) {
  const parts = [[seconds / 86_400, 'd'], [seconds / 3600 % 24, 'h'], [seconds / 60 % 60, 'min'], [seconds % 60, 's']];
  const first = parts.findIndex(([number]) => number >= 1);
  const shown = parts.slice(first).slice(0, 2).filter(([number]) => number >= 1);
  return shown.map(([number, unit]) => `${count(Math.floor(number))} ${unit}`).join(' ') || '0 s';
}

export function bytes(number) {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, number)) / 3));
  return `${short(number / 1000 ** power)} ${['B', 'kB', 'MB', 'GB', 'TB'][power]}`;
}

// Red, amber and green are avoided where possible, because they are the states.
const palette = ['#3577dd', '#18a0ad', '#b062d6', '#7b8798', '#dc62a4'];
const colours = new Map();

/** A node keeps its colour while the page is open. Steps of the golden angle keep neighbours apart. */
export function colourOf(node) {
  if (!colours.has(node)) colours.set(node, palette[colours.size] ?? `oklch(.62 .13 ${colours.size * 137.5 % 360})`);
  return colours.get(node);
}

export const swatch = node => h('svg', { 'class': 'swatch', 'viewBox': '-1 -1 2 2', 'aria-hidden': 'true' }, h('circle', { r: 1, fill: colourOf(node) }));

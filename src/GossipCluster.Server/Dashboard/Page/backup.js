// The line about the last verified backup.
import { h } from './dom.js';
import { duration } from './format.js';

/** A node that is cut off may not know the newest backup. */
export function backupLine({ nodes }) {
  const ages = nodes.flatMap(({ report }) => report?.last_backup?.age_seconds ?? []);
  const text = ages.length === 0 ? 'No backup is recorded.' : `The last verified backup is ${duration(Math.min(...ages))} old.`;
  return h('div', { id: 'last-backup', class: 'muted' }, text);
}

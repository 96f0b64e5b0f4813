// A search for keys or buckets that continues where it has stopped.
import { get } from './api.js';

export class Search {
  names = [];
  isIncomplete = false;
  isDone = false;

  /** The share of all partitions that was searched. */
  progress = 0;

  #query;
  #after = '0';

  /** @param query { type, bucket, match }. Without a bucket, it finds buckets. */
  constructor(query) {
    this.#query = query;
  }

  /** Reads pages until there are `wanted` more names. A node works on a page for about half a second, so `pagesMax` limits the load. */
  async continue({ wanted, pagesMax, signal, onPage }) {
    const goal = this.names.length + wanted;
    for (let pages = 0; pages < pagesMax && !this.isDone && this.names.length < goal; pages++) {
      const query = new URLSearchParams({ ...this.#query, after: this.#after, limit: goal - this.names.length });
      const { names, next, searched, partitions, incomplete } = await get(`search?${query}`, { seconds: 30, signal });

      // Each page is sorted by itself, and a busy node ends its pages early.
      this.names = [...new Set([...this.names, ...names])].sort();
      [this.#after, this.isDone, this.progress] = [next, next == null, searched / partitions];
      this.isIncomplete ||= incomplete;
      onPage?.();
    }
  }
}

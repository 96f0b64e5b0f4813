// bullmq.mjs produce|work|rate PORT DATABASE ARGUMENT: see run.py. "rate" prints jobs a second for ARGUMENT jobs and 50 workers.
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const [mode, port, db, argument] = process.argv.slice(2);
const connection = { host: '127.0.0.1', port: Number(port), db: Number(db) };
const log = error => console.error(error.message);

async function produce(count) {
  const queue = new Queue('jobs', { connection }).on('error', log);
  for (let first = 0; first < count; first += 100) {
    const jobs = Array.from({ length: 100 }, (_, i) => ({ name: 'note', data: first + i, opts: { removeOnComplete: true } }));
    while (!await queue.addBulk(jobs).catch(log)) await sleep(200);
  }
}

function work(file) {
  const options = { connection, concurrency: 8, lockDuration: 10_000, stalledInterval: 3000, maxStalledCount: 100 };
  new Worker('jobs', async job => {
    await sleep(10);
    appendFileSync(file, `${job.data}\n`);
  }, options).on('error', log);
  return new Promise(() => {});
}

async function rate(count) {
  let left = count;
  const workers = Array.from({ length: 50 }, () => new Worker('jobs', async () => {}, { connection }));
  const finished = new Promise(finish => workers.forEach(worker => worker.on('completed', () => --left || finish())));
  await Promise.all(workers.map(worker => worker.waitUntilReady()));

  const start = performance.now();
  await Promise.all([produce(count), finished]);
  console.log(Math.round(count * 1000 / (performance.now() - start)));
}

await (mode === 'work' ? work(argument) : { produce, rate }[mode](Number(argument)));
process.exit(0);

// bullmq.mjs produce|work|rate|backlog PORT DATABASE ARGUMENT: see run.py and backlog.py.
// "rate" prints jobs a second for ARGUMENT jobs and 50 workers.
import assert from 'node:assert';
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';
import Redis from 'ioredis';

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

async function timed(what, action) {
  const start = performance.now();
  await action();
  console.log(`${what}: ${((performance.now() - start) / 1000).toFixed(1)} s`);
}

// Copies the first job. BullMQ's own script would add the same keys, but take half an hour for a million jobs.
const copyJobs = `
  local fields = redis.call('HGETALL', KEYS[1] .. '1')
  local last = redis.call('INCRBY', KEYS[1] .. 'id', ARGV[1])
  local ids = {}
  for id = last - ARGV[1] + 1, last do
    redis.call('HSET', KEYS[1] .. id, unpack(fields))
    ids[#ids + 1] = id
  end
  redis.call('LPUSH', KEYS[1] .. 'wait', unpack(ids))`;

async function backlog(count) {
  const queue = new Queue('backlog', { connection });
  const jobs = Array.from({ length: 1000 }, () => ({ name: 'note', data: 'x'.repeat(500) }));
  const expect = async left => assert.equal(await queue.count(), left);
  const client = new Redis(connection);
  await timed(`add ${count} jobs`, async () => {
    await queue.addBulk(jobs);
    for (let added = jobs.length; added < count; added += jobs.length) await client.eval(copyJobs, 1, 'bull:backlog:', jobs.length);
  });
  await timed('pause and resume', () => queue.pause().then(() => queue.resume()));
  await expect(count);
  await timed('clean 10,000 jobs', () => queue.clean(0, 10_000, 'wait'));
  await expect(count - 10_000);
  await timed('drain', () => queue.drain());
  await expect(0);
}

await (mode === 'work' ? work(argument) : { produce, rate, backlog }[mode](Number(argument)));
process.exit(0);

// Requests to the HTTP API. Paths are relative to the page, and the browser adds its credentials.

/** The address of the page may contain a password. This leaves it out, because fetch refuses such addresses. */
export const urlOf = path => new URL(path, location.origin + location.pathname);

/** Sends a request whose body is JSON text. If it fails, throws an error with a message for the user. */
export async function send(method, path, { body, seconds = 15, signal } = {}) {
  const headers = { 'Accept': 'application/json, application/problem+json', 'Content-Type': 'application/json' };
  signal = AbortSignal.any([AbortSignal.timeout(seconds * 1000), signal].filter(Boolean));
  const response = await fetch(urlOf(path), { method, body, headers, signal, redirect: 'manual', cache: 'no-store' }).catch(() => {
    throw new Error(`The node does not answer.${method === 'GET' ? '' : ' It may have received the request.'}`);
  });
  if (response.ok) return response;
  if (response.type === 'opaqueredirect') throw new Error('Reload the page to sign in again.');
  const type = response.headers.get('Content-Type') ?? '';
  const sentence = type.includes('json') ? (await response.json()).detail : type.includes('text/plain') && await response.text();
  throw Object.assign(new Error(sentence || `The request failed (HTTP ${response.status}).`), { status: response.status });
}

export const get = async (path, options) => parse(await (await send('GET', path, options)).text());

/** Reads an answer only until it is longer than a limit. */
export async function getStart(path, lengthMax, signal) {
  const { body, headers } = await send('GET', path, { signal });
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  while (text.length <= lengthMax) {
    const { done, value } = await reader.read();
    if (done) return { text, headers, isWhole: true };
    text += value;
  }
  await reader.cancel();
  return { text, headers, isWhole: false };
}

/** Runs an action for each item, three at a time. Browsers have six connections, and the overview needs one of them. */
export function inParallel(items, action) {
  const rest = items.values();
  return Promise.all([1, 2, 3].map(async () => {
    for (const item of rest) await action(item);
  }));
}

/** Keeps the digits of counters that are too large for a JavaScript number. */
const parse = text => JSON.parse(text, (_, value, context) =>
  context && Number.isInteger(value) && !Number.isSafeInteger(value) ? JSON.rawJSON(context.source) : value);

/** Keeps every number as it is written, such as 3.50 in a document. */
export const parseExactly = text => JSON.parse(text, (_, value, context) =>
  context && typeof value === 'number' && String(value) !== context.source ? JSON.rawJSON(context.source) : value);

export const keyPath = ({ type, bucket, key }, word = 'keys') =>
  `types/${segment(type)}/buckets/${segment(bucket)}/${word}/${segment(key)}`;

export function segment(name) {
  if (name === '.' || name === '..') throw new Error(`Browsers cannot send the name "${name}". Use the gossip command for it.`);
  return encodeURIComponent(name);
}

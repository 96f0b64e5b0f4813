// Builds and updates elements. Text always becomes a text node, so data cannot inject markup.

const svgTags = new Set(['svg', 'path', 'circle', 'rect', 'text', 'title', 'pattern']);
const events = ['onclick', 'onfocus', 'onblur', 'onkeydown', 'onpointerdown', 'onpointerenter', 'onpointerleave', 'onpointermove'];

export const byId = id => document.getElementById(id);

/** Creates an element. Attributes and children that are false, null or undefined are left out. */
export function h(tag, attributes, ...children) {
  const element = svgTags.has(tag) ? document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (events.includes(name)) element[name] = value;
    else if (isPresent(value)) setAttribute(element, name, value);
  }
  element.append(...children.flat(Infinity).filter(isPresent).map(child => typeof child === 'string' ? printable(child) : child));
  return element;
}

/** Replaces the content of an element. It changes only what differs, so focus and selected text stay. */
export function render(target, ...children) {
  updateChildren(typeof target === 'string' ? byId(target) : target, h('div', {}, children));
}

/** Runs an action of the user, and shows the text that it returns or its error. */
export async function attempt(target, action) {
  render(target, 'Working…');
  try {
    render(target, await action());
  } catch (error) {
    render(target, errorText(error));
  }
}

export const errorText = error => h('span', { class: 'error' }, error.message.replace(/\s+/g, ' '));

// A name must not hide characters, or reverse the text after it.
const printable = text => text.replace(/[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu, c => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`);

const isPresent = value => value !== false && value != null;

/** The Content-Security-Policy refuses the attribute style, but not the property. */
function setAttribute(element, name, value) {
  if (name === 'style') element.style.cssText = value;
  else element.setAttribute(name, value);
}

const keyOf = node => node.dataset?.key;

/** An element with data-key is reused only for that key. Otherwise a list that grows would change the link under the focus. */
function updateChildren(old, next) {
  const children = [...next.childNodes];
  const keys = new Set([undefined, ...children.map(keyOf)]);
  for (const child of [...old.children]) if (!keys.has(keyOf(child))) child.remove();
  children.forEach((child, index) => {
    const present = old.childNodes[index] ?? null;
    if (present && keyOf(present) === keyOf(child)) update(present, child);
    else old.insertBefore(child, present);
  });
  while (old.childNodes.length > children.length) old.lastChild.remove();
}

function update(old, next) {
  if (old.nodeName !== next.nodeName) return old.replaceWith(next);
  if (old.nodeValue !== next.nodeValue) old.nodeValue = next.nodeValue;
  if (old.nodeType !== Node.ELEMENT_NODE) return;

  // The user decides whether details are open.
  for (const name of old.getAttributeNames()) if (!next.hasAttribute(name) && name !== 'open') old.removeAttribute(name);
  for (const { name, value } of next.attributes) if (old.getAttribute(name) !== value) setAttribute(old, name, value);
  for (const name of events) old[name] = next[name];
  updateChildren(old, next);
}

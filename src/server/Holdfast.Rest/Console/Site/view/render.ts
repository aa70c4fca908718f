// Draws again: changes what is there into what it should be, and so keeps focus, scrolling, selected text and what was typed.
import { append, givenTo, listen, record, type Child } from './elements.js';

/** Makes these the children of a place. */
export function render(place: Element, ...children: readonly Child[]): void {
  const next = document.createDocumentFragment();
  append(next, children);
  patchChildren(place, next);
}

function patchChildren(place: Element, next: ParentNode): void {
  const keyed = new Map<string, Element>();
  const stays = new Set([...next.childNodes].map((child) => givenTo(child).key));
  for (const child of [...place.children]) {
    const { key } = givenTo(child);
    if (key === undefined) continue;
    // What goes is removed first, so that what stays isn't moved: an element that is moved loses the focus.
    if (stays.has(key)) keyed.set(key, child);
    else child.remove();
  }

  let at = place.firstChild;
  for (const wanted of [...next.childNodes]) {
    const { key } = givenTo(wanted);
    const found = key === undefined ? at : keyed.get(key) ?? null;
    if (found && isAlike(found, wanted)) {
      if (found === at) at = at.nextSibling;
      else place.insertBefore(found, at);
      patch(found, wanted);
    } else place.insertBefore(wanted, at);
  }

  while (at) {
    const after = at.nextSibling;
    at.remove();
    at = after;
  }
}

const isAlike = (old: Node, next: Node): boolean => old.nodeName === next.nodeName && givenTo(old).key === givenTo(next).key;

function patch(old: Node, next: Node): void {
  if (!(old instanceof Element && next instanceof Element)) {
    if (old.nodeValue !== next.nodeValue) old.nodeValue = next.nodeValue;
    return;
  }

  // What somebody points at must not change under the pointer, and some parts draw themselves.
  if (old.hasAttribute('data-own') || (old.hasAttribute('data-hold') && old.matches(':hover'))) return;
  patchAttributes(old, next);
  patchGiven(old, next);
  patchChildren(old, next);
}

function patchAttributes(old: Element, next: Element): void {
  for (const { name } of [...old.attributes]) if (name !== 'style' && !next.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of next.attributes) if (name !== 'style' && old.getAttribute(name) !== value) old.setAttribute(name, value);
}

function patchGiven(old: Element, next: Element): void {
  const before = givenTo(old);
  const now = givenTo(next);
  for (const type of now.handlers.keys()) if (!before.handlers.has(type)) listen(old, type);
  if (old instanceof HTMLElement || old instanceof SVGElement) {
    for (const name of before.styles.keys()) if (!now.styles.has(name)) old.style.removeProperty(name);
    for (const [name, value] of now.styles) if (before.styles.get(name) !== value) old.style.setProperty(name, value);
  }

  if (now.value !== undefined && now.value !== before.value) (old as HTMLInputElement).value = now.value;
  if (now.checked !== before.checked) (old as HTMLInputElement).checked = now.checked ?? false;
  record(old, now);
}

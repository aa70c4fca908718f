// Makes elements. Nothing here reads markup, so a key, a value or a user's name stays text.

export type Child = Node | string | number | null | undefined | false | readonly Child[];
export type Props = Readonly<Record<string, unknown>>;

/** What `h` was given beside attributes. The page changes some of it as it is used, so `render` compares what was given, not what is there. */
export interface Given {
  readonly handlers: Map<string, EventListener>;
  readonly styles: Map<string, string>;
  value?: string;
  checked?: boolean;
  key?: string;
}

const given = new WeakMap<Node, Given>();
const nothing: Given = { handlers: new Map(), styles: new Map() };
export const givenTo = (node: Node): Given => given.get(node) ?? nothing;

/**
 * `h('p.dim', { id: 'x', onclick }, 'text', child)`. A plain object holds attributes; null and false are left out. Beside attributes it may have `on…` handlers, `style` as an
 * object, `value` and `checked`, and `key`, which tells an element from its siblings when they are drawn again.
 */
export function h(spec: string, ...parts: readonly (Child | Props)[]): HTMLElement {
  const [tag, ...classes] = spec.split('.');
  const element = document.createElement(tag || 'div');
  if (classes.length) element.className = classes.join(' ');
  add(element, parts);
  return element;
}

export function svg(tag: string, attributes: Readonly<Record<string, string | number>>, ...children: readonly Node[]): SVGElement {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...children);
  return element;
}

export function append(parent: Node, child: Child): void {
  if (child === null || child === undefined || child === false) return;
  if (isList(child)) for (const one of child) append(parent, one);
  else parent.appendChild(child instanceof Node ? child : document.createTextNode(String(child)));
}

function add(element: HTMLElement, parts: readonly (Child | Props)[]): void {
  for (const part of parts) {
    if (isProps(part)) for (const [name, value] of Object.entries(part)) set(element, name, value);
    else append(element, part);
  }

  // A list of choices can be set only once it has them.
  const { value } = givenTo(element);
  if (value !== undefined && element instanceof HTMLSelectElement) element.value = value;
}

function set(element: HTMLElement, name: string, value: unknown): void {
  if (value === null || value === undefined || value === false) return;
  if (name.startsWith('on')) {
    element.addEventListener(name.slice(2), heard);
    record(element).handlers.set(name.slice(2), value as EventListener);
  } else if (name === 'style') {
    for (const [property, one] of Object.entries(value as Record<string, string>)) {
      element.style.setProperty(property, one);
      record(element).styles.set(property, one);
    }
  } else if (name === 'class') element.classList.add(...String(value).split(' ').filter(Boolean));
  else if (name === 'key') record(element).key = String(value);
  else if (name === 'value') (element as HTMLInputElement).value = record(element).value = String(value);
  else if (name === 'checked') (element as HTMLInputElement).checked = record(element).checked = true;
  else element.setAttribute(name, value === true ? '' : String(value));
}

/** One listener for all, which looks up the newest handler: drawing an element again replaces handlers without a trace of the old ones. */
function heard(this: Element, event: Event): void {
  givenTo(this).handlers.get(event.type)?.call(this, event);
}

export function listen(element: Element, type: string): void {
  element.addEventListener(type, heard);
}

export function record(node: Node, what?: Given): Given {
  const found = what ?? given.get(node) ?? { handlers: new Map(), styles: new Map() };
  given.set(node, found);
  return found;
}

const isList = (value: unknown): value is readonly Child[] => Array.isArray(value);
const isProps = (part: Child | Props): part is Props => typeof part === 'object' && part !== null && !isList(part) && !(part instanceof Node);

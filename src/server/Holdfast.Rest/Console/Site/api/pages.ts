// Pages of a collection. Elements are returned whole and can be megabytes long, so the size of each read follows from the reads before it.
import { mayBeTooLong } from './commands.js';
import { sizeOf, type Element, type ReadStep, type Step } from './elements.js';

export const FIRST_CURSOR = '0';
export const PAGE_ELEMENTS = 100;

const PAGE_BYTES = 1024 * 1024;
const FIRST_COUNT = 4;
const GROWTH = 8;
/** A node examines this many elements in a few milliseconds. */
const MAX_STEP_COUNT = 10_000;

export interface ElementPage extends Step {
  /** About how many elements were examined for it. */
  readonly examined: number;
}

export const emptyPage = (cursor: string): ElementPage => ({ elements: [], next: cursor, size: 0, examined: 0 });

/** Reads a page in one command, so that a busy list can't shift in the middle of it. */
export async function readPage(read: ReadStep, cursor: string): Promise<ElementPage> {
  const sample = await readFitting(read, cursor, FIRST_COUNT);
  const count = Math.min(PAGE_ELEMENTS, countWithinBytes(sample));
  return sample.next === null || count <= sample.examined ? sample : await readFitting(read, cursor, count);
}

/** Continues a search until the page is full or the collection ends. Yields the page after each step, so it can be stopped and resumed. */
export async function* fillPage(read: ReadStep, page: ElementPage): AsyncGenerator<ElementPage> {
  while (page.next !== null && !isFull(page)) {
    const { elements, examined, size } = page;
    const untilFull = elements.length === 0 ? Infinity : Math.ceil((PAGE_ELEMENTS - elements.length) * examined / elements.length);
    const count = examined === 0 ? FIRST_COUNT : Math.min(MAX_STEP_COUNT, examined * GROWTH, countWithinBytes(page), untilFull);
    const step = await readFitting(read, page.next, count);
    page = trim({ elements: [...elements, ...step.elements], next: step.next, size: size + step.size, examined: examined + step.examined });
    yield page;
  }
}

export const isFull = ({ elements }: ElementPage): boolean =>
  elements.length >= PAGE_ELEMENTS || elements.reduce((sum, element) => sum + sizeOf(element), 0) >= PAGE_BYTES;

/** One step of a list can find thousands of adjacent matches. A scan can't be cut, but its order is random, so its matches are spread. */
function trim(page: ElementPage): ElementPage {
  const first: Element | undefined = page.elements[PAGE_ELEMENTS];
  return first?.index === undefined ? page : { ...page, elements: page.elements.slice(0, PAGE_ELEMENTS), next: String(first.index) };
}

const countWithinBytes = ({ size, examined }: ElementPage): number => Math.ceil(PAGE_BYTES * examined / Math.max(1, size));

async function readFitting(read: ReadStep, cursor: string, count: number): Promise<ElementPage> {
  try {
    return { ...await read(cursor, count), examined: count };
  } catch (failure) {
    if (count === 1 || !mayBeTooLong(failure)) throw failure;
    return await readFitting(read, cursor, Math.ceil(count / GROWTH));
  }
}

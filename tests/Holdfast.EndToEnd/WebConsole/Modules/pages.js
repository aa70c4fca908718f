import { emptyPage, fillPage, readPage } from '../api/pages.js';
import { Problem } from '../api/problem.js';
import { same } from './run.js';

const MIB = 1024 * 1024;

/** A list, of which some elements match, and a function that reads it as a node would. */
function list(random, share) {
  const size = random.one([() => random.below(100), () => random.below(50_000), () => (random.chance(0.2) ? 16 * MIB : 10)]);
  const all = Array.from({ length: random.one([0, 1, 4, 100, 101, random.below(700)]) },
    (_, index) => ({ index, name: { length: size() }, value: '', matches: random.chance(share) }));
  const read = async (cursor, count) => {
    const end = Number(cursor) + count;
    const range = all.slice(Number(cursor), end);
    const bytes = range.reduce((sum, { name }) => sum + name.length, 0);
    if (bytes > 32 * MIB) throw new Problem(400, 'ERR', 'the reply would be longer than the limit of 32 MiB', null);
    return { elements: range.filter(({ matches }) => matches), next: end < all.length ? String(end) : null, size: bytes };
  };
  return { read, expected: all.filter(({ matches }) => matches).map(({ index }) => index) };
}

async function walk(pageAt) {
  const indexes = [];
  for (let cursor = '0'; cursor !== null;) {
    const { elements, next } = await pageAt(cursor);
    same(elements.length <= 100, true, 'whether a page is short');
    indexes.push(...elements.map(({ index }) => index));
    cursor = next;
  }

  return indexes;
}

export default {
  async 'the pages show each element once'(random) {
    const { read, expected } = list(random, 1);
    same(await walk((cursor) => readPage(read, cursor)), expected, 'the elements');
  },

  async 'a search finds each match once, however often it is stopped'(random) {
    const { read, expected } = list(random, random.one([0, 0.01, 0.5, 1]));
    const search = async (start) => {
      let page = start;
      for await (page of fillPage(read, start)) if (random.chance(0.3)) return await search(page);
      return page;
    };
    same(await walk((cursor) => search(emptyPage(cursor))), expected, 'the matches');
  },

  async 'a million elements are searched in about a hundred bounded steps'() {
    const counts = [];
    const read = async (cursor, count) => {
      counts.push(count);
      return { elements: [], next: Number(cursor) + count < 1e6 ? String(Number(cursor) + count) : null, size: 0 };
    };
    for await (const page of fillPage(read, emptyPage('0'))) same(page.elements, [], 'the matches');
    same([Math.max(...counts), counts.length < 110], [10_000, true], 'the largest step, and whether there were few');
  },
};

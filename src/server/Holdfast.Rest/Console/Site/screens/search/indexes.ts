// The definitions and the state of indexes.
import type { Index } from '../../api/search.js';
import { inset } from '../../parts/failures.js';
import { spell } from '../../parts/keynames.js';
import { badge, panel, state, table } from '../../parts/panels.js';
import { type Child, h } from '../../view/elements.js';
import { bytes, num, percent, plural, sentence } from '../../view/text.js';
import { written } from '../commands/words.js';
import { fact } from '../keys/parts.js';
import { indexLink } from './links.js';
import { keyAnchor } from './values.js';

const keyType = ({ isJson }: Index): string => (isJson ? 'JSON' : 'Hash');

const prefixesOf = ({ prefixes }: Index): Child =>
  (prefixes.some((prefix) => prefix === '') ? 'All keys' : h('span.mono', prefixes.map(written).join(' ')));

function stateOf({ buildFailure, progress, invalid }: Index): Child {
  if (buildFailure !== null) return state('bad', 'Failed');
  if (progress !== null) return state('wait', `Building, ${percent(progress)}`);
  return invalid.count > 0 ? state('warn', `${plural(invalid.count, 'key')} not indexed`) : state('ok', 'Ready');
}

export const indexTable = (indexes: readonly Index[]): Child => table(
  ['Index', 'State', ['Type', 'desk'], ['Prefixes', 'desk'], ['Fields', 'r desk'], ['Keys', 'r'], ['Memory', 'r']],
  indexes.map((index) => h('tr', { key: index.name },
    h('td', h('a', { href: indexLink(index.name), 'data-row': true }, spell(index.name))),
    h('td', stateOf(index)), h('td.desk', keyType(index)), h('td.desk.long', prefixesOf(index)),
    h('td.r.desk', num(index.fields.length)), h('td.r', num(index.keys)), h('td.r', bytes(index.bytes)))),
  { 'aria-label': 'Indexes' });

export function summary(index: Index): Child {
  const { buildFailure, invalid } = index;
  return h('div.stack',
    h('dl.facts', fact('State', stateOf(index)), fact('Type', keyType(index)), fact('Prefixes', prefixesOf(index)),
      fact('Keys', num(index.keys)), fact('Memory of one copy', bytes(index.bytes))),
    buildFailure !== null && inset('bad', ['The index could not be built. ', sentence(spell(buildFailure))]),
    invalid.count > 0 && inset('warn',
      ['Queries don’t find keys that don’t fit the schema, such as ', keyAnchor(invalid.key), '. ', sentence(spell(invalid.error))]));
}

export const schemaPanel = ({ fields, isJson }: Index): Child => panel('Schema', {}, table(
  ['Field', 'Type', isJson ? 'Path' : 'Hash field', 'Options'],
  fields.map(({ name, type, source, options }) => h('tr',
    h('td.mono', spell(name)), h('td', badge(type)), h('td.mono.free', spell(source)), h('td.mono.free', options.map(written).join(' ')))),
  { 'aria-label': 'Schema' }));

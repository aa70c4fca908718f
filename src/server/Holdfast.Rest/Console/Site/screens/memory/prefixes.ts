// The databases and prefixes of a memory report, as a table whose rows expand.
import { nameIn, type MemoryReport } from '../../api/diagnostics.js';
import { go } from '../../parts/buttons.js';
import { storedKey } from '../../parts/keylinks.js';
import { isFolder, keysLink, spell } from '../../parts/keynames.js';
import { panel, table } from '../../parts/panels.js';
import { h, type Child } from '../../view/elements.js';
import { icon } from '../../view/icons.js';
import { typeName } from '../keys/types.js';
import { count, share, size, sizeWithMargin, sum } from './figures.js';

type Prefix = MemoryReport['prefixes'][number];

const idOf = ({ prefix, wildcard }: Prefix): string => `${wildcard}/${storedKey(prefix)}`;

export function prefixTable(redraw: () => void): (report: MemoryReport) => Child {
  /** Databases start expanded and prefixes collapsed; these are the other way round. */
  const toggled = new Set<string>();
  const isOpen = (row: Prefix): boolean => toggled.has(idOf(row)) !== (row.depth === 0);

  function name(row: Prefix, hasChildren: boolean): Child {
    const text = row.depth === 0 ? h('b', `Database ${row.prefix.database}`) : h('span.mono', spell(nameIn(row.prefix)));
    const toggle = (): void => {
      if (!toggled.delete(idOf(row))) toggled.add(idOf(row));
      redraw();
    };
    return hasChildren
      ? h('button.branch', { type: 'button', 'aria-expanded': String(isOpen(row)), 'data-row': true, onclick: toggle }, icon('down'), text)
      : h('span.branch.leaf', text);
  }

  return ({ prefixes, types, exact }) => {
    const total = sum(types.map(({ usage }) => usage), 'bytes');
    const rows: Child[] = [];
    let maxDepth = Infinity;
    prefixes.forEach((row, at) => {
      if (row.depth > maxDepth) return;
      maxDepth = isOpen(row) ? Infinity : row.depth;
      const { usage } = row;
      rows.push(h('tr', { key: idOf(row) },
        h('td.long', { style: { '--depth': String(row.depth) } }, name(row, (prefixes[at + 1]?.depth ?? 0) > row.depth)),
        h('td.r', sizeWithMargin(usage, exact)), h('td.desk', share(usage.bytes, total)), h('td.r.desk', count(usage.keys, exact)),
        h('td.r.desk', usage.keys_without_ttl > 0 ? size(usage.bytes_without_ttl, exact) : '–'),
        h('td.dim.roomy', row.types.map(typeName).join(', ')), h('td.r.desk', browse(row))));
    });
    return panel('By prefix', { text: ['A ', h('code', '*'), ' stands for IDs and other segments that are too small to list.'] }, table(
      ['Prefix', ['Size', 'r'], ['Share', 'desk'], ['Keys', 'r desk'], ['Without TTL', 'r desk'], ['Types', 'roomy'],
        ['Actions', 'r said desk']],
      rows, { class: 'prefixes' }));
  };
}

function browse({ prefix, depth, wildcard }: Prefix): Child {
  const key = storedKey(prefix);
  return depth > 0 && !wildcard && go('Browse', keysLink(isFolder(key) ? { prefix: key } : { key }),
    { kind: 'quiet small', 'aria-label': `Browse ${spell(nameIn(prefix))}` });
}

// What one command did to a collection or a stream, in a line.
import { DOCUMENT_TYPE } from '../../api/documents.js';
import { readKey, type Key } from '../../api/key.js';
import type { Edit, Step } from '../../api/watch.js';
import { spell } from '../../parts/keynames.js';
import { num, plural } from '../../view/text.js';
import { typeName } from '../keys/types.js';

/** Words of this page, or what a user wrote. */
export type Word = string | { readonly written: string };

/** Steps that do the same, each to another element. */
type Alike = readonly [Step, ...Step[]];

const MOST_BYTES = 120;

export function wordsOf({ type, steps, hasMore }: Edit): readonly Word[] {
  // A watch never reports the content of a document, however small the change is.
  if (type === DOCUMENT_TYPE && hasMore) return [steps.some(({ op }) => op === 'clear') ? 'new JSON document' : 'JSON document changed'];
  const alike = new Map<string, [Step, ...Step[]]>();
  for (const step of type === 'stream' ? withoutBookkeeping(steps) : steps) {
    const kind = JSON.stringify([step.op, step.part, step.group, step.consumer]);
    if (!alike.get(kind)?.push(step)) alike.set(kind, [step]);
  }

  const phrases = [...alike.values()].map((some) => (some[0].op === 'clear' ? [`new ${typeName(type)}`] : type === 'stream' ? ofStream(some) : ofCollection(type, some)));
  if (hasMore) phrases.push([phrases.length > 0 ? 'and more' : 'a change too large to show']);
  return phrases.length > 0 ? phrases.flatMap((phrase, at) => (at > 0 ? ['; ', ...phrase] : phrase)) : ['expiry changed'];
}

/** Most commands also count, move a group on, or note when a consumer was seen. That is told only where it is all they did. */
function withoutBookkeeping(steps: readonly Step[]): readonly Step[] {
  const notable = steps.filter(({ op, part }) => part !== 'counters' && !(op === 'put' && part !== 'pending'));
  const moved = steps.some(({ part }) => part === 'pending') ? [] : steps.filter(({ op, part }) => op === 'put' && part === 'group');
  return notable.length + moved.length > 0 ? [...notable, ...moved] : steps;
}

function ofStream(some: Alike): readonly Word[] {
  const [step] = some;
  const [group, consumer] = [written(step, step.group), written(step, step.consumer)];
  const entries = some.length === 1 ? written({}, step.id) : `${num(some.length)} entries`;
  switch (`${step.op} ${step.part}`) {
    case 'add entry': return ['added ', entries, ...(some.length === 1 ? fieldsOf(step) : [])];
    case 'take entry': return ['deleted ', entries];
    case 'trim entry': return ['trimmed up to ', written({}, some.at(-1)!.id)];
    case 'add pending': return ['delivered ', entries, ' to ', consumer, ' of ', group];
    case 'put pending': return ['delivered ', entries, ' again, to ', consumer, ' of ', group];
    // Acknowledged, or dropped by a claim because the entry was deleted.
    case 'take pending': return [entries, ' no longer pending in ', group];
    case 'add group': return ['created group ', group];
    case 'put group': return ['moved group ', group, ' to ', written({}, step.last_id)];
    case 'take group': return ['deleted group ', group];
    case 'add consumer': return [consumer, ' joined ', group];
    case 'put consumer': return [consumer, ' of ', group, ' was seen'];
    case 'take consumer': return ['removed ', consumer, ' from ', group];
    default: return ['last ID set to ', written({}, step.last_id)];
  }
}

const fieldsOf = (step: Step): readonly Word[] => (step.fields ?? []).slice(0, 16).flatMap((text, at) => [at === 0 ? ' with ' : at % 2 ? ' = ' : ', ', written(step, text)]);

function ofCollection(type: string, some: Alike): readonly Word[] {
  const [step] = some;
  const [name, value] = [written(step, step.field ?? step.member), written(step, step.value)];
  const others = some.length > 1 ? ` and ${num(some.length - 1)} more` : '';
  switch (step.op) {
    case 'insert': return ['inserted ', value, others];
    case 'set': return [`set index ${num(step.index ?? 0)} to `, value, others];
    case 'remove': return [`removed ${plural(some.reduce((sum, one) => sum + (one.count ?? 0), 0), 'element')}`];
    case 'take': return ['removed ', name, others];
    case 'deadline': return ['set the expiry of ', name, others];
    case 'persist': return ['removed the expiry of ', name, others];
    case 'expire': return [name, others, ' expired'];
    default: return type === 'set' ? ['added ', name, others] : ['set ', name, ' to ', type === 'hash' ? value : String(step.score), others];
  }
}

function written({ encoding }: Pick<Step, 'encoding'>, text = ''): Word {
  const bytes = readKey(text, encoding);
  // Not within a character.
  const shown = bytes.length > MOST_BYTES ? `${spell(bytes.slice(0, MOST_BYTES).replace(/[\xc2-\xf4][\x80-\xbf]{0,3}$/, '') as Key)}…` : spell(bytes);
  return { written: shown || '""' };
}

// Turns a value into text that can be edited, and back into exactly the same bytes where nothing was changed.
import { readHex, writeHex } from '../formats/hex.js';
import { readJson } from '../formats/json.js';
import { textOfPieces } from '../formats/pieces.js';
import { readText } from '../formats/text.js';

/** What a text field would lose of a value, to be put back when it is saved. */
export interface Shape {
  readonly form: 'text' | 'hex';
  readonly hasMark: boolean;
  readonly hasCarriageReturns: boolean;
  /** JSON without white space is edited with it. */
  readonly isCompactJson: boolean;
  readonly endsInLine: boolean;
}

/** A text field stays quick up to here. */
export const MOST_EDITED_BYTES = 1024 * 1024;

export interface Editable {
  readonly text: string;
  readonly shape: Shape;
}

const MARK = '\ufeff';
export const HEX: Shape = { form: 'hex', hasMark: false, hasCarriageReturns: false, isCompactJson: false, endsInLine: false };
export const PLAIN: Shape = { ...HEX, form: 'text' };

/** A value that is no text, or a text that no field can hold, is edited as bytes. */
export function editableOf(bytes: Uint8Array<ArrayBuffer>): Editable {
  const asText = editText(bytes);
  const back = asText && bytesOfEdited(asText.text, asText.shape);
  return asText && back instanceof Uint8Array && areSame(back, bytes) ? asText : { text: writeHex(bytes), shape: HEX };
}

function editText(bytes: Uint8Array): Editable | null {
  const whole = readText(bytes);
  if (whole === null) return null;
  const hasMark = whole.startsWith(MARK);
  const hasCarriageReturns = whole.includes('\r\n');
  const text = (hasMark ? whole.slice(1) : whole).replaceAll('\r\n', '\n');
  // A text field makes line ends of all of them.
  if (text.includes('\r')) return null;
  const endsInLine = text.endsWith('\n');
  const json = /^[{[]/.test(text) ? readJson(text) : null;
  const isCompactJson = json !== null && json.compact === (endsInLine ? text.slice(0, -1) : text);
  return { text: isCompactJson ? textOfPieces(json.pieces) : text, shape: { form: 'text', hasMark, hasCarriageReturns, isCompactJson, endsInLine } };
}

/** The bytes that were typed; a text says why there are none. */
export function bytesOfEdited(typed: string, { form, hasMark, hasCarriageReturns, isCompactJson, endsInLine }: Shape): Uint8Array<ArrayBuffer> | string {
  if (form === 'hex') return readHex(typed);
  const compact = isCompactJson ? readJson(typed)?.compact : undefined;
  const text = compact === undefined ? typed : `${compact}${endsInLine ? '\n' : ''}`;
  return new TextEncoder().encode(`${hasMark ? MARK : ''}${hasCarriageReturns ? text.replaceAll('\n', '\r\n') : text}`);
}

export const areSame = (a: Uint8Array, b: Uint8Array): boolean => a.length === b.length && a.every((byte, at) => byte === b[at]);

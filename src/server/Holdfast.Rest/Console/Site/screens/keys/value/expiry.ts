import type { Session } from '../../../api/session.js';
import { changeCollectionExpiry } from '../dialogs/lifetime.js';
import { remaining } from '../list/rows.js';
import { fact, textButton } from '../parts.js';
import { mayRunOn } from '../rights.js';
import type { OpenKey } from './open.js';

/** When a collection or stream expires. */
export const expiryFact = (session: Session, { key, expires }: OpenKey, changed: () => void): HTMLElement => fact('Expires', [
  expires === null ? 'never ' : `in ${remaining(expires)} `,
  mayRunOn(session, ['pexpire', 'persist'], key) && textButton('Change…', () => changeCollectionExpiry(key, expires, changed)),
]);

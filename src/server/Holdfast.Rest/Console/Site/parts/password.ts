// Passwords that people choose. They are for this console; programs have secrets.
import { field, plainInput } from './fields.js';

const LEAST = 10;

export const passwordFault = (password: string): string | null => (password.length < LEAST
  ? `A password must have at least ${LEAST} characters.`
  : null);

export const passwordField = (password: string, fault: string | null, typed: (password: string) => void): HTMLElement =>
  field('Password', plainInput('user-password', password, typed, { type: 'password', autocomplete: 'new-password' }),
    { fault, hint: `At least ${LEAST} characters. The password works only in this console. `
      + 'Applications and the command line log in with a secret (API key) instead.' });

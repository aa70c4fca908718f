import { day as dayOf, span } from '../../view/text.js';

export const ago = (time: string): string => `${span(Date.now() - new Date(time).getTime())} ago`;

/** With the year when that is another. */
export function day(time: string): string {
  const date = new Date(time);
  return date.getFullYear() === new Date().getFullYear() ? dayOf(date) : `${dayOf(date)} ${date.getFullYear()}`;
}

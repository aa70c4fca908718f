// The Redis connections of all nodes and proxies.
import { sendJson, type Question } from './http.js';

export interface Client {
  readonly id: string;
  readonly address: string;
  /** The address of the node or proxy that it is connected to. */
  readonly server: string;
  readonly name: string;
  readonly user: string;
  readonly library: string;
  readonly database: number;
  readonly flags: string;
  readonly subscriptions: number;
  readonly command: string;
  readonly ageSeconds: number;
  readonly idleSeconds: number;
  readonly bufferedBytes: number;
}

const run = async <T>(command: readonly string[], question?: Question): Promise<T> =>
  (await sendJson<{ readonly result: T }>('POST', 'v1/command', command, question)).result;

export const readClients = async (question: Question): Promise<readonly Client[]> =>
  parseClients(await run<string>(['CLIENT', 'LIST'], { ...question, isRead: true }));

/** False if the client had already disconnected. */
export const disconnect = async ({ id }: Client): Promise<boolean> => await run<number>(['CLIENT', 'KILL', 'ID', id]) > 0;

/** Leaves out the request that asked for the list, which is a client for as long as it runs. */
const parseClients = (list: string): readonly Client[] =>
  list.split('\n').filter(Boolean).map(parseClient).filter((client) => client.command !== 'client|list' || client.ageSeconds > 0);

function parseClient(line: string): Client {
  const fields = new Map(line.split(' ').map((field) => [field.slice(0, field.indexOf('=')), field.slice(field.indexOf('=') + 1)]));
  const text = (name: string): string => fields.get(name) ?? '';
  const number = (name: string): number => Number(text(name));
  return {
    id: text('id'),
    address: text('addr'),
    server: text('laddr'),
    name: text('name'),
    user: text('user'),
    library: `${text('lib-name')} ${text('lib-ver')}`.trim(),
    database: number('db'),
    flags: text('flags'),
    subscriptions: number('sub') + number('psub') + number('ssub'),
    command: text('cmd') === 'NULL' ? '' : text('cmd'),
    ageSeconds: number('age'),
    idleSeconds: number('idle'),
    bufferedBytes: number('tot-mem'),
  };
}

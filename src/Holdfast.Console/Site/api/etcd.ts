import { askJson, type Question } from './http.js';
import type { Schemas } from './types.js';

export type KeyspaceBody = Schemas['Keyspaces']['keyspaces'][number];

export const readKeyspaces = async (question?: Question): Promise<readonly KeyspaceBody[]> =>
  (await askJson<Schemas['Keyspaces']>('v1/etcd', question)).keyspaces;

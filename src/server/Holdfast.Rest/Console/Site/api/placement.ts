// Changes of nodes and of what they hold. All but those of one partition can be asked for their plan, which changes nothing (docs/internals/admin-api.md, "Nodes").
import type { ClusterBody, OperationBody } from './cluster.js';
import { ask, sendJson } from './http.js';

export type NodeChange =
  | { readonly kind: 'drain' | 'keep' | 'replace'; readonly node: number }
  /** `replicas` lowers the number of copies of every partition. */
  | { readonly kind: 'remove'; readonly node: number; readonly replicas?: number }
  | { readonly kind: 'update'; readonly node: number; readonly zone: string; readonly weight: number }
  | { readonly kind: 'add'; readonly address: string; readonly zone: string; readonly weight: number }
  | { readonly kind: 'layout'; readonly layout: Layout };

/** The fields of `PATCH /v1/cluster` that move data. A request changes one of the two numbers. */
export type Layout = { readonly replicas: number } | { readonly partitions: number | 'auto'; readonly max_slot_bytes?: number };

const NODES = 'v1/cluster/nodes';
const PARTITIONS = 'v1/cluster/partitions';

export const change = (wish: NodeChange): Promise<OperationBody> => send(wish, {});
export const planOf = (wish: NodeChange): Promise<OperationBody> => send(wish, { dry_run: true });

function send(wish: NodeChange, query: Readonly<Record<string, boolean>>): Promise<OperationBody> {
  switch (wish.kind) {
    case 'add': return sendJson('POST', NODES, { address: wish.address, weight: wish.weight, ...(wish.zone && { zone: wish.zone }) }, { query });
    case 'update': return sendJson('PATCH', `${NODES}/${wish.node}`, { zone: wish.zone, weight: wish.weight }, { query });
    case 'remove': return sendJson('DELETE', `${NODES}/${wish.node}`, undefined, { query: { ...query, replicas: wish.replicas } });
    case 'layout': return sendJson<ClusterBody>('PATCH', 'v1/cluster', wish.layout, { query }).then(operationOf);
    default: return sendJson('POST', `${NODES}/${wish.node}/${wish.kind}`, undefined, { query });
  }
}

function operationOf({ operation }: ClusterBody): OperationBody {
  if (!operation) throw new Error('The node’s reply has no operation.');
  return operation;
}

/** Whether new moves may begin. */
export const letMove = (may: boolean): Promise<OperationBody> => sendJson('POST', `v1/cluster/moves/${may ? 'resume' : 'pause'}`);

export const moveReplica = async (partition: number, from: number, to: number): Promise<void> => {
  await ask(`${PARTITIONS}/${partition}/move`, { method: 'POST', query: { from, to } });
};

export const moveLeader = async (partition: number, to: number): Promise<void> => {
  await ask(`${PARTITIONS}/${partition}/leader`, { method: 'POST', query: { to } });
};

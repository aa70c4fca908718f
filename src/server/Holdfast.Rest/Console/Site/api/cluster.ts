// The responses of the routes below /v1/cluster (docs/internals/admin-api.md).
import { askJson, type Question } from './http.js';
import type { Schemas } from './types.js';

export type ClusterBody = Schemas['Cluster'];
export type ProblemBody = ClusterBody['problems'][number];
/** The security settings that a new node needs to join. */
export type JoiningBody = NonNullable<ClusterBody['joining']>;
/** Absent while no node takes backups. */
export type BackupBody = NonNullable<ClusterBody['backup']>;
/** Absent on a primary. */
export type StandbyBody = NonNullable<ClusterBody['standby']>;
export type NodeBody = Schemas['Nodes']['nodes'][number];
export type PartitionBody = Schemas['Partitions']['partitions'][number];
export type ReplicaBody = PartitionBody['replicas'][number];
export type MovesBody = Schemas['Moves'];
export type MoveBody = MovesBody['moves'][number];
export type OperationBody = Schemas['OperationView'];
export type ResizeBody = NonNullable<ClusterBody['resize']>;

const PATH = 'v1/cluster';

export const readCluster = (question?: Question): Promise<ClusterBody> => askJson(PATH, question);
export const readNodes = async (question?: Question): Promise<readonly NodeBody[]> =>
  (await askJson<Schemas['Nodes']>(`${PATH}/nodes`, question)).nodes;
export const readPartitions = async (question?: Question): Promise<readonly PartitionBody[]> =>
  (await askJson<Schemas['Partitions']>(`${PATH}/partitions`, question)).partitions;
export const readMoves = (question?: Question): Promise<MovesBody> => askJson(`${PATH}/moves`, question);
export const readOperations = async (question?: Question): Promise<readonly OperationBody[]> =>
  (await askJson<Schemas['Operations']>(`${PATH}/operations`, question)).operations;

import {
  readCluster, readMoves, readNodes, readOperations, readPartitions,
  type ClusterBody, type MovesBody, type NodeBody, type OperationBody, type PartitionBody, type ProblemBody, type ReplicaBody,
} from '../api/cluster.js';
import type { Question } from '../api/http.js';

/** What the cluster was like at a moment. Every screen draws from the same one, so they never disagree. */
export class Cluster {
  readonly nodes: readonly NodeBody[];
  readonly problems: readonly ProblemBody[];
  /** Without those that a resize has left idle, unless they lack a leader. So an index is not an id. */
  readonly partitions: readonly PartitionBody[];
  private readonly byId: readonly PartitionBody[];

  constructor(
    readonly heard: Date,
    readonly about: ClusterBody,
    nodes: readonly NodeBody[],
    partitions: readonly PartitionBody[],
    readonly placement: MovesBody,
    readonly operations: readonly OperationBody[],
  ) {
    this.nodes = nodes.filter((node) => node.state !== 'removed');
    this.problems = about.problems;
    this.byId = partitions.map((partition) => (isServed(partition) ? partition : { ...partition, leader: null }));
    this.partitions = this.byId.filter(({ slots, state }) => slots.length > 0 || state === 'no-leader');
  }

  get name(): string {
    return this.about.name ?? 'Holdfast';
  }

  /** Beyond that many partitions a row of cells becomes a bar code, and says nothing. */
  get isLarge(): boolean {
    return this.partitions.length > 64;
  }

  get isEmpty(): boolean {
    return this.partitions.length > 0 && this.partitions.every((partition) => partition.keys === 0);
  }

  get zones(): readonly string[] {
    return [...new Set(this.nodes.flatMap((node) => node.zone ?? []))].sort();
  }

  get withoutLeader(): readonly PartitionBody[] {
    return this.partitions.filter((partition) => partition.leader === null);
  }

  node(id: number): NodeBody | undefined {
    return this.nodes.find((node) => node.id === id);
  }

  partition(id: number): PartitionBody | undefined {
    return this.byId[id];
  }

  heldBy(node: number): readonly PartitionBody[] {
    return this.partitions.filter((partition) => partition.replicas.some((replica) => replica.node === node));
  }

  /** The partitions with fewer good replicas than they should have. */
  get short(): readonly PartitionBody[] {
    return this.partitions.filter((partition) => goodReplicas(partition) < this.about.replicas);
  }

  /** The partitions that are short for another reason than a node that is loading its replica. */
  get missing(): readonly PartitionBody[] {
    return this.short.filter((partition) =>
      goodReplicas(partition) + partition.replicas.filter((replica) => this.isLoading(replica)).length < this.about.replicas);
  }

  /** The nodes that are reading their replicas from disk after a start. */
  get loading(): readonly NodeBody[] {
    return this.nodes.filter((node) => node.loading);
  }

  isLoading({ node, role, state }: ReplicaBody): boolean {
    return state === 'catching-up' && role !== 'learner' && Boolean(this.node(node)?.loading);
  }
}

/** A node still names a leader for a moment after that leader, or the majority that it needs, has gone down. */
function isServed({ state, replicas }: PartitionBody): boolean {
  const voters = replicas.filter((replica) => replica.role !== 'learner');
  // During a move, the list also has replicas that don't vote yet.
  return state === 'moving' || (state !== 'no-leader' && voters.filter((voter) => voter.state !== 'down').length > voters.length / 2);
}

export const goodReplicas = (partition: PartitionBody): number => partition.replicas.filter((replica) => replica.state === 'ok' && replica.role !== 'learner').length;

export async function readAll(question: Question): Promise<Cluster> {
  const [about, nodes, partitions, moves, operations] = await Promise.all(
    [readCluster(question), readNodes(question), readPartitions(question), readMoves(question), readOperations(question)]);
  return new Cluster(new Date(), about, nodes, partitions, moves, operations);
}

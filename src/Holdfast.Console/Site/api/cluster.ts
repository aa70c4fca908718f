// What the calls below /v1/cluster answer (docs/http.md).
import { askJson, type Question } from './http.js';

export interface ProblemBody {
  readonly code: string;
  readonly since: string;
  readonly what: string;
  readonly do: string;
  readonly node?: number;
}

/** What a new node has to be started with so that the others hear it. */
export interface JoiningBody {
  readonly tls: 'off' | 'allow' | 'require';
  readonly authority: boolean;
  readonly peer_certificate: string | null;
  readonly cluster_secret: boolean;
}

/** How the backups stand. */
export interface BackupBody {
  /** All that was acknowledged before can be restored; null before the first backup is whole. */
  readonly until: string | null;
  /** When a backup was last read back and found whole. */
  readonly checked: string | null;
}

export interface ClusterBody {
  readonly id: string | null;
  readonly version: string;
  readonly partitions: number;
  readonly replicas: number;
  readonly partition_by: string;
  readonly health: 'ok' | 'degraded' | 'unavailable';
  readonly problems: readonly ProblemBody[];
  readonly joining?: JoiningBody;
  readonly name?: string | null;
  readonly label?: string | null;
  /** Left out while no node takes backups. */
  readonly backup?: BackupBody | null;
}

export interface NodeBody {
  readonly id: number;
  readonly address: string;
  readonly state: 'up' | 'down' | 'joining' | 'draining' | 'removed';
  readonly zone: string | null;
  readonly weight: number;
  readonly version: string | null;
  readonly leaders: number;
  readonly replicas: number;
  readonly memory_bytes: number;
  readonly max_memory_bytes?: number;
  /** Left out for one. */
  readonly engines?: number;
  readonly loading?: number;
  /** Left out for `noeviction`. */
  readonly maxmemory_policy?: string;
  /** As a leader, since it started. */
  readonly evicted_keys?: number;
  /** Whether keys are evicted at its limit, so that no write is refused. */
  readonly makes_room?: boolean;
  readonly disk: { readonly state: 'ok' | 'slow' | 'failed' | 'full'; readonly free_bytes: number; readonly total_bytes?: number; readonly fsync_p99_us: number };
  readonly last_seen_ms: number | null;
  /** Operations a second. */
  readonly operations?: number | null;
}

export interface ReplicaBody {
  readonly node: number;
  readonly role: 'leader' | 'follower' | 'candidate' | 'learner';
  readonly lag: number;
  readonly state: 'ok' | 'catching-up' | 'quarantined' | 'down';
}

export interface PartitionBody {
  readonly id: number;
  readonly slots: readonly [first: number, last: number];
  readonly leader: number | null;
  readonly term: number;
  readonly commit: number;
  readonly keys: number;
  readonly bytes: number;
  readonly state: 'ok' | 'no-leader' | 'under-replicated' | 'moving';
  readonly replicas: readonly ReplicaBody[];
}

export interface MoveBody {
  readonly partition: number;
  readonly from: number | null;
  readonly to: number | null;
  readonly reason: string;
  /** `running 43 %`, `waiting for …` or `impossible: …`. */
  readonly state: string;
}

export interface MovesBody {
  readonly paused: boolean;
  readonly stopped: string | null;
  readonly moves: readonly MoveBody[];
}

export interface OperationBody {
  readonly id: string;
  readonly kind: string;
  readonly node: number | null;
  readonly state: 'pending' | 'running' | 'done' | 'failed' | 'cancelled';
  readonly done: number;
  readonly total: number;
  readonly bytes: number;
  readonly plan: readonly MoveBody[];
  readonly error: string | null;
  readonly started: string;
  readonly finished: string | null;
}

const PATH = 'v1/cluster';

export const readCluster = (question?: Question): Promise<ClusterBody> => askJson(PATH, question);
export const readNodes = async (question?: Question): Promise<readonly NodeBody[]> => (await askJson<{ nodes: readonly NodeBody[] }>(`${PATH}/nodes`, question)).nodes;
export const readPartitions = async (question?: Question): Promise<readonly PartitionBody[]> =>
  (await askJson<{ partitions: readonly PartitionBody[] }>(`${PATH}/partitions`, question)).partitions;
export const readMoves = (question?: Question): Promise<MovesBody> => askJson(`${PATH}/moves`, question);
export const readOperations = async (question?: Question): Promise<readonly OperationBody[]> =>
  (await askJson<{ operations: readonly OperationBody[] }>(`${PATH}/operations`, question)).operations;

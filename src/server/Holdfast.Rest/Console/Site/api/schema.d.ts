// Generated from the OpenAPI document. To update it, run:
// HOLDFAST_REWRITE=1 dotnet test tests/Holdfast.Server.Tests --filter ConsoleTypes
// Checksum: 6f4bf018b1a43885e510cfa7146942c7a82e6a57e28776f7cffc55a00ddd0665

export type paths = Record<string, never>;
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        readonly Problem: {
            /** @description `urn:holdfast:` followed by the error code */
            readonly type: string;
            /** @description A short title for the error code */
            readonly title: string;
            readonly status: number;
            /** @description A human-readable explanation */
            readonly detail: string;
            /** @description The machine-readable error code */
            readonly code: string;
            /**
             * @description For a write: whether it took effect
             * @enum {unknown}
             */
            readonly outcome?: "not-applied" | "unknown";
            /** @description For a failed condition: the key's current revision, or null if the key does not exist */
            readonly revision?: number | null;
            /** @description The zero-based index of the operation or key that failed */
            readonly index?: number;
            /** @description If another client holds the lock: the lock's token */
            readonly token?: number;
            /** @description If another client holds the lock: the holder's name */
            readonly owner?: string;
            /** @description For Redis commands: a copy of `detail`, for clients that expect this field */
            readonly error?: string;
            /** @description What the node is waiting for before it is ready */
            readonly waiting_for?: string;
        };
        readonly Append: {
            readonly revision: number;
            readonly length: number;
            readonly created: boolean;
        };
        readonly ListOfData: readonly {
            readonly encoding: string | null;
            readonly data: string;
        }[];
        readonly FetchedPairs: readonly {
            readonly key: {
                readonly encoding: string | null;
                readonly data: string;
            };
            readonly value: null | {
                readonly encoding: string | null;
                readonly data: string;
            };
        }[];
        readonly Pair: {
            /** @description The key, as text or base64 */
            readonly key: string;
            /**
             * @description Present if the key is base64-encoded because it is not text
             * @constant
             */
            readonly key_encoding?: "base64";
            /** @description With `preview`: the size of the complete value in bytes */
            readonly size?: number;
            /** @description The value, as text or base64; absent with `keys_only` or if `type` is present */
            readonly value?: string;
            /** @enum {unknown} */
            readonly encoding?: "utf8" | "base64";
            /**
             * @description Present in listings if the value is not a string
             * @enum {unknown}
             */
            readonly type?: "list" | "set" | "zset" | "hash" | "stream" | "ReJSON-RL";
            /** @description The number of elements or stream entries; absent for a JSON document */
            readonly elements?: number;
            readonly revision: number;
            /** @description Milliseconds until the key expires; null if it never expires */
            readonly ttl: number | null;
        };
        readonly Status: {
            readonly status: string;
        };
        readonly Put: {
            readonly revision: number;
            readonly created: boolean;
        };
        readonly FoundKeys: readonly {
            readonly key: {
                readonly encoding: string | null;
                readonly data: string;
            };
            readonly value: boolean;
        }[];
        readonly ListOfPair: readonly {
            readonly key: {
                readonly encoding: string | null;
                readonly data: string;
            };
            readonly value: {
                readonly encoding: string | null;
                readonly data: string;
            };
        }[];
        readonly StoredPairs: {
            readonly keys_added: number;
            readonly keys_failed: readonly {
                readonly code: string;
                /** @enum {unknown} */
                readonly outcome: "not-applied" | "unknown";
                readonly key: {
                    readonly encoding: string | null;
                    readonly data: string;
                };
            }[];
        };
        readonly Backups: {
            readonly place: string;
            readonly schedule: {
                readonly every: string;
                readonly copy_every: string;
                readonly keep: string;
                readonly paused: boolean;
            };
            readonly status?: {
                /** Format: date-time */
                readonly until: string | null;
                /** Format: date-time */
                readonly checked: string | null;
                readonly problem: string | null;
                /** Format: date-time */
                readonly gap_since?: string;
            };
            readonly clusters: readonly {
                readonly id: string;
                readonly backups: readonly {
                    readonly id: string;
                    /** Format: date-time */
                    readonly from: string;
                    /** Format: date-time */
                    readonly until: string | null;
                    readonly pairs: number;
                    readonly bytes: number;
                    readonly checked: boolean;
                    /** @default null */
                    readonly keyspaces?: readonly string[];
                }[];
                readonly points: readonly {
                    readonly name: string;
                    readonly cause: string;
                    readonly scope: string;
                    /** Format: date-time */
                    readonly time: string;
                    readonly keys: number | null;
                    readonly exact: boolean;
                }[];
                readonly missing_points?: readonly {
                    readonly name: string;
                }[];
            }[];
        };
        readonly Progress: {
            readonly doing: string;
            readonly done: number;
            readonly of?: number;
            readonly unit: string;
        };
        readonly Backup: {
            readonly id: string;
            /** Format: date-time */
            readonly from: string;
            /** Format: date-time */
            readonly until: string | null;
            readonly pairs: number;
            readonly bytes: number;
            readonly checked: boolean;
            /** @default null */
            readonly keyspaces?: readonly string[];
        };
        readonly WorkFailure: {
            readonly error: components["schemas"]["Problem"];
        };
        readonly NewBackupSchedule: {
            readonly every?: string | null;
            readonly copy_every?: string | null;
            readonly keep?: string | null;
            readonly paused?: boolean | null;
        };
        readonly BackupSchedule: {
            readonly every: string;
            readonly copy_every: string;
            readonly keep: string;
            readonly paused: boolean;
        };
        readonly Batch: {
            readonly ops: readonly {
                readonly op: string | null;
                readonly key: string;
                readonly key_encoding?: string | null;
                readonly value?: string;
                readonly encoding?: string | null;
                /** @description Milliseconds, or text such as 30s */
                readonly ttl?: number | string;
                readonly if_revision?: number;
                readonly if_absent?: boolean | null;
                readonly by?: number | null;
                readonly revision?: number;
                readonly token?: number;
            }[];
        };
        readonly BatchResult: {
            /** @description Revision of the last change; null if the batch changed nothing, or changed several partitions */
            readonly revision: number | null;
            readonly results: readonly {
                readonly op: string;
                readonly key: string;
                /** @constant */
                readonly key_encoding?: "base64";
                readonly revision: number | null;
                readonly created?: boolean;
                readonly length?: number;
                readonly deleted?: number;
                readonly value?: string | number | null;
                /** @enum {unknown} */
                readonly encoding?: "utf8" | "base64";
                readonly ttl?: number | null;
            }[];
        };
        readonly Cluster: {
            readonly id: string | null;
            readonly name: string | null;
            readonly label: string | null;
            readonly epoch: number;
            readonly version: string;
            readonly partitions: number;
            readonly auto_partitions: boolean;
            readonly replicas: number;
            readonly wanted_replicas: number;
            readonly tolerated_failures: number;
            readonly partition_by: string;
            readonly max_value_bytes: number;
            /** @enum {unknown} */
            readonly health: "ok" | "degraded" | "unavailable";
            readonly problems: readonly {
                readonly code: string;
                /** Format: date-time */
                readonly since: string;
                readonly what: string;
                readonly do: string;
                readonly node?: number;
            }[];
            readonly hints: readonly {
                readonly code: string;
                readonly what: string;
                readonly do: string;
            }[];
            readonly system: {
                readonly leader: number | null;
                readonly term: number;
                readonly voters: readonly number[];
            };
            readonly leaders: {
                /** @enum {unknown} */
                readonly mode: "auto" | "spread" | "together";
                readonly gathered_at: number | null;
            };
            readonly feature_level?: {
                readonly active: number;
                readonly newest: number;
                readonly held_back_by: readonly {
                    readonly node: number;
                    readonly supports: number;
                    readonly why: string;
                }[];
            };
            readonly joining?: {
                /** @enum {unknown} */
                readonly tls: "off" | "allow" | "require";
                readonly authority: boolean;
                readonly peer_certificate: string | null;
                readonly cluster_secret: boolean;
                readonly flags?: readonly string[];
            };
            readonly backup?: {
                /** Format: date-time */
                readonly until: string | null;
                /** Format: date-time */
                readonly checked: string | null;
                /** Format: date-time */
                readonly gap_since?: string;
            };
            readonly standby?: {
                /** @enum {unknown} */
                readonly state: "connecting" | "copying" | "following" | "failing" | "diverged" | "taking-over";
                readonly primary: string;
                /** Format: date-time */
                readonly data_until: string | null;
                readonly lag_ms: number | null;
                readonly clock_skew_ms: number;
                readonly problem: string | null;
            };
            readonly resize?: {
                readonly from: number;
                readonly to: number;
                readonly slots_moved: number;
                readonly slots_left: number;
                readonly bytes_left: number;
                readonly max_slot_bytes: number;
                readonly max_movable_bytes: number;
                readonly heavy_slots: readonly {
                    readonly slot: number;
                    readonly partition: number;
                    readonly bytes: number;
                }[];
                readonly accepted_slots: readonly {
                    readonly slot: number;
                    readonly partition: number;
                    readonly bytes: number;
                }[];
                readonly waiting_for?: string;
                readonly refusal?: string;
            };
            readonly operation?: {
                readonly id: string;
                readonly kind: string;
                readonly node: number | null;
                readonly replicas?: number;
                /** @enum {unknown} */
                readonly state: "pending" | "running" | "done" | "failed" | "cancelled";
                readonly done: number;
                readonly total: number;
                readonly bytes: number;
                readonly plan: readonly {
                    readonly partition: number;
                    readonly from: number | null;
                    readonly to: number | null;
                    readonly reason: string;
                    readonly state: string;
                    /** @default waiting */
                    readonly stage: string;
                    /** @default 0 */
                    readonly percent: number;
                    /** @default null */
                    readonly obstacle: string | null;
                    /** @default null */
                    readonly waits_for: number | null;
                }[];
                readonly resize?: {
                    readonly from: number;
                    readonly to: number;
                    readonly slots_moved: number;
                    readonly slots_left: number;
                    readonly bytes_left: number;
                    readonly max_slot_bytes: number;
                    readonly max_movable_bytes: number;
                    readonly heavy_slots: readonly {
                        readonly slot: number;
                        readonly partition: number;
                        readonly bytes: number;
                    }[];
                    readonly accepted_slots: readonly {
                        readonly slot: number;
                        readonly partition: number;
                        readonly bytes: number;
                    }[];
                    readonly waiting_for?: string;
                    readonly refusal?: string;
                };
                readonly error: string | null;
                /** Format: date-time */
                readonly started: string;
                /** Format: date-time */
                readonly finished: string | null;
            };
        };
        readonly ClusterUpdate: {
            readonly name?: string | null;
            readonly label?: string | null;
            /** @enum {unknown} */
            readonly leaders?: "auto" | "spread" | "together" | null;
            readonly max_value_bytes?: number | null;
            readonly replicas?: number | null;
            /** @description 1 to 1024, or auto */
            readonly partitions?: number | string;
            readonly max_slot_bytes?: number | null;
        };
        readonly Load: {
            readonly step_ms: number;
            /** Format: date-time */
            readonly until: string;
            readonly reads: readonly (number | null)[];
            readonly writes: readonly (number | null)[];
            readonly p50_us: readonly (number | null)[];
            readonly p99_us: readonly (number | null)[];
            readonly memory_bytes: readonly (number | null)[];
            readonly max_memory_bytes: number;
            readonly evictions: readonly (number | null)[];
            readonly disk_used_bytes: readonly (number | null)[];
            readonly disk_total_bytes: number;
            readonly nodes: readonly {
                readonly id: number;
                readonly operations: readonly (number | null)[];
            }[];
        };
        readonly Moves: {
            readonly paused: boolean;
            readonly stopped: string | null;
            readonly moves: readonly {
                readonly partition: number;
                readonly from: number | null;
                readonly to: number | null;
                readonly reason: string;
                readonly state: string;
                /** @default waiting */
                readonly stage: string;
                /** @default 0 */
                readonly percent: number;
                /** @default null */
                readonly obstacle: string | null;
                /** @default null */
                readonly waits_for: number | null;
            }[];
        };
        readonly OperationView: {
            readonly id: string;
            readonly kind: string;
            readonly node: number | null;
            readonly replicas?: number;
            /** @enum {unknown} */
            readonly state: "pending" | "running" | "done" | "failed" | "cancelled";
            readonly done: number;
            readonly total: number;
            readonly bytes: number;
            readonly plan: readonly {
                readonly partition: number;
                readonly from: number | null;
                readonly to: number | null;
                readonly reason: string;
                readonly state: string;
                /** @default waiting */
                readonly stage: string;
                /** @default 0 */
                readonly percent: number;
                /** @default null */
                readonly obstacle: string | null;
                /** @default null */
                readonly waits_for: number | null;
            }[];
            readonly resize?: {
                readonly from: number;
                readonly to: number;
                readonly slots_moved: number;
                readonly slots_left: number;
                readonly bytes_left: number;
                readonly max_slot_bytes: number;
                readonly max_movable_bytes: number;
                readonly heavy_slots: readonly {
                    readonly slot: number;
                    readonly partition: number;
                    readonly bytes: number;
                }[];
                readonly accepted_slots: readonly {
                    readonly slot: number;
                    readonly partition: number;
                    readonly bytes: number;
                }[];
                readonly waiting_for?: string;
                readonly refusal?: string;
            };
            readonly error: string | null;
            /** Format: date-time */
            readonly started: string;
            /** Format: date-time */
            readonly finished: string | null;
        };
        readonly Nodes: {
            readonly nodes: readonly {
                readonly id: number;
                readonly address: string;
                /** @enum {unknown} */
                readonly state: "up" | "down" | "joining" | "draining" | "removed";
                readonly zone: string | null;
                readonly weight: number;
                readonly version: string | null;
                readonly leaders: number;
                readonly replicas: number;
                readonly loading?: number;
                readonly memory_bytes: number;
                readonly max_memory_bytes?: number;
                readonly maxmemory_policy?: string;
                readonly evicted_keys?: number;
                readonly makes_room?: boolean;
                readonly engines?: number;
                readonly disk: {
                    /** @enum {unknown} */
                    readonly state: "ok" | "slow" | "failed" | "full";
                    readonly free_bytes: number;
                    readonly fsync_p99_us: number;
                    readonly total_bytes: number;
                };
                readonly last_seen_ms: number | null;
                readonly operations: number | null;
            }[];
        };
        readonly NewNode: {
            readonly address: string;
            readonly id?: number | null;
            readonly zone?: string | null;
            readonly weight?: number | null;
        };
        readonly NodeChange: {
            readonly zone?: string | null;
            readonly weight?: number | null;
        };
        readonly Operations: {
            readonly operations: readonly {
                readonly id: string;
                readonly kind: string;
                readonly node: number | null;
                readonly replicas?: number;
                /** @enum {unknown} */
                readonly state: "pending" | "running" | "done" | "failed" | "cancelled";
                readonly done: number;
                readonly total: number;
                readonly bytes: number;
                readonly plan: readonly {
                    readonly partition: number;
                    readonly from: number | null;
                    readonly to: number | null;
                    readonly reason: string;
                    readonly state: string;
                    /** @default waiting */
                    readonly stage: string;
                    /** @default 0 */
                    readonly percent: number;
                    /** @default null */
                    readonly obstacle: string | null;
                    /** @default null */
                    readonly waits_for: number | null;
                }[];
                readonly resize?: {
                    readonly from: number;
                    readonly to: number;
                    readonly slots_moved: number;
                    readonly slots_left: number;
                    readonly bytes_left: number;
                    readonly max_slot_bytes: number;
                    readonly max_movable_bytes: number;
                    readonly heavy_slots: readonly {
                        readonly slot: number;
                        readonly partition: number;
                        readonly bytes: number;
                    }[];
                    readonly accepted_slots: readonly {
                        readonly slot: number;
                        readonly partition: number;
                        readonly bytes: number;
                    }[];
                    readonly waiting_for?: string;
                    readonly refusal?: string;
                };
                readonly error: string | null;
                /** Format: date-time */
                readonly started: string;
                /** Format: date-time */
                readonly finished: string | null;
            }[];
        };
        readonly Partitions: {
            readonly partitions: readonly {
                readonly id: number;
                readonly slots: [
                    number,
                    number
                ];
                readonly leader: number | null;
                readonly term: number;
                readonly commit: number;
                readonly keys: number;
                readonly bytes: number;
                /** @enum {unknown} */
                readonly state: "ok" | "no-leader" | "under-replicated" | "moving";
                readonly replicas: readonly {
                    readonly node: number;
                    /** @enum {unknown} */
                    readonly role: "leader" | "follower" | "candidate" | "learner";
                    readonly match: number;
                    readonly applied: number;
                    readonly lag: number;
                    /** @enum {unknown} */
                    readonly state: "ok" | "catching-up" | "quarantined" | "down";
                }[];
                readonly transactions?: number;
                readonly waiting?: number;
            }[];
        };
        /** @description The command name and arguments */
        readonly Command: [
            (string | number | boolean) | {
                readonly base64: string;
            },
            ...((string | number | boolean) | {
                readonly base64: string;
            })[]
        ];
        readonly CommandReply: {
            readonly result: string | number | readonly unknown[] | null;
            /** @constant */
            readonly encoding?: "base64";
        };
        readonly Commands: readonly components["schemas"]["Command"][];
        readonly CommandReplies: readonly {
            readonly result?: string | number | readonly unknown[] | null;
            /** @constant */
            readonly encoding?: "base64";
            readonly error?: string;
        }[];
        readonly Keyspaces: {
            readonly keyspaces: readonly {
                readonly name: string;
                readonly partition: number;
                readonly leader: number | null;
                readonly revision: number;
                readonly compacted: number;
                readonly keys: number;
                readonly versions: number;
                readonly leases: number;
                readonly bytes: number;
            }[];
        };
        readonly KeyspaceRevision: {
            readonly revision: number;
        };
        readonly KeyspaceAccess: {
            readonly name: string;
            readonly private: boolean;
            readonly users: readonly {
                readonly name: string;
                readonly read: string;
                readonly write: string;
                readonly roles: readonly string[] | null;
                readonly administrator: boolean;
                readonly anonymous: boolean;
            }[];
        };
        readonly KeyspaceAccessChange: {
            readonly private: boolean;
        };
        readonly ImportPart: {
            /** @default null */
            readonly id?: string | null;
            /** @default null */
            readonly leases?: readonly {
                readonly id: number;
                readonly ttl: number;
            }[] | null;
            /** @default null */
            readonly keys?: readonly {
                readonly key: string;
                readonly value: string;
                readonly create_revision: number;
                readonly mod_revision: number;
                readonly version: number;
                /** @default 0 */
                readonly lease?: number;
            }[] | null;
            /** @default null */
            readonly revision?: number | null;
            /** @default false */
            readonly replace?: boolean;
            /** @default false */
            readonly private?: boolean;
        };
        readonly ImportState: {
            readonly id: string;
            readonly revision: number | null;
        };
        readonly Events: {
            readonly events: readonly {
                readonly id: string;
                /** Format: date-time */
                readonly time: string;
                /** @enum {unknown} */
                readonly kind: "cluster" | "data" | "access";
                /** @enum {unknown} */
                readonly level: "info" | "warn" | "bad";
                readonly code: string | null;
                readonly node: number | null;
                readonly what: string;
                readonly user: string | null;
                readonly from: string | null;
            }[];
            readonly next: string | null;
        };
        readonly HotKeys: {
            readonly received_by: number | null;
            readonly duration_ms: number;
            readonly commands: number;
            readonly exact: boolean;
            readonly keys: readonly {
                readonly key: {
                    readonly database: number;
                    readonly name: string;
                    /** @default null */
                    readonly encoding?: string;
                };
                readonly partition: number;
                readonly commands: number;
                readonly writes: number;
                readonly bytes: number;
                readonly time_us: number;
            }[];
            readonly hints: readonly {
                readonly code: string;
                readonly title: string;
                readonly observed: string;
                readonly advice: string;
                readonly keys: readonly {
                    readonly database: number;
                    readonly name: string;
                    /** @default null */
                    readonly encoding?: string;
                }[];
            }[];
        };
        readonly Listing: {
            /** @description Pass this as `after` to get the next page; null on the last page */
            readonly next: string | null;
            readonly items: readonly ({
                /** @description The key, as text or base64 */
                readonly key: string;
                /**
                 * @description Present if the key is base64-encoded because it is not text
                 * @constant
                 */
                readonly key_encoding?: "base64";
                /** @description With `preview`: the size of the complete value in bytes */
                readonly size?: number;
                /** @description The value, as text or base64; absent with `keys_only` or if `type` is present */
                readonly value?: string;
                /** @enum {unknown} */
                readonly encoding?: "utf8" | "base64";
                /**
                 * @description Present in listings if the value is not a string
                 * @enum {unknown}
                 */
                readonly type?: "list" | "set" | "zset" | "hash" | "stream" | "ReJSON-RL";
                /** @description The number of elements or stream entries; absent for a JSON document */
                readonly elements?: number;
                readonly revision: number;
                /** @description Milliseconds until the key expires; null if it never expires */
                readonly ttl: number | null;
            } | {
                readonly prefix: string;
                /** @constant */
                readonly prefix_encoding?: "base64";
            })[];
        };
        readonly Count: {
            readonly keys: number;
            readonly bytes: number;
            readonly expiring: number;
            readonly complete: boolean;
        };
        readonly Increment: {
            readonly revision: number;
            readonly value: number;
        };
        readonly Delete: {
            readonly deleted: number;
            readonly revision: number | null;
        };
        readonly Clear: {
            readonly deleted: number;
        };
        readonly Lock: {
            readonly token: number | null;
            readonly owner: string | null;
            readonly ttl: number | null;
        };
        readonly HeldLock: {
            readonly token: number;
            readonly ttl: number;
        };
        readonly ReleasedLock: {
            readonly released: boolean;
        };
        readonly MemoryReport: {
            readonly complete: boolean;
            readonly exact: boolean;
            readonly progress: number;
            readonly measured_keys: number;
            readonly total_keys: number | null;
            readonly total_bytes: number | null;
            readonly prefixes: readonly {
                readonly prefix: {
                    readonly database: number;
                    readonly name: string;
                    /** @default null */
                    readonly encoding?: string;
                };
                readonly depth: number;
                readonly wildcard: boolean;
                readonly types: readonly string[];
                readonly usage: {
                    readonly keys: number;
                    readonly bytes: number;
                    readonly margin_bytes: number | null;
                    readonly keys_without_ttl: number;
                    readonly bytes_without_ttl: number;
                    readonly measured_keys: number;
                };
            }[];
            readonly types: readonly {
                readonly type: string;
                readonly usage: {
                    readonly keys: number;
                    readonly bytes: number;
                    readonly margin_bytes: number | null;
                    readonly keys_without_ttl: number;
                    readonly bytes_without_ttl: number;
                    readonly measured_keys: number;
                };
            }[];
            readonly largest: readonly {
                readonly key: {
                    readonly database: number;
                    readonly name: string;
                    /** @default null */
                    readonly encoding?: string;
                };
                readonly type: string;
                readonly bytes: number;
                readonly elements: number | null;
                readonly ttl_ms: number | null;
            }[];
            readonly indexes: readonly {
                readonly name: {
                    readonly database: number;
                    readonly name: string;
                    /** @default null */
                    readonly encoding?: string;
                };
                readonly keys: number;
                readonly bytes: number;
                readonly vector_bytes: number;
            }[] | null;
        };
        /** @description The data of a `ready` event */
        readonly StreamReady: Record<string, never>;
        /** @description The data of a `command` event */
        readonly MonitoredCommand: {
            readonly time_us: number;
            readonly database: number;
            readonly client: string;
            readonly command: readonly string[];
            /**
             * @description Present if all strings in `command` are base64-encoded
             * @constant
             */
            readonly encoding?: "base64";
        };
        /** @description The data of an `end` event */
        readonly StreamEnd: {
            /** @enum {unknown} */
            readonly reason: "access-revoked" | "too-slow" | "messages-lost" | "killed" | "stopping" | "internal-error";
        };
        readonly Restore: {
            readonly cluster?: string | null;
            /** @description Either a time such as 2026-03-04T05:06:07Z, or a relative one such as -30m, -12h or -1d */
            readonly at?: string | null;
            readonly prefix?: string | null;
            readonly into?: string | null;
            readonly encoding?: string | null;
            /** @default false */
            readonly replace?: boolean;
            /** @default false */
            readonly users?: boolean;
            /** @default null */
            readonly point?: string | null;
            /** @default null */
            readonly keyspace?: string | null;
            /** @default null */
            readonly etcd?: boolean | null;
            /** @default null */
            readonly database?: number | null;
            /** @default null */
            readonly pattern?: string | null;
            /** @default null */
            readonly missing?: boolean | null;
            /** @default null */
            readonly resume?: boolean | null;
        };
        readonly Restored: {
            readonly cluster: string;
            /** Format: date-time */
            readonly time: string;
            readonly written: number;
            readonly users: number;
            readonly keys: number;
            readonly deleted: number;
            readonly user_names: readonly string[];
            readonly dry_run: boolean;
            readonly point: string | null;
            readonly exact: boolean;
            readonly undo_point: string | null;
            readonly undo_problem: string | null;
            /** @default null */
            readonly keyspaces?: readonly string[];
            /** @default null */
            readonly evicted?: number;
            /** @default null */
            readonly kept?: number;
            /** @default null */
            readonly kept_settings?: readonly string[];
            /** @default null */
            readonly lost_settings?: readonly string[];
            /** @default null */
            readonly overwritten?: number;
        };
        readonly Session: {
            readonly user: string;
            readonly rules: readonly string[];
            readonly may: readonly ("read" | "write" | "delete" | "watch" | "see" | "admin" | "users" | "backups" | "clients" | "disconnect" | "monitor" | "subscribe" | "publish")[];
            readonly logged_in: boolean;
            readonly token?: string;
        };
        readonly NewSession: {
            readonly user?: string | null;
            readonly password?: string | null;
            readonly secret?: string | null;
            readonly link?: string | null;
        };
        readonly PasswordChange: {
            readonly current_password: string;
            readonly new_password: string;
        };
        readonly ChangedPassword: {
            readonly changed: boolean;
        };
        readonly SessionToken: {
            readonly token: string | null;
        };
        readonly EndedSessions: {
            readonly ended: boolean;
        };
        readonly Slow: {
            readonly threshold_us: number;
            readonly requests: readonly {
                readonly id: number;
                /** Format: date-time */
                readonly time: string;
                readonly operation: string;
                readonly description: string;
                readonly partition: number;
                readonly node: number;
                readonly asked_by: string;
                readonly duration_us: number;
                readonly stages: readonly {
                    readonly stage: string;
                    readonly us: number;
                }[];
            }[];
            readonly received_by: number | null;
        };
        readonly Site: {
            readonly role: string;
            readonly standby?: {
                /** @enum {unknown} */
                readonly state: "connecting" | "copying" | "following" | "failing" | "diverged" | "taking-over";
                readonly primary: string;
                /** Format: date-time */
                readonly data_until: string | null;
                readonly lag_ms: number | null;
                readonly clock_skew_ms: number;
                readonly problem: string | null;
            };
            readonly primary_id?: string;
            readonly loading?: boolean;
            readonly writes?: number;
            readonly took_over?: {
                /** Format: date-time */
                readonly time: string;
                readonly from: string | null;
                readonly lossless: boolean;
                /** Format: date-time */
                readonly data_until: string | null;
            };
            readonly unnotified?: string;
            readonly users?: boolean;
            /** Format: date-time */
            readonly time?: string;
        };
        readonly Follow: {
            readonly primary?: readonly string[] | null;
            readonly user?: string | null;
            readonly secret?: string | null;
            readonly tls?: boolean | null;
            readonly ca?: string | null;
            readonly self?: readonly string[] | null;
            readonly replace?: boolean | null;
            readonly users?: boolean | null;
        };
        readonly Promote: {
            readonly detach?: boolean | null;
            readonly accept_incomplete?: boolean | null;
        };
        /** @description The data of a `message` event */
        readonly ChannelMessage: {
            readonly channel: string;
            /** @constant */
            readonly channel_encoding?: "base64";
            readonly pattern?: string;
            /** @constant */
            readonly pattern_encoding?: "base64";
            /** @constant */
            readonly shard?: true;
            readonly value: string;
            /** @enum {unknown} */
            readonly encoding: "utf8" | "base64";
        };
        readonly Traffic: {
            readonly received_by: number | null;
            readonly duration_ms: number;
            readonly requests: readonly {
                readonly name: string;
                readonly calls: number;
                readonly mean_us: number | null;
                readonly p99_us: number | null;
            }[];
            readonly commands: readonly {
                readonly name: string;
                readonly calls: number;
                readonly mean_us: number | null;
                readonly p99_us: number | null;
                readonly blocking: boolean;
            }[];
            readonly hints: readonly {
                readonly code: string;
                readonly title: string;
                readonly observed: string;
                readonly advice: string;
                readonly keys: readonly {
                    readonly database: number;
                    readonly name: string;
                    /** @default null */
                    readonly encoding?: string;
                }[];
            }[];
        };
        readonly Users: {
            readonly users: readonly {
                readonly name: string;
                readonly enabled: boolean;
                /** @enum {string|null} */
                readonly role: "admin" | "reader" | "standby" | "writer" | null;
                readonly prefixes: readonly string[] | null;
                readonly rules: readonly string[];
                readonly secrets: readonly {
                    readonly name: string;
                    /** Format: date-time */
                    readonly made: string | null;
                    /** Format: date-time */
                    readonly ends: string | null;
                    /** Format: date-time */
                    readonly last_used: string | null;
                }[];
                readonly has_password: boolean;
                readonly limits: {
                    /** @default 0 */
                    readonly requests: number;
                    /** @default 0 */
                    readonly bytes: number;
                    /** @default 0 */
                    readonly connections: number;
                };
                /** @default null */
                readonly etcd_roles?: readonly string[];
            }[];
        };
        readonly NewUser: {
            readonly name: string;
            readonly secret?: {
                readonly name?: string | null;
                /** @description Milliseconds, or text such as 30s */
                readonly ttl?: number | string;
            } | null;
            readonly no_secret?: boolean;
            readonly enabled?: boolean | null;
            /** @enum {string|null} */
            readonly role?: "admin" | "reader" | "standby" | "writer" | null;
            readonly prefixes?: readonly string[] | null;
            readonly rules?: readonly string[] | null;
            readonly limits?: {
                /** @default 0 */
                readonly requests?: number;
                /** @default 0 */
                readonly bytes?: number;
                /** @default 0 */
                readonly connections?: number;
            } | null;
            readonly password?: string | null;
        };
        readonly MadeUser: {
            readonly user: {
                readonly name: string;
                readonly enabled: boolean;
                /** @enum {string|null} */
                readonly role: "admin" | "reader" | "standby" | "writer" | null;
                readonly prefixes: readonly string[] | null;
                readonly rules: readonly string[];
                readonly secrets: readonly {
                    readonly name: string;
                    /** Format: date-time */
                    readonly made: string | null;
                    /** Format: date-time */
                    readonly ends: string | null;
                    /** Format: date-time */
                    readonly last_used: string | null;
                }[];
                readonly has_password: boolean;
                readonly limits: {
                    /** @default 0 */
                    readonly requests: number;
                    /** @default 0 */
                    readonly bytes: number;
                    /** @default 0 */
                    readonly connections: number;
                };
                /** @default null */
                readonly etcd_roles?: readonly string[];
            };
            readonly secret: string | null;
        };
        readonly User: {
            readonly name: string;
            readonly enabled: boolean;
            /** @enum {string|null} */
            readonly role: "admin" | "reader" | "standby" | "writer" | null;
            readonly prefixes: readonly string[] | null;
            readonly rules: readonly string[];
            readonly secrets: readonly {
                readonly name: string;
                /** Format: date-time */
                readonly made: string | null;
                /** Format: date-time */
                readonly ends: string | null;
                /** Format: date-time */
                readonly last_used: string | null;
            }[];
            readonly has_password: boolean;
            readonly limits: {
                /** @default 0 */
                readonly requests: number;
                /** @default 0 */
                readonly bytes: number;
                /** @default 0 */
                readonly connections: number;
            };
            /** @default null */
            readonly etcd_roles?: readonly string[];
        };
        readonly UserChange: {
            readonly enabled?: boolean | null;
            /** @enum {string|null} */
            readonly role?: "admin" | "reader" | "standby" | "writer" | null;
            readonly prefixes?: readonly string[] | null;
            readonly rules?: readonly string[] | null;
            readonly limits?: {
                /** @default 0 */
                readonly requests?: number;
                /** @default 0 */
                readonly bytes?: number;
                /** @default 0 */
                readonly connections?: number;
            } | null;
            readonly password?: string | null;
        };
        readonly NewSecret: {
            readonly name?: string | null;
            /** @description Milliseconds, or text such as 30s */
            readonly ttl?: number | string;
        };
        readonly MadeSecret: {
            readonly name: string;
            readonly secret: string;
            /** Format: date-time */
            readonly ends: string | null;
        };
        /** @description The data of a `put`, `delete` or `expire` event */
        readonly WatchChange: {
            readonly value: string | null;
            /** @enum {unknown} */
            readonly encoding: "utf8" | "base64" | null;
            /** @constant */
            readonly evicted?: true;
            readonly revision: number;
            readonly partition: number;
            /** @description An ID shared by all changes of one cross-partition transaction */
            readonly transaction?: string;
            readonly key: string;
            /** @constant */
            readonly key_encoding?: "base64";
            readonly ttl: number | null;
        };
        /** @description The data of an `edit` event */
        readonly WatchEdit: {
            /** @enum {unknown} */
            readonly type: "list" | "set" | "zset" | "hash" | "stream" | "ReJSON-RL";
            /**
             * @description Present if `done` lists only some of the command's changes
             * @constant
             */
            readonly more?: true;
            readonly done: readonly {
                /** @enum {unknown} */
                readonly op: "insert" | "set" | "remove" | "put" | "take" | "clear" | "add" | "trim" | "deadline" | "persist" | "expire";
                /**
                 * @description Present if all names and values in this object are base64-encoded
                 * @constant
                 */
                readonly encoding?: "base64";
                readonly index?: number;
                readonly count?: number;
                readonly field?: string;
                readonly member?: string;
                readonly value?: string;
                readonly score?: number | string;
                readonly deadline_ms?: number;
                /** @enum {unknown} */
                readonly part?: "entry" | "counters" | "group" | "consumer" | "pending" | "idempotency" | "produced";
                readonly id?: string;
                readonly fields?: readonly string[];
                readonly last_id?: string;
                readonly max_deleted_id?: string;
                readonly entries_added?: number;
                readonly group?: string;
                readonly entries_read?: number | null;
                readonly consumer?: string;
                readonly seen_ms?: number;
                readonly delivered_ms?: number;
                readonly deliveries?: number;
                readonly active_ms?: number;
                readonly producer?: string;
                readonly message?: string;
                readonly duration_seconds?: number;
                readonly max_messages?: number;
                readonly added?: number;
                readonly duplicates?: number;
            }[];
            readonly revision: number;
            readonly partition: number;
            /** @description An ID shared by all changes of one cross-partition transaction */
            readonly transaction?: string;
            readonly key: string;
            /** @constant */
            readonly key_encoding?: "base64";
            readonly ttl: number | null;
        };
        /** @description The data of a `flush` event */
        readonly WatchFlush: {
            readonly revision: number;
            readonly partition: number;
            /** @description An ID shared by all changes of one cross-partition transaction */
            readonly transaction?: string;
        };
        /** @description The data of a `gap` event */
        readonly WatchGap: {
            readonly partition: number;
            readonly from: number;
            readonly to: number;
            /** @enum {unknown} */
            readonly reason: "history" | "epoch";
        };
        /** @description The data of a `progress` event */
        readonly WatchProgress: Record<string, never>;
    };
    responses: never;
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type $defs = Record<string, never>;
export type operations = Record<string, never>;

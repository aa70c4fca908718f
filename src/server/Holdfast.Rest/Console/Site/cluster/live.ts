import { readCluster, type ClusterBody } from '../api/cluster.js';
import { NoAnswer } from '../api/problem.js';
import { currentBase, home, learnBases, returnHome } from '../api/nodes.js';
import { isHomeUsable } from '../api/session.js';
import { readAll, type Cluster } from './cluster.js';

const REST_MS = 2000;
/** Large clusters are asked more seldom, so that an open tab never takes more than a twentieth of a connection. */
const REST_OVER_WORK = 20;
/** Nodes that are merely slow are asked again before what the page shows is long over. */
const LONGEST_REST_MS = 10_000;
const PATIENCE_MS = 3000;
/** The cluster's summary is small at any size, so it is checked often, whatever the full state costs. */
const CHECK_MS = 1000;
/** After a check has taken this long, the page no longer claims that the cluster is healthy. */
const OVERDUE_MS = 1500;

export interface Live {
  /** What was last heard; null until then. */
  readonly cluster: Cluster | null;
  /** Why nothing new is heard; null while all is well. */
  readonly failure: unknown;
  /** Since when no node has answered. */
  readonly silentSince: Date | null;
  /** When the page had to leave the node that it came from. */
  readonly leftHome: Date | null;
  /** Whether the last check of `cluster` has failed, or is overdue. */
  readonly isUnconfirmed: boolean;
}

let live: Live = { cluster: null, failure: null, silentSince: null, leftHome: null, isUnconfirmed: false };
let timer = 0;
let reading: Promise<void> | null = null;
let isChecking = false;
let isTryingHome = false;
let tell: () => void = () => undefined;

export const now = (): Live => live;

/** Asks again and again while the page is seen, and calls `changed` after each answer. */
export function follow(changed: () => void): void {
  tell = changed;
  document.addEventListener('visibilitychange', () => void refresh());
  void refresh();
  setInterval(() => void check(), CHECK_MS);
}

/** Asks at once. */
export async function refresh(): Promise<void> {
  if (document.hidden) return;
  reading ??= read();
  await reading;
}

const summaryOf = ({ health, problems }: ClusterBody): string => `${health} ${problems.map(({ code, node }) => `${code} ${node}`)}`;

/** Reads the full state ahead of its turn if the cluster's health or problems have changed. */
async function check(): Promise<void> {
  if (document.hidden || isChecking || !live.cluster || live.silentSince) return;
  isChecking = true;
  const overdue = setTimeout(() => setUnconfirmed(true), OVERDUE_MS);
  const about = await readCluster({ patienceMs: PATIENCE_MS }).catch(() => null);
  const isShown = (): boolean => about !== null && live.cluster !== null && summaryOf(about) === summaryOf(live.cluster.about);
  if (!isShown()) await refresh();
  clearTimeout(overdue);
  isChecking = false;
  setUnconfirmed(!isShown() && live.failure !== null);
}

function setUnconfirmed(isUnconfirmed: boolean): void {
  if (live.isUnconfirmed === isUnconfirmed) return;
  live = { ...live, isUnconfirmed };
  tell();
}

/** Runs beside the reads, so that a node that hangs doesn't delay them. */
async function tryHome(): Promise<void> {
  if (isTryingHome) return;
  isTryingHome = true;
  if (await isHomeUsable()) returnHome();
  isTryingHome = false;
}

async function read(): Promise<void> {
  clearTimeout(timer);
  const began = performance.now();
  try {
    const cluster = await readAll({ patienceMs: PATIENCE_MS });
    learnBases(cluster.nodes.map((node) => node.address));
    const leftHome = currentBase() === home ? null : live.leftHome ?? new Date();
    live = { cluster, failure: null, silentSince: null, leftHome, isUnconfirmed: false };
    if (leftHome) void tryHome();
  } catch (failure) {
    live = { ...live, failure, silentSince: failure instanceof NoAnswer ? live.silentSince ?? live.cluster?.heard ?? new Date() : null };
  }

  reading = null;
  const rest = live.failure === null ? Math.min(LONGEST_REST_MS, (performance.now() - began) * REST_OVER_WORK) : 0;
  timer = setTimeout(() => void refresh(), Math.max(REST_MS, rest));
  tell();
}

import type { ProblemBody } from '../api/cluster.js';
import { currentBase } from '../api/nodes.js';
import { bytes, clock, list, num, plural, sentence, span } from '../view/text.js';
import type { Cluster } from './cluster.js';
import { lossOf, partitionsStopped, remedy, startFirst, whatMoves } from './outage.js';

/** A problem as a person needs it: what, its effect, what to do, and what happens by itself. */
export interface Trouble {
  readonly key: string;
  readonly level: 'warn' | 'bad';
  readonly title: string;
  readonly effect?: string;
  readonly fix: string;
  readonly command?: string;
  readonly itself?: string;
  readonly acts: readonly (readonly [text: string, href: string])[];
}

/** `standsAlone`: the title can't be continued with "since", so the time gets a sentence of its own. */
type Told = Partial<Omit<Trouble, 'key'>> & { readonly standsAlone?: true };
type Tell = (cluster: Cluster, problem: ProblemBody, node: number) => Told;

/** The worst first, and what one has to do first before the rest. */
export const troublesOf = (cluster: Cluster): readonly Trouble[] =>
  cluster.problems.map((problem) => describe(cluster, problem)).sort((a, b) => Number(b.level === 'bad') - Number(a.level === 'bad'));

const moreMemory = (cluster: Cluster, node: number): string =>
  `${cluster.node(node)?.maxmemory_policy ? 'Eviction is not freeing memory: check each node’s `--maxmemory-policy`. ' : ''}Delete keys, start the node with a higher \`--max-memory\`, or add a node.`;

function describe(cluster: Cluster, problem: ProblemBody): Trouble {
  const { code, node, what } = problem;
  const told = TELL[code]?.(cluster, problem, node ?? -1) ?? {};
  const since = new Date(problem.since);
  const [time, age] = [clock(since, { seconds: false }), span(Date.now() - since.getTime())];
  return {
    key: `${code} ${node ?? what}`,
    level: 'warn',
    fix: sentence(problem.do),
    acts: node === undefined ? [] : [[`Show node ${node}`, `#/nodes?node=${node}`]],
    // What is long stands below a short title.
    ...(told.title && !told.effect && { effect: sentence(what) }),
    ...told,
    title: told.title && !told.standsAlone ? `${told.title} since ${time} (${age})`
      : `${told.title ?? sentence(what).slice(0, -1)}. First reported at ${time} (${age} ago)`,
  };
}

/** The codes of docs/reference/errors.md, "Cluster problem codes". One that is not here is told in the server's words. */
const TELL: Readonly<Record<string, Tell>> = {
  'node-down': (cluster, _, node) => ({
    title: `Node ${node} has been unreachable`,
    effect: lossOf(cluster, node),
    fix: `Restart Holdfast on \`${cluster.node(node)?.address ?? `node ${node}`}\`. If it is already running, `
      + 'check its log and its network connection to the other nodes.',
    itself: `The node catches up once it is back. ${whatMoves(cluster, node)}`,
    acts: [[`Show node ${node}`, `#/nodes?node=${node}`], ['Replace a lost disk…', `#/nodes?plan=replace&node=${node}`]],
  }),
  'no-leader': (cluster) => ({
    level: 'bad',
    title: `${partitionsStopped(cluster)} had no leader`,
    effect: 'Their keys can’t be read or written. Writes fail with `not-applied` and are safe to retry. '
      + 'No acknowledged write is lost as long as the disks are intact.',
    fix: remedy(cluster) ?? 'Wait a few seconds for an election. If the problem persists, '
      + 'check the logs of the nodes that hold these partitions.',
    itself: startFirst(cluster) === null
      ? `A partition usually elects a leader within a second${cluster.loading.length > 0 ? ' after it is loaded' : ''}.`
      : 'The partitions elect leaders about a second after the nodes are back.',
    acts: [['Show the partitions', `#/partitions?p=${cluster.withoutLeader[0]?.id ?? 0}`]],
  }),
  'no-majority': (cluster) => {
    const up = cluster.nodes.filter((node) => node.state === 'up' || node.state === 'draining').length;
    const joined = cluster.nodes.filter((node) => node.state !== 'joining').length;
    const missing = Math.max(1, Math.floor(joined / 2) + 1 - up);
    const down = list(cluster.nodes.filter((node) => node.state === 'down').map((node) => String(node.id)));
    return {
      level: 'bad',
      title: `The node serving this page can reach only ${up} of ${joined} nodes, including itself`,
      standsAlone: true,
      effect: 'Nodes, users and the placement of partitions can’t be changed.',
      fix: `Start at least ${missing === 1 ? 'one' : missing} of the unreachable nodes (${down}). If they are running, fix the network: `
        + 'those nodes may still be serving clients without this node.',
      itself: 'Changes are possible again about a second after a majority of the nodes is up.',
      acts: [['Show the nodes', '#/nodes']],
    };
  },
  'no-system-leader': () => ({
    title: 'The system group, which stores the cluster’s metadata, has had no leader',
    effect: 'Keys can be read and written. Nodes, users and the placement of partitions can’t be changed.',
    fix: 'Wait a few seconds for an election. If the problem persists, check the node logs.',
    itself: 'The nodes usually elect a leader of the system group within a second.',
  }),
  'disk-full': (cluster, _, node) => ({
    level: 'bad',
    title: `The disk of node ${node} has been nearly full`,
    effect: `Writes to the ${plural(cluster.node(node)?.leaders ?? 0, 'partition')} that it leads fail with \`disk-full\`, and are not applied. Reads and deletes work.`,
    fix: `Add disk space or delete keys. Free space: ${bytes(cluster.node(node)?.disk.free_bytes ?? 0)}.`,
    itself: 'Writes are accepted again as soon as space is free. Deleting keys frees space only after the node writes new snapshots.',
  }),
  'disk-slow': (cluster, _, node) => ({
    title: `The disk of node ${node} has been slow`,
    effect: `The p99 sync time is ${num(Math.round((cluster.node(node)?.disk.fsync_p99_us ?? 0) / 1000))} ms. `
      + 'Writes continue as long as a majority of the nodes keep up.',
    fix: 'Check what else is using that disk. If it is failing, drain the node.',
    acts: [[`Show node ${node}`, `#/nodes?node=${node}`], [`Drain node ${node}…`, `#/nodes?plan=drain&node=${node}`]],
  }),
  'memory-full': (cluster, _, node) => ({
    level: 'bad',
    title: `Node ${node} has been at its memory limit of ${bytes(cluster.node(node)?.max_memory_bytes ?? 0)}`,
    effect: `Writes that add data to the ${plural(cluster.heldBy(node).length, 'partition')} that it holds fail with \`memory-full\`, and are not applied. Reads and deletes work.`,
    fix: moreMemory(cluster, node),
    itself: 'Writes are accepted again as soon as memory is free.',
    acts: [[`Show node ${node}`, `#/nodes?node=${node}`], ['Add a node…', '#/nodes?plan=add']],
  }),
  'memory-nearly-full': (cluster, _, node) => ({
    title: `Node ${node} has used over 90 % of its memory limit of ${bytes(cluster.node(node)?.max_memory_bytes ?? 0)}`,
    effect: 'Requests are not affected yet. When the node reaches the limit, writes that add data are rejected.',
    fix: moreMemory(cluster, node),
    acts: [[`Show node ${node}`, `#/nodes?node=${node}`], ['Add a node…', '#/nodes?plan=add']],
  }),
  'policies-differ': () => ({ title: 'The nodes have had different eviction policies', acts: [['Show the nodes', '#/nodes']] }),
  'replicas-missing': () => ({
    title: 'Replicas have been missing',
    itself: 'The missing replicas are rebuilt from the remaining replicas unless moves are paused.',
    acts: [['Show the partitions', '#/partitions']],
  }),
  'keys-locked': () => ({
    level: 'bad',
    title: 'Keys are locked by transactions that are waiting for their coordinating partition',
    standsAlone: true,
    effect: 'Reads and writes of these keys wait until they time out.',
    itself: 'The keys are unlocked when that partition has a leader and has finished the transactions.',
  }),
  'replica-differs': () => ({
    title: 'A replica’s data differs from the other replicas',
    standsAlone: true,
    itself: 'This replica is being rebuilt from the other replicas, which serve the partition in the meantime.',
  }),
  'replica-rebuilt': () => ({
    title: 'A replica was rebuilt because its data differed from the other replicas',
    standsAlone: true,
    itself: 'This notice disappears ten minutes after the rebuild.',
  }),
  'replica-differs-again': () => ({
    title: 'A replica’s data has diverged from the other replicas for the third time',
    standsAlone: true,
    itself: 'The other replicas serve the partition. '
      + 'The differing replica still votes, but serves no requests until its node is restarted.',
  }),
  'replicas-disagree': () => ({
    level: 'bad',
    title: 'The replicas of a partition hold different data, and no majority of them agrees',
    standsAlone: true,
    command: `holdfast export keys.jsonl --endpoint ${new URL(currentBase()).host}${location.protocol === 'https:' ? ' --tls' : ''}`,
    itself: 'The replicas keep serving requests, so the result of a read depends on which replica is the leader.',
  }),
  'index-failed': () => ({ level: 'bad', title: 'A node has discarded a search index', standsAlone: true }),
  'address-changed': () => ({ title: 'A node is not running at its registered address', standsAlone: true }),
  'setting-ignored': () => ({ title: 'A node is ignoring one of its settings', standsAlone: true }),
  'secret-ignored': () => ({ title: 'A node is ignoring a secret in its configuration', standsAlone: true }),
  'anonymous-refused': () => ({ title: 'A node is refusing the anonymous clients that the cluster allows', standsAlone: true }),
  'unknown-rule': () => ({ title: 'A permission rule names a command that does not exist', standsAlone: true }),
  'fails-on-purpose': () => ({ title: 'A node has been injecting faults for a test' }),
  'older-copy': () => ({
    title: 'A node has been running on an outdated copy of its data',
    itself: 'The node is excluded to protect acknowledged writes. The cluster keeps working if the other nodes form a majority.',
  }),
  'contradiction': () => ({ level: 'bad', title: 'The Raft logs of two nodes conflict', standsAlone: true }),
  'backup-failing': ({ about: { backup } }, { what }) => ({
    title: 'Backups have been failing',
    effect: `${backup?.until ? `Data written after ${clock(new Date(backup.until))}` : 'New data'} is not backed up. ${sentence(what)}`,
    acts: [['Show the backups', '#/backups']],
  }),
  'backup-paused': () => ({ title: 'Backups have been paused', acts: [['Show the backups', '#/backups']] }),
  'restore-unfinished': (_, { what }) => ({
    title: 'A restore has been unfinished',
    effect: sentence(what),
    fix: 'If it is no longer running, resume or abandon it on the Backups screen.',
    acts: [['Show the backups', '#/backups']],
  }),
  'standby-failing': () => ({ level: 'bad', title: 'The standby has been failing', acts: [] }),
  'standby-diverged': () => ({ level: 'bad', title: 'The standby has diverged from its primary', standsAlone: true, acts: [] }),
  'standby-behind': () => ({ title: 'The standby has been behind its primary', acts: [] }),
  'standby-clock-skew': () => ({ title: 'The clocks of the two sites have differed', acts: [] }),
  'other-secret': () => ({ title: 'Two nodes have different cluster secrets', standsAlone: true,
    itself: 'The nodes reject each other’s messages until they have the same secret.' }),
  'no-secret': () => ({
    title: 'A node has been running without the cluster’s secret',
    itself: 'The nodes reject each other’s messages until they have the same secret.',
  }),
  'tls-mode': () => ({ title: 'Two nodes can’t connect because only one of them uses TLS', standsAlone: true }),
  'other-certificate': () => ({ title: 'Two nodes have been refusing each other’s certificates' }),
};

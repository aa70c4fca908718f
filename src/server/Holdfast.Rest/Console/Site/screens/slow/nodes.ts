// Each node knows only the requests that it received, so the screen queries every node and merges the replies.
import type { NodeBody } from '../../api/cluster.js';
import { askJson, askJsonAt, type Question } from '../../api/http.js';
import { baseOf, currentBase, home } from '../../api/nodes.js';
import { NoAnswer } from '../../api/problem.js';
import type { Cluster } from '../../cluster/cluster.js';
import { explain, inset } from '../../parts/failures.js';
import { h, type Child } from '../../view/elements.js';
import { list, rich } from '../../view/text.js';

/** `node` is null for the proxy that serves this page. */
export interface NodeReply<T> { readonly node: number | null; readonly body: T }
export interface NodeFailure { readonly node: number | null; readonly failure: unknown }
export interface Gathered<T> { readonly replies: readonly NodeReply<T>[]; readonly failures: readonly NodeFailure[] }

export const nameOf = (node: number | null): string => (node === null ? 'the proxy' : `node ${node}`);

export async function gather<T extends object>(cluster: Cluster, path: string, question: Question): Promise<Gathered<T>> {
  const base = currentBase();
  const replies = new Map<number | null, T>();
  const failures: NodeFailure[] = [];
  async function askOne(node: NodeBody | undefined): Promise<void> {
    const id = node?.id ?? null;
    try {
      if (node?.state === 'down') throw new Error('The cluster reports it as down.');
      const body = await (node && baseOf(node.address) !== base ? askJsonAt<T>(baseOf(node.address), path, question)
        : askJson<T>(path, question));
      replies.set('received_by' in body ? body.received_by as number | null : id, body);
    } catch (failure) {
      failures.push({ node: id, failure });
    }
  }

  // The page's own address may lead to a proxy, or to a node under another name.
  const isAdvertised = cluster.nodes.some(({ address }) => baseOf(address) === base);
  await Promise.all([...isAdvertised ? [] : [undefined], ...cluster.nodes].map(askOne));
  return {
    replies: [...replies].map(([node, body]) => ({ node, body })).sort(byNode),
    failures: failures.filter(({ node }) => (node === null ? replies.size === 0 : !replies.has(node))).sort(byNode),
  };
}

/** The page's security policy lists the nodes that existed when it was loaded, so only a reload can reach a node that joined later. */
export function reloadForNewNodes(signal: AbortSignal): void {
  addEventListener('securitypolicyviolation', ({ effectiveDirective, blockedURI, originalPolicy }) => {
    if (effectiveDirective !== 'connect-src' || currentBase() !== home) return;
    // In a large cluster, the policy can't list all nodes, and a reload changes nothing.
    const entry = `holdfast.blocked.${new URL(blockedURI).host}`;
    if (sessionStorage.getItem(entry) === originalPolicy) return;
    sessionStorage.setItem(entry, originalPolicy);
    location.reload();
  }, { signal });
}

const byNode = (a: { node: number | null }, b: { node: number | null }): number => (a.node ?? -1) - (b.node ?? -1);

/** Says which nodes are missing from the figures, and why. */
export function missing({ replies, failures }: Gathered<object>): Child {
  if (replies.length === 0 || failures.length === 0) return null;
  const isThroughProxy = replies.some(({ node }) => node === null);
  const groups = new Map<string, string[]>();
  for (const { node, failure } of failures) {
    const reason = isThroughProxy && failure instanceof NoAnswer ? 'A proxy serves this page. Open the console on a node to see all nodes.'
      : reasonOf(failure);
    groups.set(reason, [...groups.get(reason) ?? [], nameOf(node)]);
  }

  return inset('warn', [...groups].map(([reason, names]) => h('span.line', h('b', `Not included: ${list(names)}. `), rich(reason))));
}

function reasonOf(failure: unknown): string {
  if (failure instanceof NoAnswer) return 'No response. The browser must be able to reach the advertised address of each node.';
  return explain(failure);
}

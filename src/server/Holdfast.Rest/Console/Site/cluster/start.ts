import { quote } from '../view/text.js';
import type { Cluster } from './cluster.js';

export interface NewNode {
  /** Where the other nodes reach it; empty while nobody said. */
  readonly address: string;
  readonly id?: number;
  readonly zone?: string;
  readonly weight?: number;
}

/** As many as a new node needs to find one that is up. */
const MOST_JOINED = 3;
const DEFAULT_PORT = '8000';
const SECRET_FILE = 'cluster-secret';

const hostOf = (address: string): string => address.replace(/:\d+$/, '');
export const portOf = (address: string): string => /:(\d+)$/.exec(address)?.[1] ?? DEFAULT_PORT;
export const isLoopback = (address: string): boolean => /^(localhost|127\.[\d.]+|\[::1\])$/.test(hostOf(address));

/** Whether all nodes are on one machine, and a new one can only be there, too. */
export const isLocal = (cluster: Cluster): boolean => cluster.nodes.every((node) => isLoopback(node.address));

/** What to type on a machine, so that a node starts there and joins this cluster. */
export function startOf(cluster: Cluster, { address, id, zone, weight }: NewNode): string {
  const others = cluster.nodes.filter((node) => node.state === 'up' && node.id !== id && node.address !== address).map((node) => node.address).slice(0, MOST_JOINED);
  const parts = [
    'holdfast server', id !== undefined && `--id ${id}`, `--port ${portOf(address)}`, ...reach(cluster, address), zone && `--zone ${quote(zone)}`,
    weight !== undefined && weight !== 1 && `--weight ${weight}`, ...(cluster.about.joining?.flags ?? []).map(quote),
    `--join ${quote(others.join(','))}`,
  ];
  return parts.filter(Boolean).join(' ');
}

/** A node listens on its own machine alone unless it is told otherwise. */
function reach(cluster: Cluster, address: string): readonly string[] {
  const guard = guardOf(cluster);
  if (address === '' ? isLocal(cluster) : isLoopback(address)) return hostOf(address) === 'localhost' || address === '' ? guard : [`--advertise ${quote(address)}`, ...guard];
  return ['--bind ::', `--advertise ${quote(address || `NEW-HOST:${DEFAULT_PORT}`)}`, ...guard, ...(isGuarded(cluster) ? [] : ['--insecure'])];
}

/** The files have to be on its machine; these are names that stand for them. */
function guardOf({ about: { joining } }: Cluster): readonly string[] {
  const isTls = joining ? joining.tls !== 'off' : location.protocol === 'https:';
  return [
    ...(isTls ? ['--tls-cert node.pem --tls-key node.key'] : []),
    ...(joining?.tls === 'require' ? ['--tls require'] : []),
    ...(joining?.authority ? ['--tls-ca ca.pem'] : []),
    ...(joining?.peer_certificate ? [`--peer-certificate ${quote(joining.peer_certificate)}`] : []),
    ...(joining?.cluster_secret ? [`--cluster-secret-file ${SECRET_FILE}`] : []),
  ];
}

/** Else a node refuses to listen beyond its machine, unless it is told that this is meant. */
const isGuarded = ({ about: { joining } }: Cluster): boolean =>
  joining !== undefined && joining.tls !== 'off' && (joining.cluster_secret || joining.peer_certificate !== null);

/** What has to be on the machine first, in a sentence; null where nothing has to. */
export function filesFor({ about: { joining } }: Cluster): string | null {
  const files = [
    ...(joining?.cluster_secret ? [`\`${SECRET_FILE}\`, the file with the cluster’s secret`] : []),
    ...(joining && joining.tls !== 'off' ? ['`node.pem` and `node.key`, a certificate and its key for this machine'] : []),
    ...(joining?.authority ? ['`ca.pem`, the CA certificates that the other nodes trust'] : []),
  ];
  return files.length === 0 ? null : `Copy these files to that machine first: ${files.join('; ')}.`;
}

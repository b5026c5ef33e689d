/**
 * A real etcd cluster on this machine, for tests and for trying things out.
 *
 * @packageDocumentation
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LicError, type Runtime } from '@lic/interfaces';
import { LocalMember } from './local-member.ts';
import { whyNoLocalCluster } from './why-no-local-cluster.ts';

export type { LocalMember };

/** Options of {@link startLocalCluster}. */
export interface LocalClusterOptions {
  readonly runtime: Runtime;
  /** Default 3. */
  readonly members?: number;
  /**
   * etcd's heartbeat interval and election timeout in milliseconds. Default 50 and 500: small enough to see failovers,
   * large enough for a busy machine.
   */
  readonly heartbeatMs?: number;
  readonly electionMs?: number;
  /** For the client ports, as files. With `--client-cert-auth` the same certificate is shown to the members. */
  readonly tls?: { readonly cert: string; readonly key: string; readonly ca: string };
  /** More of etcd's own options. */
  readonly args?: readonly string[];
}

/** Members that run on loopback, with their data in a temporary directory. */
export interface LocalCluster extends AsyncDisposable {
  readonly endpoints: readonly string[];
  readonly members: readonly LocalMember[];
  /** The member that leads the cluster now. */
  leader(): Promise<LocalMember>;
  /** Ends all members and removes their data. Idempotent. */
  stop(): Promise<void>;
}

/** The time limit for the members to find each other. */
const startMsMax = 20_000;
const portsTriedMax = 5;

/**
 * Starts a cluster and waits until it has a leader. The members end with this process, however it ends. Throws
 * `ETCD_MISSING` if this machine has no etcd, and `ETCD_SILENT` if the members find no leader.
 */
export async function startLocalCluster(options: LocalClusterOptions): Promise<LocalCluster> {
  if (whyNoLocalCluster() !== undefined)
    throw new LicError(
      'ETCD_MISSING',
      'A local cluster needs etcd, which is not on the PATH. On Debian, run "apt-get install etcd-server".',
    );
  for (let attempt = 1; ; attempt += 1) {
    const directory = await mkdtemp(join(tmpdir(), 'lic-etcd-'));
    const members = await prepare(options, directory);
    const stop = async () => {
      await Promise.all(members.map((member) => member.kill()));
      await rm(directory, { recursive: true, force: true });
    };
    for (const member of members) member.start();
    try {
      await Promise.all(members.map((member) => member.healthy(startMsMax)));
    } catch (error) {
      await stop();
      // Another program may have taken a port meanwhile.
      if (attempt < portsTriedMax && members.some((member) => member.output.includes('address already in use')))
        continue;
      throw error;
    }
    return {
      members,
      endpoints: members.map(({ endpoint }) => endpoint),
      leader: () => leaderOf(members),
      stop,
      [Symbol.asyncDispose]: stop,
    };
  }
}

async function prepare(options: LocalClusterOptions, directory: string): Promise<readonly LocalMember[]> {
  const { members: count = 3, heartbeatMs = 50, electionMs = 500, tls, args = [] } = options;
  const ports = await freePorts(2 * count);
  const scheme = tls === undefined ? 'http' : 'https';
  const plans = Array.from({ length: count }, (_, at) => ({
    name: `etcd${at + 1}`,
    client: `${scheme}://127.0.0.1:${ports[2 * at]}`,
    peer: `http://127.0.0.1:${ports[2 * at + 1]}`,
  }));
  const shared = [
    '--initial-cluster',
    plans.map(({ name, peer }) => `${name}=${peer}`).join(),
    ...['--initial-cluster-token', directory, '--heartbeat-interval', `${heartbeatMs}`, '--election-timeout'],
    ...[`${electionMs}`, '--pre-vote', '--logger', 'zap', '--log-level', 'warn'],
    ...(tls === undefined ? [] : ['--cert-file', tls.cert, '--key-file', tls.key]),
    ...args,
  ];
  return plans.map(({ name, client, peer }) => {
    const own = ['--name', name, '--data-dir', join(directory, name), '--listen-client-urls', client];
    const addresses = [
      '--advertise-client-urls',
      client,
      '--listen-peer-urls',
      peer,
      '--initial-advertise-peer-urls',
      peer,
    ];
    return new LocalMember({
      runtime: options.runtime,
      endpoint: client,
      tls,
      args: [...own, ...addresses, ...shared],
    });
  });
}

async function leaderOf(members: readonly LocalMember[]): Promise<LocalMember> {
  for (const member of members) {
    const status = await member.status().catch(() => undefined);
    if (status?.leader !== undefined && status.leader === status.id) return member;
  }
  throw new LicError('ETCD_SILENT', 'No member of the local etcd cluster reports being the leader.', {
    retryable: true,
  });
}

/** Ports that were free a moment ago. */
async function freePorts(count: number): Promise<readonly number[]> {
  const servers = await Promise.all(
    Array.from({ length: count }, async () => {
      const server = createServer();
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      return server;
    }),
  );
  return Promise.all(
    servers.map(async (server) => {
      const address = server.address();
      await new Promise((resolve) => server.close(resolve));
      return typeof address === 'object' && address !== null ? address.port : 0;
    }),
  );
}

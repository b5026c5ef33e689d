import type { AdminRole } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import type { AdminRequest } from '@lic/protocol';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect } from 'vitest';
import { Cluster, type ClusterOptions } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

export const unauthorized = { t: 'error', code: 'UNAUTHORIZED' };
export const answered = { t: 'adminAnswer' };
const snapshotEntries = 40;

/** The request that adds an administrator. By default the secret is the name. */
export async function adding(
  name: string,
  role: AdminRole,
  { secret = name, ...more }: { secret?: string; forMs?: number } = {},
) {
  return { verb: 'adminAdd', name, role, key: (await adminKeyOf(secret)).publicKey, ...more } as const;
}

/**
 * A triad whose administrators are all `admin`, and in the snapshot of each server. The role of `temp` lasts two hours.
 */
export async function triadWith(names: readonly string[], options: ClusterOptions = {}) {
  const cluster = await Cluster.start({ raft: { snapshotEntries }, ...options });
  const leader = await cluster.leader();
  const link = await cluster.link(leader);
  const run = (request: AdminRequest) => link.admin(leader.adminToken, request);
  for (const name of names)
    expect(await run(await adding(name, 'admin', name === 'temp' ? { forMs: 2 * hourMs } : {}))).toMatchObject(
      answered,
    );
  // Each command is two entries.
  for (let entries = 0; entries < snapshotEntries; entries += 2) await run({ verb: 'undrain', server: '3' });
  await cluster.run(1_000);
  return { cluster, leader, run };
}

/** Kills all servers, and starts only this one. */
export async function restartAlone(cluster: Cluster, server: ClusterServer): Promise<void> {
  await cluster.run(1_000);
  for (const one of cluster.servers) if (one.isUp) one.kill();
  await cluster.during(server.start());
  await cluster.run(3_000);
}

/** The role of a secret at a server. Admin requests and the status have to agree on it. */
export async function roleAt(cluster: Cluster, server: ClusterServer, secret: string): Promise<unknown> {
  const link = await cluster.link(server);
  const answer = await link.admin(secret, { verb: 'me' });
  const role = answer.t === 'adminAnswer' ? answer.result['role'] : null;
  const status = await link.ask(await link.signed({ t: 'status', id: link.nextId() }, secret));
  expect(status).toMatchObject(role === null ? unauthorized : { t: 'statusAnswer' });
  return role;
}

export async function rolesAt(cluster: Cluster, server: ClusterServer, secrets: readonly string[]) {
  const roles: Record<string, unknown> = {};
  for (const secret of secrets) roles[secret] = await roleAt(cluster, server, secret);
  return roles;
}

export const recover = async (cluster: Cluster, server: ClusterServer, secret: string) =>
  (await cluster.link(server)).admin(secret, { verb: 'recover' });

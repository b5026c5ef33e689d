import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { ownBuild, startTriad } from '../build.ts';
import type { Tuning } from './networks.ts';
import { ProbeClient } from './probe-client.ts';

/** Counts how often a server of this triad has become leader, from the servers' logs. */
export async function countElections(triad: TriadUnderTest): Promise<number> {
  const logs = triad.servers.map(({ name }) => readFile(join(triad.triadPath, name, 'server.log'), 'utf8'));
  return (await Promise.all(logs)).join('').split('"msg":"in control"').length - 1;
}

/** Counts the elections of a healthy triad, which is idle for the first half of the time and has a busy client for the rest. */
export async function electionsWithin(seconds: number, { profile }: Tuning): Promise<number> {
  await using triad = await startTriad(ownBuild, { scheme: 'tls', settings: [`profile=${profile}`] });
  await triad.healthyLeader();
  const before = await countElections(triad);
  const halfMs = (seconds * 1_000) / 2;
  await sleep(halfMs);
  await using _ = await ProbeClient.start(triad, ownBuild);
  await sleep(halfMs);
  return (await countElections(triad)) - before;
}

import { readFile } from 'node:fs/promises';
import { type HostFacts, isHost } from '@lic/core';
import { expect, it } from 'vitest';
import { between } from './releases.ts';
import { unpackSample } from './sample.ts';

/** A made-up machine, and the host id that the release's `lic identity` has printed on it. */
interface Machine {
  readonly facts: HostFacts;
  readonly hostId: string;
}

const otherMacs = ['3c:fd:fe:00:00:09'];
const otherMachine: HostFacts = {
  machineId: '1'.repeat(32),
  productUuid: '2'.repeat(32),
  macs: otherMacs,
  cards: otherMacs,
  disks: ['OTHER0123456'],
};

it.for(between('0.0.0', '0.1.0'))('the host ids of $version match their machines, and no other', async (release) => {
  await using sample = await unpackSample(release);
  const machines: readonly Machine[] = JSON.parse(await readFile(sample.at('host-ids.json'), 'utf8'));
  expect(machines).toHaveLength(3);
  for (const { facts, hostId } of machines) {
    expect(isHost(hostId, facts), hostId).toBe(true);
    expect(isHost(hostId, otherMachine), hostId).toBe(false);
  }
});

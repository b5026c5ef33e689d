import { ed25519Scheme } from '@lic/core';
import { expect, it } from 'vitest';
import { makeMembers } from '../peers/peer-triad.test.fixture.ts';
import { FormingHosts } from './forming-hosts.test.fixture.ts';

const members = await makeMembers(ed25519Scheme);

/** A single server that has written its first record, and is about to form. */
async function aboutToForm() {
  const hosts = new FormingHosts({ identities: members.identities, endpoints: members.endpoints.slice(0, 1) });
  const server = await hosts.start(0);
  await hosts.until(() => hosts.record(0) !== undefined);
  return { hosts, server };
}

it('takes absent servers for a wait that needs no administrator', async () => {
  const hosts = new FormingHosts(members);
  const server = await hosts.start(0);
  await hosts.until(() => server.reasons.length > 0);
  expect(server.cause).toBe('FORMING');
});

it('names its own full disk as the cause, and forms once there is room', async () => {
  const { hosts, server } = await aboutToForm();
  hosts.disk(0).isFull = true;
  await hosts.until(() => server.cause === 'DISK_FULL');
  hosts.disk(0).isFull = false;
  await hosts.until(() => server.joined !== undefined);
  expect(server.failure).toBeUndefined();
});

it('does not wait for a disk that has failed', async () => {
  const { hosts, server } = await aboutToForm();
  hosts.disk(0).failNext('STORE_FAILED');
  await hosts.until(() => server.failure !== undefined);
  expect(server.failure).toMatchObject({ code: 'STORE_FAILED' });
});

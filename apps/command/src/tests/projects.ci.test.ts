import { writeFile } from 'node:fs/promises';
import { createClient } from '@lic/client/node';
import { seatRequestOf } from '@lic/common/src/command-line/seat-options.ts';
import { clientOptions } from '@lic/common/src/remote/server-list.ts';
import { startAgent } from '@lic/jobs/src/cli/agent.ts';
import { bookingSource, newBookingKey } from '@lic/jobs/src/seats/booking-source.ts';
import { isHeld } from '@lic/jobs/src/seats/held-seats.ts';
import { type SeatSource, seatSource } from '@lic/jobs/src/seats/seat-source.ts';
import { tcp } from '@lic/transport-tcp';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { InProcessTriad } from '../testing/in-process-triad.ts';

let triad: InProcessTriad;
let dir: string;

beforeAll(async () => {
  const features = ['mesh', 'secret'].map((name) => ({ name, version: '1', count: 20 }));
  triad = await InProcessTriad.start(features, {}, { isSingle: true });
  dir = triad.folder.path;
  const policy = { policy: 1, features: { secret: { include: [{ project: 'apollo' }] } } };
  await writeFile(triad.folder.at('policy.json'), JSON.stringify(policy));
  await triad.lic('policy', 'apply', triad.folder.at('policy.json'));
});
afterAll(() => triad[Symbol.asyncDispose]());
beforeEach(() => void vi.stubEnv('LIC_PROJECT', '').stubEnv('LM_PROJECT', 'apollo'));
afterEach(() => void vi.unstubAllEnvs());

async function projectOfGrant(id: string | undefined): Promise<string> {
  const grant = (await triad.status()).grants.find((one) => one.id === id);
  if (grant === undefined) throw new Error(`The grant ${id} is not in the status.`);
  return grant.project ?? 'none';
}

/** The project under which the servers list a seat from this source. */
async function projectOf(given: SeatSource): Promise<string> {
  await using source = given;
  const how = { signal: new AbortController().signal, onQueued: () => {} };
  const seats = await source.take(seatRequestOf(['mesh'], { count: 1 }), how);
  if (!isHeld(seats)) throw new Error(seats.message);
  const project = await projectOfGrant(seats.grants[0]?.id);
  await seats.giveBack();
  return project;
}

it("takes a product's project from the environment, unless it names one", async () => {
  await using plain = triad.client('ann');
  expect(await projectOfGrant((await plain.checkout('mesh')).id)).toBe('apollo');
  expect(await projectOfGrant((await plain.checkout('mesh', { user: 'bob' })).id)).toBe('apollo');
  const options = { servers: triad.addresses, transports: [tcp()], vendorKey: triad.vendorKey };
  await using named = createClient({ ...options, identity: { user: 'ann', host: 'desk', project: 'gemini' } });
  expect(await projectOfGrant((await named.checkout('mesh')).id)).toBe('gemini');
});

it("takes a command's project from the environment, unless --project names one", async () => {
  expect(await projectOf(seatSource({ dir }, expect.unreachable))).toBe('apollo');
  expect(await projectOf(seatSource({ dir, project: 'gemini' }, expect.unreachable))).toBe('gemini');
  expect(await triad.lic('explain', 'secret')).toMatchObject({ code: 0 });
  expect(await triad.lic('explain', 'secret', '--user', 'bob')).toMatchObject({ code: 1 });
});

it("books under the environment's project, but not for a scheduler's job without one", async () => {
  const options = await clientOptions({ dir });
  expect(await projectOf(bookingSource(options, { key: newBookingKey() }))).toBe('apollo');
  const forJob = { ...options, identity: { user: 'ann', host: 'n1' } };
  expect(await projectOf(bookingSource(forJob, { key: newBookingKey() }))).toBe('none');
});

it("gives a job of the agent its own project, never the agent's", async () => {
  const socket = triad.folder.at('agent.sock');
  const { seatAgent, server } = await startAgent({ dir, keep: 60 }, socket);
  /** The job reads its variable when it makes its source. The agent's is set whenever the agent works. */
  const projectOfJob = (variable: string): Promise<string> => {
    vi.stubEnv('LIC_AGENT', socket).stubEnv('LM_PROJECT', variable);
    const source = seatSource({}, expect.unreachable);
    vi.stubEnv('LM_PROJECT', 'apollo');
    return projectOf(source);
  };
  try {
    expect(await projectOfJob('gemini')).toBe('gemini');
    expect(await projectOfJob('')).toBe('none');
    expect(await projectOfJob('p'.repeat(129))).toBe('none');
  } finally {
    server.close();
    await seatAgent.stop(new AbortController().signal);
  }
});

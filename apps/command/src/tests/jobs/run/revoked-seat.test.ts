import type { SeatRequest } from '@lic/common/src/command-line/seat-options.ts';
import { Agent } from '@lic/jobs/src/agent/agent.ts';
import { listenForJobs } from '@lic/jobs/src/agent/listen.ts';
import { SeatSupervisor } from '@lic/jobs/src/run/seat-supervisor.ts';
import { takeFromAgent } from '@lic/jobs/src/seats/agent-seats.ts';
import { agentAddress } from '@lic/jobs/src/seats/agent-socket-path.ts';
import { isHeld } from '@lic/jobs/src/seats/held-seats.ts';
import { runtime } from '@lic/runtime';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';

let triad: InProcessTriad;

beforeAll(async () => {
  const features = ['solver', 'mesher'].map((name) => ({ name, version: '1.0', count: 1 }));
  triad = await InProcessTriad.start(features, {}, { isSingle: true });
});
afterAll(() => triad[Symbol.asyncDispose]());

/** Supervises a job that has its seat from an agent, and returns when the job has learned that the seat is revoked. */
async function revokedJob(feature: string, stopsProgram: boolean) {
  const client = triad.client('ann');
  const agent = new Agent({ runtime, keepMs: 0, clientFor: () => client });
  const path = agentAddress(triad.folder.at(`${feature}.sock`));
  const server = await listenForJobs(agent, path);
  const wanted: SeatRequest = { features: [feature], count: 1 };
  const take = () => takeFromAgent(path, wanted, { signal: new AbortController().signal, onQueued() {} });
  const seats = await take();
  if (!isHeld(seats)) throw new Error(seats.message);
  const source = { take, [Symbol.asyncDispose]: async () => {} };
  let isLost = false;
  const news = { warn() {}, note() {}, lost: () => (isLost = true) };
  const supervisor = new SeatSupervisor({ runtime, source, wanted, stopsProgram, ...news }, seats);
  expect(await triad.lic('revoke', seats.grants[0]?.id ?? '')).toMatchObject({ code: 0 });
  await until('the seat is lost', () => isLost);
  return {
    supervisor,
    connection: seats.connection,
    take,
    async [Symbol.asyncDispose]() {
      server.close();
      await agent.stop(AbortSignal.abort());
      await client.close();
    },
  };
}

it('keeps a revoked seat taken until the job that is being stopped gives it back', async () => {
  await using job = await revokedJob('solver', true);
  expect(await job.take()).toMatchObject({ code: 'NO_SEATS' });
  await job.supervisor.giveBack();
  expect(job.connection?.writable).toBe(false);
  await until('the seat is free', async () => isHeld(await job.take()));
});

it('frees a revoked seat immediately if the program continues without it', async () => {
  await using job = await revokedJob('mesher', false);
  expect(job.connection?.writable).toBe(false);
  await until('the seat is free', async () => isHeld(await job.take()));
});

import { createVirtualWorld, type VirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { FakePool } from '../testing/fake-pool.ts';
import { Agent, jobsMax, stopWaitMs } from './agent.ts';
import { idleClientsMax } from './clients.ts';
import type { Job } from './job.ts';

/** An agent on virtual time, with a fake pool of this many seats. */
class Farm {
  readonly world: VirtualWorld = createVirtualWorld({ seed: 1 });
  readonly pool: FakePool;
  readonly agent: Agent;

  constructor(seats: number, keepMs = 0) {
    this.pool = new FakePool(seats);
    this.agent = new Agent({ runtime: this.world.runtime('agent'), keepMs, clientFor: () => this.pool.client() });
  }

  /** A job that requests seats, with the lines that it receives. */
  async job(request: object = {}): Promise<FakeJob> {
    const job = new FakeJob(this.agent);
    job.ask({ v: 1, t: 'checkout', features: ['compare'], ...request });
    await this.world.settle();
    return job;
  }

  async end(...jobs: readonly FakeJob[]): Promise<void> {
    for (const { job } of jobs) job.closed();
    await this.world.settle();
  }
}

class FakeJob {
  readonly answers: object[] = [];
  readonly job: Job;
  isEnded = false;

  constructor(agent: Agent) {
    this.job = agent.connect({
      send: (answer) => void this.answers.push(answer),
      end: () => {
        this.isEnded = true;
      },
    });
  }

  ask(request: unknown): void {
    void this.job.receive(typeof request === 'string' ? request : JSON.stringify(request));
  }
}

const granted = (id: string) => expect.objectContaining({ granted: true, grant: expect.objectContaining({ id }) });
const refused = (code: string) => expect.objectContaining({ granted: false, code });

it('gives a kept seat only to a job with the same label', async () => {
  const farm = new Farm(1, 60_000);
  const grants = [];
  for (const label of ['job-1', 'job-1', 'job-2']) {
    const job = await farm.job({ label });
    grants.push(...job.answers);
    await farm.end(job);
  }
  expect(grants).toEqual([granted('g1'), granted('g1'), granted('g2')]);
});

it("holds a seat while the job's connection is open, and reports its events", async () => {
  const farm = new Farm(1);
  const first = await farm.job();
  const second = await farm.job();
  expect([first.answers, second.answers]).toEqual([[granted('g1')], [refused('NO_SEATS')]]);
  expect(second.isEnded).toBe(true);
  farm.pool.grants[0]?.tell('reconnecting', {});
  expect(first.answers[1]).toEqual({ event: 'reconnecting' });
  await farm.end(first);
  expect(farm.pool.inUse).toBe(0);
  expect((await farm.job()).answers).toEqual([granted('g2')]);
  expect(farm.agent.report()).toEqual({
    jobs: { holding: 1, waiting: 0, served: 2, refused: 1 },
    seats: [{ feature: 'compare', version: '12.0', count: 1, kept: 0 }],
  });
  expect(farm.pool.clientsMade).toBe(1);
});

it('cancels the queued checkout of a job that died waiting, and releases a late grant', async () => {
  const farm = new Farm(1);
  const first = await farm.job();
  const waiting = await farm.job({ waitMs: 1_000 });
  const next = await farm.job({ waitMs: 1_000 });
  expect(waiting.answers).toEqual([{ event: 'queued', position: 1 }]);
  await farm.end(waiting);
  expect(farm.pool.queued).toBe(1);
  await farm.end(first);
  expect(next.answers.at(-1)).toEqual(granted('g2'));
  await farm.end(next);
  const hasty = new FakeJob(farm.agent);
  hasty.ask({ v: 1, t: 'checkout', features: ['compare'] });
  await farm.end(hasty);
  expect([hasty.answers, farm.pool.inUse]).toEqual([[], 0]);
});

it('reuses a seat for a limited time from its grant, then releases it, whichever jobs used it', async () => {
  const farm = new Farm(2, 1_000);
  await farm.end(await farm.job());
  await farm.world.run({ forMs: 900 });
  expect(farm.agent.report().seats).toMatchObject([{ count: 1, kept: 1 }]);
  const second = await farm.job();
  expect(second.answers).toEqual([granted('g1')]);
  await farm.end(second);
  await farm.world.run({ forMs: 99 });
  expect(farm.pool.inUse).toBe(1);
  await farm.world.run({ forMs: 2 });
  expect(farm.pool.inUse).toBe(0);
  const slow = await farm.job();
  await farm.world.run({ forMs: 1_500 });
  await farm.end(slow);
  expect(farm.pool.inUse).toBe(0);
});

it('keeps no seat while others queue, or when a different request needs the feature', async () => {
  const farm = new Farm(1, 60_000);
  const first = await farm.job();
  const waiting = await farm.job({ waitMs: 60_000 });
  await farm.end(first);
  expect(waiting.answers.at(-1)).toEqual(granted('g2'));
  await farm.end(waiting);
  expect(farm.agent.report().seats).toMatchObject([{ kept: 1 }]);
  expect((await farm.job({ version: '11.0' })).answers).toEqual([granted('g3')]);
});

it.each([['lost'], ['ended']] as const)('does not reuse a seat that is %s', async (name) => {
  for (const isKept of [false, true]) {
    const farm = new Farm(1, 60_000);
    const job = await farm.job();
    if (isKept) await farm.end(job);
    farm.pool.grants[0]?.tell(name, { code: 'revoked' });
    await farm.end(job);
    expect((await farm.job()).answers).toEqual([granted('g2')]);
  }
});

it('has one session per purpose, and closes empty sessions once there are many', async () => {
  const farm = new Farm(1_000);
  const busy = await farm.job({ project: 'busy' });
  for (let at = 0; at < idleClientsMax + 5; at++) await farm.end(await farm.job({ project: `p${at}` }));
  expect([farm.pool.clientsMade, farm.pool.clientsClosed]).toEqual([idleClientsMax + 6, 5]);
  expect(busy.job.seats).toBeDefined();
  await farm.end(await farm.job({ project: `p${idleClientsMax}` }));
  expect(farm.pool.clientsMade).toBe(idleClientsMax + 6);
});

it.each([
  ['nonsense', 'expected one JSON object'],
  ['{"v":2,"t":"checkout","features":["compare"]}', 'v: '],
  ['{"v":1,"t":"checkout","features":[]}', 'features: '],
  ['{"v":1,"t":"checkout","features":["compare"],"wait":5}', 'wait'],
  ['{"v":1,"t":"checkin"}', 't: '],
])('refuses %s, and says why', async (line, why) => {
  const farm = new Farm(1);
  const job = new FakeJob(farm.agent);
  job.ask(line);
  await farm.world.settle();
  expect(job.answers).toEqual([
    { granted: false, code: 'INVALID_REQUEST', message: expect.stringContaining(why) as string },
  ]);
  expect(job.isEnded).toBe(true);
});

it('accepts one request per connection, and a limited number of jobs', async () => {
  const farm = new Farm(1);
  const job = await farm.job();
  job.ask({ v: 1, t: 'checkout', features: ['merge'] });
  await farm.world.settle();
  expect(job.answers.at(-1)).toEqual(refused('INVALID_REQUEST'));
  for (let at = 1; at < jobsMax; at++) new FakeJob(farm.agent);
  expect(new FakeJob(farm.agent).answers).toEqual([refused('AGENT_BUSY')]);
});

it('stops gracefully: refuses waiting jobs, lets short jobs end, and leaves the others their seats', async () => {
  const farm = new Farm(2, 1_000);
  const [short, long] = [await farm.job({ project: 'short' }), await farm.job()];
  const waiting = await farm.job({ waitMs: 60_000 });
  let isStopped = false;
  const stopped = farm.agent.stop(new AbortController().signal).finally(() => {
    isStopped = true;
  });
  await farm.world.settle();
  expect([waiting.answers.at(-1), (await farm.job()).answers]).toEqual([
    refused('AGENT_STOPPING'),
    [refused('AGENT_STOPPING')],
  ]);
  await farm.end(short, waiting);
  expect([farm.pool.inUse, long.answers.length]).toEqual([1, 1]);
  await farm.world.run({ forMs: stopWaitMs - 1 });
  expect(isStopped).toBe(false);
  await farm.world.run({ forMs: 2 });
  expect(await stopped, 'whether seats are left').toBe(true);
  await farm.end(long);
  expect(long.answers.at(-1)).toEqual({ event: 'ended', code: 'agentStopped' });
  expect([long.isEnded, farm.pool.inUse, farm.pool.clientsClosed]).toEqual([true, 1, 1]);
});

it('leaves no seat and no session if all jobs end while it stops', async () => {
  const farm = new Farm(1, 1_000);
  const job = await farm.job();
  const stopped = farm.agent.stop(new AbortController().signal);
  await farm.end(job);
  expect([await stopped, farm.pool.inUse, farm.pool.clientsClosed]).toEqual([false, 0, 1]);
});

import { ed25519Scheme } from '@lic/core';
import {
  createMemoryNetwork,
  createVirtualWorld,
  type MemoryNetwork,
  type VirtualRuntime,
  type VirtualWorld,
} from '@lic/testkit';
import { beforeAll, describe, expect, it } from 'vitest';
import { hosts, keepingLogger, makeMembers, startPeers, type TestMembers } from '../peers/peer-triad.test.fixture.ts';
import { decodeClock, encodeAnswer, encodeQuestion } from './clock-frames.ts';
import { createTriadClock, type TriadClock } from './triad-clock.ts';

const minute = 60_000;
const hour = 60 * minute;

let members: TestMembers;
beforeAll(async () => {
  members = await makeMembers(ed25519Scheme);
});

interface ClockServer {
  readonly clock: TriadClock;
  readonly peers: { stop(): Promise<void> };
  readonly runtime: VirtualRuntime;
  readonly logger: ReturnType<typeof keepingLogger>;
  readonly changes: { count: number };
}

interface ClockHall {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly servers: readonly ClockServer[];
  /** License time, the same at all three, as if the log brought it. */
  licenseTimeMs: number;
  /** Server `at` stamps a command, which is applied. */
  apply(at: number): number;
  run(ms: number): Promise<boolean>;
}

async function makeTriad(
  options: {
    readonly offsetsMs?: readonly number[];
    readonly latencyMs?: readonly [number, number];
    readonly everyMs?: number;
  } = {},
): Promise<ClockHall> {
  const world = createVirtualWorld({ seed: 1 });
  const [minMs, maxMs] = options.latencyMs ?? [0.1, 2];
  const network = createMemoryNetwork({ world, latency: { minMs, maxMs } });
  const servers: ClockServer[] = [];
  const triad = {
    world,
    network,
    servers,
    licenseTimeMs: 0,
    apply(at: number) {
      const stampMs = servers[at]?.clock.stampMs() ?? 0;
      triad.licenseTimeMs = Math.max(triad.licenseTimeMs, stampMs);
      return stampMs;
    },
    run: (ms: number) => world.run({ forMs: ms }),
  };
  for (const at of [0, 1, 2]) {
    const host = hosts[at] ?? '';
    const runtime = world.runtime(host, { wallOffsetMs: options.offsetsMs?.[at] ?? 0 });
    const { peers } = await startPeers({
      scheme: ed25519Scheme,
      members,
      at,
      runtime,
      transport: network.transport(host),
    });
    const logger = keepingLogger();
    const clock = createTriadClock({
      runtime,
      logger,
      network: peers,
      members: () => members.endpoints.map(({ id }) => id),
      applied: () => ({ licenseTimeMs: triad.licenseTimeMs, resets: 0, canUndo: false }),
      isStandby: () => false,
      everyMs: options.everyMs ?? 1_000,
    });
    const changes = { count: 0 };
    clock.onChange(() => changes.count++);
    clock.start();
    servers.push({ clock, peers, runtime, logger, changes });
  }
  return triad;
}

describe('the clock of a triad', () => {
  it('is agreed upon as soon as the servers are linked', async () => {
    const triad = await makeTriad();
    expect(triad.servers.map(({ clock }) => clock.stampMs())).toEqual([0, 0, 0]);
    await triad.run(100);
    for (const { clock, runtime } of triad.servers) {
      expect(clock.isAgreed).toBe(true);
      expect(Math.abs(clock.stampMs() - runtime.now())).toBeLessThan(10);
      expect(clock.reports()).toHaveLength(2);
    }
  });

  it('is the median at every server, and all report the alarm of a server that is off', async () => {
    const triad = await makeTriad({ offsetsMs: [5 * hour, 1_000, 0] });
    await triad.run(2_000);
    const trueMs = triad.servers[2]?.runtime.now() ?? 0;
    for (const { clock } of triad.servers) {
      expect(Math.abs(clock.stampMs() - (trueMs + 1_000))).toBeLessThan(10);
      expect(members.endpoints.map(({ id }) => clock.alarmOf(id))).toEqual([true, false, false]);
    }
    expect(triad.servers.map(({ clock }) => clock.alarm)).toEqual([true, false, false]);
    const [first] = triad.servers;
    expect(
      first?.logger.lines.some(({ level, message }) => level === 'warn' && message.startsWith('clock alarm')),
    ).toBe(true);
    first?.runtime.stepWall(-5 * hour);
    await triad.run(1_100);
    expect(triad.servers.map(({ clock }) => clock.alarm)).toEqual([false, false, false]);
    for (const { changes } of triad.servers) expect(changes.count).toBeGreaterThanOrEqual(2);
  });

  it('compensates for the round trip', async () => {
    const triad = await makeTriad({ offsetsMs: [0, 7_000, 0], latencyMs: [200, 200] });
    await triad.run(5_000);
    const report = triad.servers[0]?.clock.reports().find(({ peer }) => peer === members.endpoints[1]?.id);
    expect(Math.abs((report?.offsetMs ?? 0) - 7_000)).toBeLessThan(2);
    expect(report?.ageMs).toBeLessThanOrEqual(1_500);
  });

  it('continues from the last agreement on a cut-off server, and reports that', async () => {
    const triad = await makeTriad();
    await triad.run(1_000);
    triad.apply(0);
    triad.network.partition(['a'], ['b', 'c']);
    await triad.run(30_000);
    const [a, b] = triad.servers;
    expect(a?.clock.isAgreed).toBe(false);
    expect(a?.clock.reports()).toEqual([]);
    expect(b?.clock.isAgreed).toBe(true);
    expect(a?.logger.lines.some(({ message }) => message.startsWith('too few server clocks'))).toBe(true);
    const beforeMs = a?.clock.stampMs() ?? 0;
    a?.runtime.stepWall(3 * hour);
    await triad.run(10_000);
    expect(Math.abs((a?.clock.stampMs() ?? 0) - beforeMs - 10_000)).toBeLessThan(5);
    // Its own clock is the wrong one.
    expect(a?.clock.alarm).toBe(true);
  });

  it('does not warn about the clocks when a stopping server closes its links', async () => {
    const triad = await makeTriad();
    await triad.run(1_000);
    const [a] = triad.servers;
    a?.clock.stop();
    void a?.peers.stop();
    await triad.run(1_000);
    expect(a?.clock.isAgreed).toBe(false);
    expect(a?.logger.lines).toEqual([]);
  });

  it('leaps only after ten minutes of agreement', { tags: 'slow' }, async () => {
    const triad = await makeTriad({ everyMs: 10_000 });
    await triad.run(1_000);
    triad.apply(0);
    for (const { runtime } of triad.servers) runtime.stepWall(3 * hour);
    await triad.run(9 * minute);
    for (const { clock } of triad.servers) expect(clock.pendingLeapMs()).toBeGreaterThan(2.9 * hour);
    const beforeMs = triad.apply(1);
    await triad.run(2 * minute);
    expect(triad.servers.map(({ clock }) => clock.pendingLeapMs())).toEqual([null, null, null]);
    expect(triad.apply(1) - beforeMs).toBeGreaterThan(2.9 * hour);
  });

  it('takes a leap that an operator accepts, everywhere once it was applied', async () => {
    const triad = await makeTriad();
    await triad.run(1_000);
    triad.apply(0);
    for (const { runtime } of triad.servers) runtime.stepWall(3 * hour);
    await triad.run(2_000);
    const [a, b] = triad.servers;
    a?.clock.acceptLeap();
    expect(a?.clock.pendingLeapMs()).toBeNull();
    expect(b?.clock.pendingLeapMs()).not.toBeNull();
    triad.apply(0);
    expect(b?.clock.pendingLeapMs()).toBeNull();
    expect(Math.abs((b?.clock.stampMs() ?? 0) - (b?.runtime.now() ?? 0))).toBeLessThan(10);
  });

  it('stops asking when it is stopped', async () => {
    const triad = await makeTriad();
    await triad.run(1_000);
    for (const { clock } of triad.servers) clock.stop();
    await triad.run(30_000);
    for (const { clock } of triad.servers) expect(clock.reports()).toEqual([]);
  });
});

describe('a clock frame', () => {
  it('round-trips', () => {
    expect(decodeClock(encodeQuestion(7))).toEqual({ kind: 'question', id: 7 });
    expect(decodeClock(encodeAnswer(8, 1234.5))).toEqual({ kind: 'answer', id: 8, wallMs: 1234.5 });
  });

  it('is ignored if it is malformed', () => {
    for (const frame of [
      new Uint8Array(),
      new Uint8Array(5),
      new Uint8Array(13),
      encodeQuestion(1).subarray(1),
      encodeAnswer(1, Number.NaN),
      encodeAnswer(1, Number.POSITIVE_INFINITY),
    ]) {
      expect(decodeClock(frame)).toBeUndefined();
    }
  });
});

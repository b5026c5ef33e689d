// Runs the built example `compare-service` against real servers.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@lic/client/node';
import { RunningProcess } from '@lic/support/lic-process';
import { quantile, shownMs } from '@lic/support/quantiles';
import { inRepository } from '@lic/support/repository';
import { runLic } from '@lic/support/run-lic';
import { TcpProxy } from '@lic/support/tcp-proxy';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { expect, it, onTestFinished } from 'vitest';

const features = [{ name: 'compare', version: '12.0', count: 25 }];

interface Call {
  readonly user: string;
  readonly label: string;
}

interface UsageRecord extends Call {
  readonly kind: string;
  readonly via?: string;
}

async function startService(vendorKey: string, servers: readonly string[]) {
  const env = ['PORT=0', `LIC_VENDOR_KEY=${vendorKey}`, `ACME_LICENSE_SERVERS=${servers.join()}`];
  const program = new RunningProcess(
    'env',
    ...env,
    process.execPath,
    inRepository('examples/compare-service/dist/main.js'),
  );
  onTestFinished(() => program[Symbol.asyncDispose]());
  const { url } = JSON.parse(await program.line('"listening"')) as { url: string };
  const isReady = async (): Promise<boolean> => (await fetch(`${url}/ready`, { method: 'HEAD' })).ok;
  await until('the service is ready', isReady);

  /** Compares a document that only this call has, and returns how long that took. */
  const expectOwnAnswer = async ({ user, label }: Call, signal: AbortSignal | null = null): Promise<number> => {
    const startedMs = performance.now();
    const headers = { 'x-forwarded-user': user, 'x-request-id': label };
    const body = JSON.stringify({ format: 'json', left: '{}', right: JSON.stringify({ label }), waitSeconds: 60 });
    const answer = await fetch(`${url}/compare`, { method: 'POST', headers, body, signal });
    expect(await answer.json()).toMatchObject({ patch: [{ op: 'add', value: label }] });
    return performance.now() - startedMs;
  };
  return { program, isReady, expectOwnAnswer };
}

/** A triad whose servers are reached only through delaying proxies, by clients and by each other. */
async function startDistantTriad(roundTripMs: number) {
  const proxies = new Map<string, TcpProxy>();
  const advertise = async (address: string): Promise<string> => {
    const proxy = await TcpProxy.to(Number(new URL(address).port), ({ requests, answers }) => {
      for (const flow of [requests, answers]) flow.schedule = (deliver) => setTimeout(deliver, roundTripMs / 2);
    });
    onTestFinished(() => proxy.close());
    proxies.set(address, proxy);
    return `tls://127.0.0.1:${proxy.port}`;
  };
  const triad = await TriadUnderTest.startServers({
    features,
    scheme: 'tls',
    advertise,
    settings: { failback: 'sticky' },
  });
  onTestFinished(() => triad[Symbol.asyncDispose]());
  const kill = (rank: number): void => {
    triad.killServer(rank);
    // The port of a killed server refuses connections.
    for (const address of triad.addresses('tls', rank)) proxies.get(address)?.close();
  };
  return { triad, servers: [...proxies.values()].map(({ port }) => `tls://127.0.0.1:${port}`), kill };
}

/** The most seats that were held simultaneously, according to these records. */
function peakOf(records: readonly UsageRecord[]): number {
  let held = 0;
  let peak = 0;
  for (const { kind } of records) {
    if (kind === 'granted') held++;
    if (kind === 'ended') held--;
    peak = Math.max(peak, held);
  }
  return peak;
}

it('compare-service drops the request of a caller who hangs up, and finishes the others on SIGTERM', async () => {
  await using triad = await TriadUnderTest.startWithTls(features, ['failback=sticky']);
  const { vendorKey } = triad;
  const servers = triad.addresses('tls');
  const { program, expectOwnAnswer } = await startService(vendorKey, servers);

  // A colleague takes all seats, so that the requests are certain to be pending at the signal.
  await using colleague = createClient({ servers, vendorKey, transports: [tls()], controlWaitMs: 60_000 });
  const allSeats = await colleague.checkout('compare', { count: 25, wait: 60_000 });
  const untilQueued = (count: number) =>
    until(`${count} requests wait`, async () => (await colleague.status()).pools[0]?.queued === count);
  const calls = ['ann', 'bob', 'cem'].map((user) => ({ user, label: `for-${user}` }));
  const stopWhileTheyWait = async (): Promise<void> => {
    const caller = new AbortController();
    const abandoned = expectOwnAnswer({ user: 'dee', label: 'abandoned' }, caller.signal);
    await untilQueued(calls.length + 1);
    caller.abort();
    await expect(abandoned).rejects.toMatchObject({ name: 'AbortError' });
    await untilQueued(calls.length);
    program.signal('SIGTERM');
    await program.line('finishing');
    await allSeats.checkin();
  };
  await Promise.all([...calls.map((call) => expectOwnAnswer(call)), stopWhileTheyWait()]);

  expect(await program.ended()).toBe(0);
  await until('all seats are free', async () => (await colleague.status()).pools[0]?.inUse === 0, { boundMs: 30_000 });
  const log = program.lines.map((line) => JSON.parse(line) as { level: number; label?: string; waitedMs?: number });
  const info = 30;
  expect(log.filter(({ level }) => level > info)).toEqual([]);
  expect(log.find(({ label }) => label === 'for-ann')?.waitedMs).toBeGreaterThan(0);
});

const perUserPolicy = JSON.stringify({ policy: 1, features: { compare: { max: [{ user: '*', count: 2 }] } } });
const examplePolicy = readFileSync(inRepository('examples/compare-service/policy.yaml'), 'utf8');

// Under the first policy, most requests also wait in the feature's queue. Under the second, they wait only for limits.
it.for([
  { limits: 'a limit for each user', policy: perUserPolicy, seatsMax: 25 },
  { limits: 'limits for each user and for the service', policy: examplePolicy, seatsMax: 20 },
])(
  'compare-service serves 100 users through a burst and a killed leader, under $limits',
  { tags: 'long' },
  async ({ policy, seatsMax }, { annotate }) => {
    const { triad, servers, kill } = await startDistantTriad(50);
    const lic = async (...args: readonly string[]): Promise<string> => {
      const { code, stdout, stderr } = await runLic([...args, '--dir', triad.triadPath]);
      expect(code, stderr).toBe(0);
      return stdout;
    };
    const policyPath = join(triad.directory, 'policy.yaml');
    writeFileSync(policyPath, policy);
    await lic('policy', 'apply', policyPath);
    const { program, isReady, expectOwnAnswer } = await startService(triad.vendorKey, servers);

    // Each user sends 3 to 7 requests simultaneously, and the policy allows 2.
    const users = Array.from({ length: 100 }, (_, index) => ({ user: `user-${index}`, requests: 3 + (index % 5) }));
    const callsOf = (burst: string): readonly Call[] =>
      users.flatMap(({ user, requests }) =>
        Array.from({ length: requests }, (_, index) => ({ user, label: `${burst}-${user}-${index}` })),
      );
    const runBurst = async (burst: string, onAnswer: () => void = () => {}): Promise<void> => {
      const timesMs = await Promise.all(callsOf(burst).map((call) => expectOwnAnswer(call).finally(onAnswer)));
      const [median, longest] = [0.5, 1].map((share) => shownMs(quantile(timesMs, share)));
      await annotate(`${burst}: ${timesMs.length} requests, median ${median}, longest ${longest}`);
    };

    await runBurst('calm');
    const leader = await triad.healthyLeader();
    const probes: Promise<boolean>[] = [];
    let answers = 0;
    await runBurst('failover', () => {
      if (++answers !== 100) return;
      kill(leader);
      probes.push(program.line('lost the connection').then(isReady));
    });
    expect(await Promise.all(probes)).toEqual([true]);
    await program.line('reconnected');
    expect(await program.stop('SIGTERM')).toBe(0);

    const exported = (await lic('report', 'export')).trim().split('\n');
    const records = exported.map((line) => JSON.parse(line) as UsageRecord);
    const granted = records.filter(({ kind }) => kind === 'granted');
    const nameOf = ({ user, label }: Call): string => `${user} ${label}`;
    expect(granted.map(nameOf).sort()).toEqual([...callsOf('calm'), ...callsOf('failover')].map(nameOf).sort());
    expect(new Set(granted.map(({ via }) => via))).toEqual(new Set(['compare-service']));
    const userPeaks = users.map(({ user }) => peakOf(records.filter((record) => record.user === user)));
    expect(Math.max(...userPeaks)).toBe(2);
    expect(peakOf(records)).toBe(seatsMax);

    const report = JSON.parse(await lic('report', '--json')) as { users: readonly { user: string; grants: number }[] };
    expect(Object.fromEntries(report.users.map(({ user, grants }) => [user, grants]))).toEqual(
      Object.fromEntries(users.map(({ user, requests }) => [user, 2 * requests])),
    );
  },
);

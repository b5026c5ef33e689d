import { InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { takeFromAgent } from '@lic/jobs/src/seats/agent-seats.ts';
import { isHeld } from '@lic/jobs/src/seats/held-seats.ts';
import { isAlive, LicProcess } from '@lic/support/lic-process';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

// Each command has a feature of its own name, with one seat.

const earlierProgram = 'An earlier program run by this user';
/** A job that closes its output, so that the end of its command can be awaited. */
const job = ['sh', '-c', 'echo pid $$; exec sleep 600 >/dev/null 2>&1'];

describe.skipIf(process.platform !== 'linux')('after kill -9 and a restart (needs Linux)', { timeout: 90_000 }, () => {
  let triad: InProcessTriad;

  beforeAll(async () => {
    // This is the longest lease that a restart frees, and it outlasts the tests.
    const terms = { version: '1.0', count: 1, leaseSeconds: 300 };
    const features = ['checkout', 'run', 'agent', 'book'].map((name) => ({ name, ...terms }));
    triad = await InProcessTriad.start(features, {}, { isSingle: true });
    vi.stubEnv('LIC_SERVERS', triad.addresses.join(','));
    vi.stubEnv('LIC_VENDOR_KEY', triad.vendorKey);
    vi.stubEnv('LIC_AGENT', '');
  });

  afterAll(async () => {
    vi.unstubAllEnvs();
    await triad[Symbol.asyncDispose]();
  });

  const grantsOf = async (feature: string): Promise<string[]> =>
    (await triad.status()).grants.filter((grant) => grant.feature === feature).map(({ id }) => id);

  /** `lic checkout` names its process, so the server would ask it about any predecessor that had named one. */
  async function expectSeatKept(feature: string, grants: readonly string[]): Promise<void> {
    await using probe = new LicProcess('checkout', feature, '--json');
    expect(JSON.parse(await probe.line('"granted"'))).toMatchObject({
      code: 'NO_SEATS',
      message: expect.stringContaining(earlierProgram) as string,
    });
    expect(await grantsOf(feature)).toEqual(grants);
  }

  it('lic checkout has its seat immediately', async () => {
    await using killed = new LicProcess('checkout', 'checkout', '--json');
    await killed.line('"granted":true');
    const before = await grantsOf('checkout');
    await killed.stop('SIGKILL');
    await using restarted = new LicProcess('checkout', 'checkout', '--json');
    expect(JSON.parse(await restarted.line('"granted"'))).toMatchObject({ granted: true });
    const after = await grantsOf('checkout');
    expect(after).toHaveLength(1);
    expect(after).not.toEqual(before);
  });

  it.for(['run', 'book'])('the seat of lic %s stays taken, because its job may still run', async (command) => {
    await using killed = new LicProcess(command, '--feature', command, '--', ...job);
    const pid = Number((await killed.line('pid ')).slice('pid '.length));
    const before = await grantsOf(command);
    await killed.stop('SIGKILL');
    // `lic run` leaves a watchdog that ends its job.
    if (command === 'book') onTestFinished(() => void (isAlive(pid) && process.kill(pid, 'SIGKILL')));
    await using restarted = new LicProcess(command, '--feature', command, '--', 'true');
    expect(await restarted.ended(), restarted.lines.join('\n')).toBe(124);
    await expectSeatKept(command, before);
  });

  it('the seat of lic agent stays taken, because its jobs may still run', async () => {
    const socket = triad.folder.at('sockets', 'agent.sock');
    const take = () =>
      takeFromAgent(socket, { features: ['agent'], count: 1 }, { signal: new AbortController().signal, onQueued() {} });
    await using killed = new LicProcess('agent', '--socket', socket);
    await killed.line(socket);
    expect(isHeld(await take())).toBe(true);
    const before = await grantsOf('agent');
    await killed.stop('SIGKILL');
    await using restarted = new LicProcess('agent', '--socket', socket);
    await restarted.line(socket);
    expect(await take()).toMatchObject({ code: 'NO_SEATS' });
    await expectSeatKept('agent', before);
  });
});

import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runtime } from '@lic/runtime';
import { spawnSync } from '@lic/support/children';
import { LicProcess, licCommand, RunningProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

// A job here is a launcher script with a solver. Each test leaves the triad with no seat taken.

const timeout = 60_000;
let triad: TriadUnderTest;
let jobs = 0;

beforeAll(async () => {
  const features = [
    { name: 'solver', version: '1.0', count: 1 },
    { name: 'brief', version: '1.0', count: 1, leaseSeconds: 5 },
  ];
  triad = await TriadUnderTest.start(features, ['allowShortLeases=true']);
  vi.stubEnv('LIC_SERVERS', triad.addresses('tcp').join(','));
  vi.stubEnv('LIC_VENDOR_KEY', triad.vendorKey);
  vi.stubEnv('LIC_AGENT', '');
}, timeout);

afterAll(async () => {
  vi.unstubAllEnvs();
  await triad[Symbol.asyncDispose]();
}, timeout);

const grants = async () => (await triad.status()).grants;
/** The bound is far below the reclaim timeout of `solver`, so that only a return passes. */
const seatIsFree = () => until('the seat is free', async () => (await grants()).length === 0, { boundMs: 30_000 });
const hasEnded = (pid: number): boolean => runtime.processes?.hasEnded(pid) === true;
const ends = (pid: number) => until(`process ${pid} has ended`, () => hasEnded(pid));

async function revoke(): Promise<void> {
  const [grant] = await grants();
  expect(await runLic(['revoke', grant?.id ?? '', '--dir', triad.triadPath])).toMatchObject({ code: 0 });
}

/** Starts a launcher, which runs `rest` after it has started a solver that only `finish` or SIGKILL ends. */
async function startJob(options: readonly string[], { rest = 'until wait; do :; done', feature = 'solver' } = {}) {
  const done = join(triad.directory, `done-${++jobs}`);
  const solver = `trap "echo solver got TERM" TERM; trap "echo checkpoint" USR1; echo pid $$
    while [ ! -e "$0" ] && [ -d "\${0%/*}" ]; do sleep 0.05; done`;
  const launcher = ['sh', '-c', `trap "echo guarded" USR2; sh -c "$1" "$2" & ${rest}`, 'launcher', solver, done];
  const run = new LicProcess('run', '--feature', feature, ...options, '--', ...launcher);
  const finish = () => writeFile(done, '');
  onTestFinished(async () => {
    await finish();
    await run.ended();
    await seatIsFree();
  });
  const pid = Number((await run.line('pid ')).slice('pid '.length));
  return { run, pid, finish };
}

/** `lic run` starts its watchdog just after the program, and before it forwards any signal. */
async function killGuarded(run: LicProcess): Promise<void> {
  run.signal('SIGUSR2');
  await run.line('guarded');
  run.signal('SIGKILL');
}

/** Starts an agent, which later jobs use. Returns the function that stops it. */
async function startAgent(): Promise<() => Promise<void>> {
  const socket = join(triad.directory, 'sockets', 'agent.sock');
  vi.stubEnv('LIC_AGENT', socket);
  const agent = new LicProcess('agent');
  await agent.line(socket);
  return async () => {
    vi.stubEnv('LIC_AGENT', '');
    await agent.stop('SIGTERM');
  };
}

describe.for(['the servers', 'an agent'])('with a seat from %s', { timeout }, (source) => {
  if (source === 'an agent') beforeAll(startAgent, timeout);

  it('a revoked seat stays taken until the solver has ended', async () => {
    const { run, finish } = await startJob([]);
    await revoke();
    await run.line('solver got TERM');
    expect((await runLic(['run', '--feature', 'solver', '--', 'true'])).code).toBe(124);
    expect(await grants()).toMatchObject([{ state: 'ending' }]);
    await finish();
    expect(await run.ended()).toBe(124);
    await seatIsFree();
  });

  it('--on-lost warn returns the seat immediately, and signals nothing', async () => {
    const { run, finish } = await startJob(['--on-lost', 'warn']);
    await revoke();
    await seatIsFree();
    await finish();
    expect(await run.ended()).toBe(0);
    expect(run.lines).not.toContain('solver got TERM');
  });

  it('a program that exits on its own leaves its children running, and returns the seat', async () => {
    const { run, pid, finish } = await startJob([], { rest: 'exit 0' });
    await seatIsFree();
    expect(hasEnded(pid)).toBe(false);
    await finish();
    expect(await run.ended()).toBe(0);
    expect(run.lines).toEqual([`pid ${pid}`]);
  });
});

describe('when lic run is killed', { timeout }, () => {
  beforeAll(startAgent, timeout);

  it("its agent's seat stays taken until the solver has ended", async () => {
    // Only `--on-lost kill` has a grace period.
    const { run, finish } = await startJob(['--grace', '0']);
    await killGuarded(run);
    await run.line('solver got TERM');
    expect(await grants()).toHaveLength(1);
    await finish();
    await seatIsFree();
  });

  it('the watchdog kills the solver after --grace', async () => {
    const { run, pid } = await startJob(['--on-lost', 'kill', '--grace', '0.2']);
    await killGuarded(run);
    await ends(pid);
    await run.line('lic run was killed');
  });

  it('the watchdog stops the program even if it cannot start Node', async () => {
    // Only the second Node fails, because the file is removed after the first has loaded it.
    const preloaded = join(triad.directory, 'preloaded.cjs');
    await writeFile(preloaded, '');
    vi.stubEnv('NODE_OPTIONS', `--require ${preloaded}`);
    const rest = 'trap "echo launcher got TERM" TERM; echo launcher is $$; until wait; do :; done';
    const { run } = await startJob(['--on-lost', 'kill', '--grace', '0.5'], { rest });
    vi.stubEnv('NODE_OPTIONS', '');
    const launcher = Number((await run.line('launcher is ')).slice('launcher is '.length));
    await rm(preloaded);
    await killGuarded(run);
    await run.line('launcher got TERM');
    await ends(launcher);
  });

  it('the watchdog completes a stop whose launcher has already exited', async () => {
    const { run, pid } = await startJob(['--on-lost', 'kill', '--grace', '3']);
    await revoke();
    await run.line('solver got TERM');
    run.signal('SIGKILL');
    await ends(pid);
    await run.ended();
    expect(run.lines.filter((line) => line === 'solver got TERM')).toHaveLength(1);
  });
});

it('--on-lost kill kills a launcher and its solver after --grace', { timeout }, async () => {
  const { run, pid } = await startJob(['--on-lost', 'kill', '--grace', '0.2'], { rest: 'trap "" TERM; wait' });
  await revoke();
  await ends(pid);
  expect(await run.ended()).toBe(124);
  expect(run.lines).not.toContain('solver got TERM');
});

it('a launcher can checkpoint its solver, which is signalled only after the launcher', { timeout }, async () => {
  const leave = join(triad.directory, 'leave');
  const pause = `until [ -e "${leave}" ] || [ -e "$2" ]; do sleep 0.05; done`;
  const rest = `trap 'kill -USR1 $!; ${pause}; echo leaving; exit' TERM; wait`;
  const { run } = await startJob([], { rest });
  await revoke();
  await run.line('checkpoint');
  expect(await grants()).toHaveLength(1);
  await writeFile(leave, '');
  await run.line('solver got TERM');
  expect(run.lines.filter((line) => /^(checkpoint|leaving|solver)/.test(line))).toEqual([
    'checkpoint',
    'leaving',
    'solver got TERM',
  ]);
});

it('the job stays in the process group and the session of lic run, for job control', { timeout }, async () => {
  const { run, pid } = await startJob([]);
  const groupsOf = (id: number) => spawnSync('ps', ['-o', 'pgid=', '-o', 'sess=', '-p', String(id)]).stdout.toString();
  expect(groupsOf(pid)).toMatch(/\d/);
  expect(groupsOf(pid)).toBe(groupsOf(run.pid));
});

it('the reclaim timeout frees the seat of a solver that does not end', { timeout }, async () => {
  const { run, pid } = await startJob([], { feature: 'brief' });
  await revoke();
  await run.line('solver got TERM');
  await seatIsFree();
  expect(hasEnded(pid)).toBe(false);
});

/** Runs `lic run --on-lost kill` through `wrapper`, and revokes its seat. The script prints the id of a process. */
async function revokeWrapped([wrapper = '', ...args]: readonly string[], script: string) {
  const options = ['--feature', 'solver', '--on-lost', 'kill', '--grace', '0.2'];
  const run = new RunningProcess(wrapper, ...args, ...licCommand, 'run', ...options, '--', 'sh', '-c', script);
  const pid = Number((await run.line('pid ')).slice('pid '.length));
  await revoke();
  return { run, pid };
}

const works = ([command = '', ...args]: readonly string[]): boolean =>
  spawnSync(command, [...args, 'true']).status === 0;

it('names a solver of another user, and keeps the seat until it has ended', { timeout }, async ({ skip }) => {
  const withoutKill = ['setpriv', '--bounding-set=-kill', '--inh-caps=-kill'];
  skip(process.getuid?.() !== 0 || !works(withoutKill), 'needs root and setpriv');
  const solver = `setpriv --reuid=65534 sh -c 'echo pid $$; exec sleep 60' & wait`;
  const { run, pid } = await revokeWrapped(withoutKill, solver);
  await run.line(`process ${pid} of the job can't be signalled`);
  expect(await grants()).toHaveLength(1);
  process.kill(pid, 'SIGKILL');
  expect(await run.ended()).toBe(124);
  await seatIsFree();
});

it('kills the program even without /proc', { timeout }, async ({ skip }) => {
  const withoutProc = ['unshare', '--mount', 'sh', '-c', 'mount -t tmpfs none /proc && exec "$@"', 'sh'];
  skip(!works(withoutProc), 'needs a mount namespace');
  const { run } = await revokeWrapped(withoutProc, 'trap "" TERM; echo pid $$; exec sleep 100');
  expect(await run.ended()).toBe(124);
  await seatIsFree();
});

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { takeFromAgent } from '@lic/jobs/src/seats/agent-seats.ts';
import { isHeld } from '@lic/jobs/src/seats/held-seats.ts';
import { spawnSync } from '@lic/support/children';
import { isAlive, LicProcess, lic } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';

// All tests share one triad. Each leaves it with three servers and no seat taken.

const timeout = 90_000;
const buildSeats = 5;
let triad: TriadUnderTest;

beforeAll(async () => {
  const features = [
    { name: 'build', version: '1.0', count: buildSeats },
    { name: 'single', version: '1.0', count: 1 },
    // One test waits for the end of this lease.
    { name: 'brief', version: '1.0', count: 1, leaseSeconds: 5 },
  ];
  triad = await TriadUnderTest.start(features, ['allowShortLeases=true', 'failbackAfter=1s']);
  vi.stubEnv('LIC_SERVERS', triad.addresses('tcp').join(','));
  vi.stubEnv('LIC_VENDOR_KEY', triad.vendorKey);
  vi.stubEnv('LIC_AGENT', '');
}, timeout);

afterAll(async () => {
  vi.unstubAllEnvs();
  await triad[Symbol.asyncDispose]();
}, timeout);

const held = async (count: number) =>
  until(`${count} grants`, async () => {
    const { grants } = await triad.status();
    return grants.length === count ? grants : undefined;
  });

/** A program that prints the signals that it gets, and exits with 3 on SIGTERM. */
const talkative = `for s in INT HUP QUIT USR1 USR2 WINCH CONT; do trap "echo got $s" $s; done
trap "echo bye; exit 3" TERM; echo pid $$; while :; do sleep 0.05; done`;
const pidOf = async (run: LicProcess): Promise<number> => Number((await run.line('pid ')).slice(4));

/** Runs an agent during `work`. Processes that start meanwhile use it. */
async function withAgent(work: (agent: LicProcess, socket: string) => Promise<void>): Promise<void> {
  const socket = join(triad.directory, 'sockets', 'agent.sock');
  vi.stubEnv('LIC_AGENT', socket);
  try {
    await using agent = new LicProcess('agent');
    await agent.line(socket);
    await work(agent, socket);
  } finally {
    vi.stubEnv('LIC_AGENT', '');
  }
}

it("passes a program's input, output and exit code through, and uses its own exit codes if it cannot start", {
  timeout,
}, async () => {
  const build = ['--feature', 'build'];
  const asked = [...build, '--count', '5', '--count-min', '2'];
  expect(await runLic(['run', ...asked, '--', 'sh', '-c', 'cat; echo $LIC_SEATS; exit 7'], {}, 'in ')).toEqual({
    code: 7,
    stdout: 'in 5\n',
    stderr: '',
  });
  const cases: readonly (readonly [readonly string[], readonly string[], number, string])[] = [
    [build, ['sh', '-c', 'kill -KILL $$'], 137, ''],
    [build, ['no-such-program'], 127, 'does not exist'],
    [build, ['/'], 126, 'executed'],
    [['--feature', 'nothing'], ['true'], 124, 'UNKNOWN_FEATURE'],
    [[...build, '--wait', 'x'], ['true'], 125, 'wait'],
    [[...build, '--servers', 'nonsense:0'], ['true'], 125, 'nonsense'],
  ];
  for (const [args, command, code, said] of cases) {
    const outcome = await runLic(['run', ...args, '--', ...command]);
    expect(outcome, command.join(' ')).toEqual({ code, stdout: '', stderr: expect.stringContaining(said) as string });
  }
  await held(0);
});

it('takes a count for each feature, from the servers and from an agent', { timeout }, async () => {
  const asked = ['--feature', 'single', '--count', '1', '--feature', 'build', '--count', '9', '--count-min', '2'];
  const takesBoth = async (): Promise<void> => {
    const outcome = await runLic(['run', ...asked, '--', 'sh', '-c', 'echo $LIC_FEATURE_SEATS']);
    expect(outcome).toEqual({ code: 0, stdout: `single:1,build:${buildSeats}\n`, stderr: '' });
    await held(0);
  };
  await takesBoth();
  await withAgent(takesBoth);
});

it('passes signals on, and the seat outlives the leader', { timeout }, async () => {
  await using run = new LicProcess('run', '--feature', 'build', '--verbose', '--', 'sh', '-c', talkative);
  await pidOf(run);
  for (const name of ['INT', 'HUP', 'QUIT', 'USR1', 'USR2', 'WINCH', 'CONT'] as const) {
    process.kill(run.pid, `SIG${name}`);
    await run.line(`got ${name}`);
  }
  const before = await held(1);
  const { inControl } = await triad.status();
  triad.killServer(inControl ?? 0);
  await run.line('resumed');
  expect(await held(1)).toEqual(before);
  triad.startServer(inControl ?? 0);
  expect(await run.stop('SIGTERM')).toBe(3);
  expect(run.lines.filter((line) => line.startsWith('got'))).toHaveLength(7);
  await held(0);
});

it('leaves Ctrl-C to the terminal, which sends it once, and ends a loop of programs', { timeout }, async ({ skip }) => {
  // The `script` of macOS has other options.
  skip(spawnSync('script', ['-qec', 'bash -c true', '/dev/null']).status !== 0, 'needs bash, and script of util-linux');
  const program = `trap "echo INT; trap - INT; kill -INT \\$\\$" INT; echo ready; while :; do sleep 0.05; done`;
  const loop = `for i in 1 2; do '${process.execPath}' '${lic}' run --feature build -- sh -c '${program}'; done; echo went on`;
  // Runs a command in its own pseudo-terminal.
  const terminal = spawn('script', ['-qec', `bash -c "${loop.replaceAll('"', '\\"')}"`, '/dev/null']);
  let shown = '';
  for await (const chunk of terminal.stdout) {
    if (!shown.includes('ready') && String(chunk).includes('ready')) terminal.stdin.write('\u0003');
    shown += String(chunk);
  }
  expect(shown.match(/INT|ready|went on/g)).toEqual(['ready', 'INT']);
  await held(0);
});

it.each([
  ['warn', 0, 'continues without'],
  ['stop', 124, 'stopping the program'],
  ['kill', 124, 'stopping the program'],
] as const)(
  'with --on-lost %s, a program whose seat is revoked exits with %i',
  { timeout },
  async (word, code, said) => {
    const ending = word === 'stop' ? 'trap "echo saved; exit 0" TERM' : 'trap "" TERM';
    const done = join(triad.directory, `done-${word}`);
    const work = `${ending}; echo pid $$; while [ ! -e ${done} ]; do sleep 0.05; done`;
    const options = ['--feature', 'build', '--on-lost', word, '--grace', '0.1'];
    await using run = new LicProcess('run', ...options, '--', 'sh', '-c', work);
    await pidOf(run);
    const [grant] = await held(1);
    await runLic(['revoke', grant?.id ?? '', '--reason', 'maintenance', '--dir', triad.triadPath]);
    expect(await run.line('maintenance')).toContain(said);
    if (word === 'warn') await writeFile(done, '');
    expect(await run.ended()).toBe(code);
    if (word === 'stop') await run.line('saved');
    await held(0);
  },
);

it('stops the program and releases the seat when a job is killed', { timeout }, async () => {
  await withAgent(async (agent, socket) => {
    await using run = new LicProcess('run', '--feature', 'single', '--', 'sh', '-c', talkative);
    const program = await pidOf(run);
    await held(1);
    await run.stop('SIGKILL');
    const next = await runLic(['run', '--feature', 'single', '--wait', '60', '--', 'echo', 'mine']);
    expect(next).toMatchObject({ code: 0, stdout: 'mine\n' });
    await until('the program has ended', async () => (isAlive(program) ? undefined : true));
    expect((await runLic(['agent', 'status'])).stdout).toContain('2 served');
    expect(await agent.stop('SIGTERM')).toBe(0);
    expect((await runLic(['agent', 'status'])).stderr).toContain(socket);
  });
});

it('serves a hundred jobs through one agent, and never more at a time than there are seats', {
  timeout,
}, async () => {
  await withAgent(async (_, socket) => {
    const wanted = { features: ['build'], count: 1, waitMs: 60_000 };
    let now = 0;
    let most = 0;
    let noteFull = (): void => {};
    const full = new Promise<void>((resolve) => {
      noteFull = resolve;
    });
    const job = async (): Promise<void> => {
      const seats = await takeFromAgent(socket, wanted, { signal: new AbortController().signal, onQueued: () => {} });
      if (!isHeld(seats)) throw new Error(seats.message);
      most = Math.max(most, ++now);
      // The first jobs hold their seats until all seats are taken.
      if (now >= buildSeats) noteFull();
      await full;
      now--;
      await seats.giveBack();
    };
    await Promise.all(Array.from({ length: 100 }, job));
    expect(most).toBe(buildSeats);
    const { jobs } = JSON.parse((await runLic(['agent', 'status', '--json'])).stdout) as { jobs: object };
    expect(jobs).toEqual({ holding: 0, waiting: 0, served: 100, refused: 0 });
    await held(0);
  });
});

it('moves a program to its own seat when its agent is killed or stopped', { timeout }, async () => {
  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    await withAgent(async (agent) => {
      await using run = new LicProcess('run', '--feature', 'brief', '--', 'sh', '-c', talkative);
      await pidOf(run);
      const [before] = await held(1);
      const stopped = agent.stop(signal);
      if (signal === 'SIGTERM') {
        await agent.line('Ctrl-C again');
        process.kill(agent.pid, signal);
      }
      expect(await stopped).toBe(signal === 'SIGTERM' ? 0 : null);
      // The agent's seat is taken until its hold has passed.
      await run.line('has regained a seat of brief');
      const [after] = await held(1);
      expect(after?.id).not.toBe(before?.id);
      expect(await run.stop('SIGTERM')).toBe(3);
      await held(0);
    });
  }
});

it("runs an agent for one build, and exits with the build's exit code", { timeout }, async () => {
  const job = `'${process.execPath}' '${lic}' run --feature single --wait 60 -- echo job`;
  const build = ['sh', '-c', `${job} & ${job} & wait; '${process.execPath}' '${lic}' agent status; exit 5`];
  const { code, stdout } = await runLic(['agent', '--', ...build]);
  expect([code, stdout]).toEqual([5, expect.stringMatching(/^job\njob\n.* 2 served/)]);
  expect((await runLic(['agent', '--', 'no-such-program'])).code).toBe(127);
});

const page = readFileSync(new URL('../../../docs/embed/run-and-agent.md', import.meta.url), 'utf8');
/** The example of the page in this language. */
const exampleIn = (language: string): string => new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, 's').exec(page)?.[1] ?? '';
const missing = (command: string): string => (spawnSync('which', [command]).status === 0 ? '' : ` (needs ${command})`);

it.skipIf(missing('python3'))(
  `docs/embed/run-and-agent.md has a client in Python${missing('python3')}`,
  {
    timeout,
  },
  async () => {
    await withAgent(async () => {
      const run = (feature: string, ...command: readonly string[]) =>
        spawnSync('python3', ['-c', exampleIn('python'), feature, ...command], { encoding: 'utf8' });
      expect(run('single', 'sh', '-c', 'echo at work; exit 7')).toMatchObject({ status: 7, stdout: 'at work\n' });
      expect(run('nothing', 'true')).toMatchObject({
        status: 1,
        stderr: expect.stringContaining('"nothing"') as string,
      });
      // The program itself holds the seat, so killing it frees the seat.
      const held = spawn('python3', ['-c', exampleIn('python'), 'single', 'sh', '-c', 'echo at work; exec sleep 60']);
      await once(held.stdout, 'data');
      expect((await runLic(['run', '--feature', 'single', '--', 'true'])).code).toBe(124);
      held.kill('SIGKILL');
      expect((await runLic(['run', '--feature', 'single', '--wait', '60', '--', 'true'])).code).toBe(0);
    });
  },
);

it.skipIf(missing('socat'))(
  `docs/embed/run-and-agent.md has a client in a shell${missing('socat')}`,
  { timeout },
  async () => {
    await withAgent(async () => {
      const run = (script: string) => spawnSync('bash', ['-c', script], { encoding: 'utf8' });
      expect(run(exampleIn('bash'))).toMatchObject({ status: 0, stdout: 'at work under a seat\n' });
      const wrong = run(exampleIn('bash').replace('"build"', '"nothing"'));
      expect(wrong).toMatchObject({ status: 1, stderr: expect.stringContaining('UNKNOWN_FEATURE') as string });
    });
  },
);

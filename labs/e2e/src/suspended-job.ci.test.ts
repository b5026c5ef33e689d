// Suspends real jobs under `lic run`. Their pool has one seat, whose lease outlasts every wait for it.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { InProcessTriad } from '@lic/command/src/testing/in-process-triad.ts';
import { processFacts } from '@lic/common/src/system/process-facts.ts';
import { procTable } from '@lic/jobs/src/run/process-table.ts';
import { exitCodeOf } from '@lic/support/children';
import { licCommand } from '@lic/support/lic-process';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

const timeout = 90_000;
const hasTools = process.platform === 'linux' && existsSync('/usr/bin/perl');
const mpiexec = '/usr/bin/mpiexec.mpich';
let triad: InProcessTriad;

const run = '$LIC run --feature solver';
const solver = 'perl -e "$SOLVER"';
/** Answers SIGUSR1, which shows that it runs. It ends with the test's directory at the latest. */
const solverScript = String.raw`$| = 1; $SIG{USR1} = sub { print "working\n" }; $SIG{USR2} = sub { exit 7 };
$SIG{TSTP} = sub { print "got TSTP\n" } if $ENV{CATCH}; print "pid $$\n"; select undef, undef, undef, 0.05 while -d $ENV{HOME}`;

const isStopped = (pid: number): boolean => processFacts(pid)?.state === 'T';
const seatsInUse = (count: number) => triad.until(`${count} in use`, ({ pools }) => pools[0]?.inUse === count);

/** Starts a program, with a way to wait for its output. */
function start(file: string, args: readonly string[], variables: NodeJS.ProcessEnv = {}) {
  const env = {
    PATH: process.env['PATH'],
    HOME: triad.folder.path,
    SHELL: '/bin/sh',
    LIC_SERVERS: triad.addresses.join(),
    LIC_VENDOR_KEY: triad.vendorKey,
    LIC: licCommand.join(' '),
    SOLVER: solverScript,
    ...variables,
  };
  const child = spawn(file, args, { env });
  const lines: string[] = [];
  for (const stream of [child.stdout, child.stderr]) createInterface(stream).on('line', (line) => lines.push(line));
  const seen = () => lines;
  const numbersAfter = (word: string): number[] =>
    lines.flatMap((line) => new RegExp(`${word} (\\d+)`).exec(line)?.slice(1).map(Number) ?? []);
  onTestFinished(async () => {
    for (const pid of numbersAfter('pid')) procTable.signal(pid, 'SIGKILL');
    child.stdin.end();
    await exitCodeOf(child);
    await seatsInUse(0);
  });
  return {
    child,
    lines,
    prints: (text: string) => until(text, () => lines.some((line) => line.includes(text)), { seen }),
    /** Waits for this many lines with a word and a number. */
    numbers: (word: string, count = 1) =>
      until(word, () => numbersAfter(word).length >= count && numbersAfter(word), { seen }),
  };
}

/** Starts a command in its own process group, as a scheduler does. SIGTSTP would not stop an orphaned group. */
async function submit(command: string, variables: NodeJS.ProcessEnv = {}) {
  const scheduler = String.raw`$| = 1; $pid = fork or setpgrp, exec @ARGV; print "group $pid\n"; wait; exit $? >> 8`;
  const job = start('perl', ['-e', scheduler, 'sh', '-c', `exec ${command}`], variables);
  const [group = 0] = await job.numbers('group');
  const signal = (name: NodeJS.Signals): void => void process.kill(-group, name);
  onTestFinished(() => void procTable.signal(-group, 'SIGCONT'));
  const suspend = async (): Promise<void> => {
    signal('SIGTSTP');
    await until('lic has stopped', () => isStopped(group), { seen: () => job.lines });
  };
  return { ...job, group, signal, suspend };
}

/** Like {@link submit}, and waits until the solver runs. */
async function startJob(command: string, variables?: NodeJS.ProcessEnv) {
  const job = await submit(command, variables);
  const [pid = 0] = await job.numbers('pid');
  const finish = (): Promise<number | null> => {
    process.kill(pid, 'SIGUSR2');
    return exitCodeOf(job.child);
  };
  return { ...job, pid, finish };
}

async function urgentSeat(): Promise<AsyncDisposable> {
  const client = triad.client('urgent');
  await client.checkout('solver', { wait: 20_000 });
  return client;
}

/** Suspends a job, and resumes it while an urgent job has its seat. */
async function preempted(command: string, variables?: NodeJS.ProcessEnv) {
  const job = await startJob(command, variables);
  await job.suspend();
  const urgent = await urgentSeat();
  const endUrgent = async () => urgent[Symbol.asyncDispose]();
  onTestFinished(endUrgent);
  job.signal('SIGCONT');
  await job.prints('waiting for a seat');
  return { ...job, endUrgent };
}

describe.skipIf(!hasTools)(`a suspended job${hasTools ? '' : ' (needs Linux and Perl)'}`, { timeout }, () => {
  beforeAll(async () => {
    const features = [{ name: 'solver', version: '1.0', count: 1, leaseSeconds: 300 }];
    triad = await InProcessTriad.start(features, {}, { isSingle: true });
  }, timeout);
  afterAll(() => triad[Symbol.asyncDispose](), timeout);

  async function expectYieldAndPause(outer: string): Promise<void> {
    const job = await preempted(`${outer} ${run} -- ${solver}`);
    await job.prints('the program is paused');
    await until('the pause', () => isStopped(job.pid));
    process.kill(job.pid, 'SIGUSR1');
    await job.endUrgent();
    await job.prints('working');
    await job.prints('regained a seat');
    await seatsInUse(1);
    expect(await job.finish()).toBe(7);
  }

  it('yields its seat to an urgent job, and is paused until it has one again', () => expectYieldAndPause(''));

  it.each([
    ['an agent around it', '$LIC agent --keep 300 --'],
    ['a booking', '$LIC book --feature solver --'],
  ])('does the same with a seat from %s', { tags: 'long' }, (_, outer) => expectYieldAndPause(outer));

  it("keeps its agent's new seat if lic run is killed after the suspension", { tags: 'long' }, async () => {
    const socket = triad.folder.at('sockets', 'agent.sock');
    const agent = start('sh', ['-c', 'exec $LIC agent'], { LIC_AGENT: socket });
    await agent.prints(socket);
    onTestFinished(() => void agent.child.kill());
    const stubborn = `perl -e '$SIG{TERM} = sub { print "got TERM\\n" };' -e "$SOLVER"`;
    const job = await preempted(`${run} -- ${stubborn}`, { LIC_AGENT: socket });
    await job.endUrgent();
    await until('the job runs', () => !isStopped(job.pid));
    process.kill(job.group, 'SIGKILL');
    await job.prints('got TERM');
    expect((await triad.status()).grants).toHaveLength(1);
    process.kill(job.pid, 'SIGKILL');
    await seatsInUse(0);
  });

  it('leaves the queue while it is suspended before its start', { tags: 'long' }, async () => {
    await using urgent = await urgentSeat();
    const job = await submit(`${run} --wait 600 -- echo started`);
    await job.prints('waiting for a seat');
    await job.suspend();
    await triad.until('nobody is queued', ({ pools }) => pools[0]?.queued === 0);
    await urgent[Symbol.asyncDispose]();
    job.signal('SIGCONT');
    await job.prints('started');
  });

  it('is not paused with --on-lost warn', { tags: 'long' }, async () => {
    const job = await preempted(`${run} --on-lost warn -- ${solver}`);
    expect(await job.finish()).toBe(7);
  });

  it('can be cancelled while it is paused', { tags: 'long' }, async () => {
    const job = await preempted(`${run} -- ${solver}`);
    job.signal('SIGTERM');
    expect(await exitCodeOf(job.child)).toBe(143);
  });

  it('keeps its seat while it saves its work at SIGTSTP, and passes on its exit code', async () => {
    const job = await startJob(`${run} -- ${solver}`, { CATCH: '1' });
    job.signal('SIGTSTP');
    await job.prints('got TSTP');
    await seatsInUse(1);
    expect(await job.finish()).toBe(7);
  });

  it('keeps its seat if it ignores SIGTSTP', { tags: 'long' }, async () => {
    const job = await startJob(`${run} -- perl -e '$SIG{TSTP} = "IGNORE";' -e "$SOLVER"`);
    job.signal('SIGTSTP');
    // A stopped lic would not forward this.
    process.kill(job.group, 'SIGUSR1');
    await job.prints('working');
    await seatsInUse(1);
    expect(await job.finish()).toBe(7);
  });

  it('gives the terminal back if the program stops only itself, as a REPL does', { tags: 'long' }, async () => {
    const repl = `perl -e '$SIG{ALRM} = sub { kill TSTP => $$ };' -e "$SOLVER"`;
    const shell = ['-qec', 'exec bash --norc -ic "$JOB"', '/dev/null'];
    const terminal = start('script', shell, { JOB: `${run} -- ${repl}; echo prompt; read; fg >/dev/null` });
    const [pid = 0] = await terminal.numbers('pid');
    process.kill(pid, 'SIGALRM');
    await terminal.prints('prompt');
    await seatsInUse(0);
    terminal.child.stdin.write('\n');
    await seatsInUse(1);
    await until('the program runs', () => !isStopped(pid));
  });

  describe.skipIf(!existsSync(mpiexec))(
    `with MPI${existsSync(mpiexec) ? '' : ' (needs MPICH)'}`,
    { tags: 'long' },
    () => {
      const command = `${run} -- ${mpiexec} -launcher fork -iface lo -n 2 ${solver}`;

      it('keeps its seat until the ranks have stopped too', async () => {
        const job = await startJob(command);
        const ranks = await job.numbers('pid', 2);
        const proxy = processFacts(job.pid)?.parent ?? job.pid;
        job.signal('SIGTSTP');
        await until('mpiexec has stopped', () => isStopped(processFacts(proxy)?.parent ?? proxy));
        await using other = triad.client('urgent');
        await expect(other.checkout('solver', { wait: 500 })).rejects.toMatchObject({ denial: { code: 'WAIT_OVER' } });
        expect([job.group, ...ranks].filter(isStopped)).toEqual([]);
        for (const pid of [proxy, ...ranks]) process.kill(pid, 'SIGSTOP');
        await until('lic has stopped', () => isStopped(job.group));
        await seatsInUse(0);
        job.signal('SIGCONT');
        await until('the ranks run', () => !ranks.some(isStopped));
      });

      it('follows Ctrl-Z and fg in a terminal', async () => {
        const shell = ['-qec', 'exec bash --norc -ic "$JOB"', '/dev/null'];
        const terminal = start('script', shell, { JOB: `${command}; echo prompt; read; fg >/dev/null` });
        const ranks = await terminal.numbers('pid', 2);
        terminal.child.stdin.write('\u001a');
        await terminal.prints('prompt');
        expect(ranks.filter(isStopped)).toEqual(ranks);
        await seatsInUse(0);
        terminal.child.stdin.write('\n');
        await until('the ranks run', () => !ranks.some(isStopped));
        await seatsInUse(1);
      });
    },
  );

  it('stops although no server answers, and continues once one does', { tags: 'long' }, async () => {
    const job = await startJob(`${run} -- ${solver}`);
    await triad.stop(1);
    await job.suspend();
    job.signal('SIGCONT');
    process.kill(job.group, 'SIGUSR1');
    await triad.start(1);
    await job.prints('working');
    await seatsInUse(1);
    expect(await job.finish()).toBe(7);
  });
});

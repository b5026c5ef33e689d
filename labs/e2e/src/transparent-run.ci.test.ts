// @module-tag long
// Runs the same programs under `env` and under lic, and compares what they see.
import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execFileAsync, exitCodeOf, spawnSync } from '@lic/support/children';
import { isAlive, lic } from '@lic/support/lic-process';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

const timeout = 90_000;
const hasTools = process.platform === 'linux' && existsSync('/usr/bin/perl');
const hasStrace = spawnSync('strace', ['-o', '/dev/null', 'true']).status === 0;
let triad: TriadUnderTest;

const licWith = (args: string): string => `${process.execPath} ${lic} ${args} --`;
const run = licWith('run --feature build');
const wrappers = { run, book: licWith('book --feature build'), agent: licWith('agent') };

const environment = (wrapper: string): NodeJS.ProcessEnv => ({
  PATH: process.env['PATH'],
  HOME: triad.directory,
  LIC_SERVERS: triad.addresses('tcp').join(','),
  LIC_VENDOR_KEY: triad.vendorKey,
  RUN: wrapper,
});

/** Runs a bash script in a new directory, with `wrapper` in `$RUN`. Each character of the output is one byte. */
async function seenWith(wrapper: string, script: string): Promise<{ stdout: string; stderr: string }> {
  const cwd = await mkdtemp(join(triad.directory, 'job-'));
  const options = { cwd, env: environment(wrapper), encoding: 'latin1' } as const;
  const { stdout, stderr } = await execFileAsync('bash', ['--norc', '-c', `${script}\necho "status $?"`], options);
  return { stdout, stderr };
}

const variables = String.raw`cat /proc/self/environ | tr '\0' '\n' | grep -avE '^(RUN|_|LIC_(SEATS|FEATURE_SEATS|BOOKING|AGENT))='`;
const descriptors = `perl -e 'print "$_ " for grep { -e "/proc/self/fd/$_" } 0 .. 99'`;
const signalMasks = "grep -E '^Sig(Ign|Blk)' /proc/self/status";

/** Each script, and a part of its output that shows that it has worked. */
const bytesAndDescriptors = String.raw`$RUN sh -c 'printf "%s|" "$1" "$V"; cat <&3' - $'\xe9' 3<<<three`;
const sameAsEnv: readonly (readonly [name: string, script: string, part: string])[] = [
  [
    'arguments',
    String.raw`$RUN printf '[%s]' $'caf\xe9' $'caf\xe8' $'\x83\x65\x83\x58' $'\xef\xbf\xbd' é '' -- --help $'a\nb' '$x *' ''`,
    '[caf\xe9][caf\xe8]',
  ],
  ['long arguments', '$RUN sh -c \'echo $#; echo "$@" | cksum\' - $(seq 30000)', '30000'],
  [
    "the program's name, its directory and the working directory",
    String.raw`mkdir $'d\xe9'; cd $'d\xe9'; PATH=$PWD:$PATH; ln -s /bin/sh $'s\xe9'
     $RUN $'s\xe9' -c 'echo $0; basename "$(pwd -P)"'`,
    's\xe9\nd\xe9',
  ],
  [
    'variables',
    String.raw`f() { echo; }; export -f f; unset PWD OLDPWD; cd /
     env -u OLDPWD V=$'\xe9' $'N\xe9=1' $'N\xe8=2' a.b=c=d 7=8 E= PERL5OPT=-Mnone LC_ALL=none NODE_OPTIONS=--no-warnings $RUN ${variables}`,
    'N\xe8=2',
  ],
  ['the size of the thread pool', 'UV_THREADPOOL_SIZE=2 $RUN printenv UV_THREADPOOL_SIZE', '2'],
  ['file descriptors', `$RUN ${descriptors} 3</dev/null 4>out 9>&1 12< <(:) 17<. 40</dev/null`, '3 4 9 12 17 40'],
  ['no further file descriptors', `$RUN ${descriptors}`, '0 1 2 '],
  ['process substitution', '$RUN cat <(echo one) /dev/fd/5 5< <(echo two)', 'one\ntwo'],
  [
    "both ends of a pipe, as of make's job server",
    String.raw`perl -e '$^F = 99; open $_, "<", "/" for my ($a, $b, $c); pipe R, W; syswrite W, "token\n"; close $_ for $a, $b, $c;
     system @ARGV' $RUN sh -c 'echo more >&7; head -2 <&6'`,
    'token\nmore',
  ],
  ['signal masks', `$RUN ${signalMasks}`, 'SigIgn'],
  ['nohup', `nohup $RUN ${signalMasks}`, '1\n'],
  ['nohup around a script', `nohup sh -c 'env -u _ $RUN "$@"; :' - ${signalMasks}`, '1\n'],
  [
    'limits, umask and priority',
    "ulimit -n 500; ulimit -Ss 4000; ulimit -Sc 0; ulimit -St 900; umask 027; nice -n 3 $RUN sh -c 'cat /proc/self/limits; umask; nice'",
    '0027',
  ],
  ['a script without #!', "echo 'echo plain $1' >job; chmod +x job; $RUN ./job one", 'plain one'],
  [
    'the exit status',
    "for end in 'exit 255' 'kill -2 $$' 'kill -6 $$' 'kill -9 $$' 'kill -13 $$' 'kill -36 $$' 'kill -64 $$'; do $RUN sh -c \"$end\"; echo $?; done 2>/dev/null",
    '164\n192',
  ],
];

/** Prints the signals that it gets. SIGUSR2 marks the end of a step, and SIGHUP ends it. */
const counter = String.raw`$| = 1; $SIG{$_} = sub { print "$_[0]\n" } for qw(INT TERM USR1 ALRM CONT USR2);
print "pid $$ ", getppid, " ", getpgrp, "\n"; select undef, undef, undef, 0.05 while 1`;

/** Starts a command in a new session, and waits for the first line of {@link counter} in its output. */
async function startCounter(command: string) {
  const env = { ...environment(run), COUNTER: counter, SHELL: '/bin/sh' };
  const child = spawn('sh', ['-c', `exec ${command}`], { env, detached: true, stdio: ['pipe', 'pipe', 'inherit'] });
  const lines: string[] = [];
  createInterface(child.stdout).on('line', (line) => lines.push(line.replace(/^\^./, '')));
  const ids = await until('the program', async () => /pid (\d+) (\d+) (\d+)/.exec(lines.join('\n')) ?? undefined);
  const [program = 0, parent = 0, group = 0] = ids.slice(1).map(Number);
  const hasOwnParent = readFileSync(`/proc/${parent}/comm`, 'utf8') === 'job-parent\n';
  const proxy = hasOwnParent ? Number(statOf(parent)[1]) : parent;
  onTestFinished(async () => {
    if (isAlive(program)) process.kill(program, 'SIGKILL');
    child.stdin.end();
    await exitCodeOf(child);
  });
  return {
    child,
    program,
    parent,
    group,
    proxy,
    /** The signals that `send` causes. They are relayed in order, so a duplicate would come before the marker. */
    async signalsAfter(send: () => void): Promise<readonly string[]> {
      lines.length = 0;
      send();
      await until('a signal', async () => lines[0]);
      process.kill(proxy, 'SIGUSR2');
      await until('the marker', async () => lines.find((line) => line === 'USR2'));
      return lines.filter((line) => line !== 'USR2');
    },
  };
}

const statOf = (pid: number): string[] => readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/.*\) /s, '').split(' ');
const untilState = (pids: readonly number[], isStopped: boolean) =>
  until(`stopped: ${isStopped}`, async () => pids.every((pid) => (statOf(pid)[0] === 'T') === isStopped) || undefined);

describe.skipIf(!hasTools)(`a program under lic${hasTools ? '' : ' (needs Linux and Perl)'}`, { timeout }, () => {
  beforeAll(async () => {
    triad = await TriadUnderTest.start([{ name: 'build', version: '1.0', count: 50 }], []);
  }, timeout);
  afterAll(() => triad[Symbol.asyncDispose](), timeout);

  it.each(sameAsEnv)('sees the same as under env: %s', async (_, script, part) => {
    const expected = await seenWith('env', script);
    expect(expected.stdout).toContain(part);
    expect(await seenWith(run, script)).toEqual(expected);
  });

  it.each(['book', 'agent'] as const)('sees the same under lic %s', async (name) => {
    const script = String.raw`V=$'\xe8' ${bytesAndDescriptors}; $RUN ${descriptors}; $RUN sh -c 'kill -36 $$' 2>/dev/null`;
    expect((await seenWith(wrappers[name], script)).stdout).toBe((await seenWith('env', script)).stdout);
  });

  it('differs as the manual says', async () => {
    const script = `ulimit -n 500; ulimit -Sn 100
      env --ignore-signal=INT --block-signal=USR2 $RUN sh -c 'ulimit -n; readlink /proc/self/fd/0; exec ${signalMasks.replaceAll("'", '"')}' <&-`;
    expect((await seenWith(run, script)).stdout).toMatch(/^500\n\/dev\/null\nSigBlk:\t0+\nSigIgn:\t\w+0000\n/);
    const nonBlocking = `echo | perl -MFcntl -e 'fcntl STDIN, F_SETFL, O_NONBLOCK; exec @ARGV' $RUN grep flags /proc/self/fdinfo/0`;
    expect((await seenWith(run, nonBlocking)).stdout).toMatch(/^flags:\t00\n/);
  });

  it('is started with a warning if Perl is missing and bytes are replaced', async ({ skip }) => {
    const withoutPerl = `unshare -m sh -c 'mount --bind /dev/null /usr/bin/perl && exec "$@"' -`;
    skip(spawnSync('sh', ['-c', `${withoutPerl} true`]).status !== 0, 'needs a mount namespace');
    const script = String.raw`V=$'\xe8' W=$'\xef\xbf\xbd' ${withoutPerl} ${bytesAndDescriptors}; ${withoutPerl} $RUN false`;
    expect(await seenWith(run, script)).toEqual({
      stdout: '\xef\xbf\xbd|\xef\xbf\xbd|three\nstatus 1\n',
      stderr: expect.stringMatching(/^lic: .* replaced in argument 4, the variable V; .*perl.*\n$/) as string,
    });
  });

  it('gets each signal once, whether it is sent to the group or to one process', async () => {
    const { signalsAfter, group, proxy, parent } = await startCounter('$RUN perl -e "$COUNTER"');
    for (const name of ['TERM', 'USR1', 'INT', 'ALRM', 'CONT'])
      for (const target of [-group, proxy, parent])
        expect(await signalsAfter(() => process.kill(target, `SIG${name}`))).toEqual([name]);
  });

  it('gets a signal to the group after it has made a group of its own', async () => {
    const { signalsAfter, child } = await startCounter('$RUN perl -e "setpgrp; $COUNTER"');
    expect(await signalsAfter(() => process.kill(-(child.pid ?? 0), 'SIGTERM'))).toEqual(['TERM']);
  });

  it("gets Ctrl-C and a script's SIGINT once in a terminal, and follows its job control", async () => {
    const shell = `script -qec 'exec bash --norc -ic "$JOB"' /dev/null`;
    const job = String.raw`\$RUN perl -e \"\$COUNTER\"; read; fg >/dev/null`;
    const { signalsAfter, child, proxy, program } = await startCounter(`env JOB="${job}" ${shell}`);
    expect(await signalsAfter(() => child.stdin.write('\u0003'))).toEqual(['INT']);
    expect(await signalsAfter(() => process.kill(proxy, 'SIGINT'))).toEqual(['INT']);
    child.stdin.write('\u001a');
    await untilState([proxy, program], true);
    child.stdin.write('\n');
    await untilState([proxy, program], false);
  });

  it('is suspended and continued through lic alone', async () => {
    const { child, group, proxy, program } = await startCounter('$RUN perl -e "$COUNTER"');
    process.kill(-group, 'SIGSTOP');
    await untilState([proxy, program], true);
    process.kill(proxy, 'SIGCONT');
    await untilState([proxy, program], false);
    process.kill(proxy, 'SIGHUP');
    expect(await exitCodeOf(child)).toBe(129);
  });

  it('survives a hang-up under nohup', async () => {
    const { signalsAfter, group } = await startCounter(`bash --norc -c 'nohup $RUN perl -e "$COUNTER"'`);
    process.kill(-group, 'SIGHUP');
    expect(await signalsAfter(() => process.kill(-group, 'SIGUSR1'))).toEqual(['USR1']);
  });

  it('is protected by nohup in a script that runs in a terminal', async () => {
    const script = `echo 'nohup $RUN grep SigIgn /proc/self/status </dev/null >out 2>&1' >job
      SHELL=/bin/sh script -qec 'sh job' /dev/null </dev/null; cat out`;
    expect((await seenWith(run, script)).stdout).toMatch(/^SigIgn:.*1\n/);
  });

  it('does not outlive its seat if its parent is killed', async () => {
    const { child, parent, program } = await startCounter('$RUN perl -e "$COUNTER"');
    process.kill(parent, 'SIGKILL');
    expect(await exitCodeOf(child)).toBe(137);
    await until('the end of the program', async () => !isAlive(program) || undefined);
  });

  describe.skipIf(!hasStrace)(`whose parent is slow to report its start${hasStrace ? '' : ' (needs strace)'}`, () => {
    const slowFork = 'strace -DD -f -qq -o /dev/null -e trace=clone -e inject=clone:delay_exit=1s';
    const start = () => startCounter(`${slowFork} $RUN perl -e "$COUNTER"`);

    it('gets a signal to the group once', async () => {
      const { signalsAfter, group } = await start();
      expect(await signalsAfter(() => process.kill(-group, 'SIGUSR1'))).toEqual(['USR1']);
    });

    it('does not outlive its seat if that parent is killed', async () => {
      const { child, parent, program } = await start();
      process.kill(parent, 'SIGKILL');
      expect(await exitCodeOf(child)).toBe(137);
      await until('the end of the program', async () => !isAlive(program) || undefined);
    });
  });

  it('has a parent that keeps none of its descriptors open', async () => {
    const { parent } = await startCounter('$RUN perl -e "$COUNTER" 3</dev/null 9>/dev/null');
    const heldBy = (pid: number) =>
      readdirSync(`/proc/${pid}/fd`).filter((fd) => ['0', '1', '2', '3', '9'].includes(fd));
    await expect.poll(() => heldBy(parent)).toEqual([]);
  });

  // A watchdog that is stopped with the group before it has left it would block lic forever.
  it('starts after its watchdog has left the process group', async ({ skip }) => {
    skip(!hasStrace, 'needs strace');
    const slowSetsid = 'strace -DD -f -qq -o /dev/null -e trace=setsid -e inject=setsid:delay_enter=1s';
    const { proxy, group } = await startCounter(`${slowSetsid} $RUN perl -e "$COUNTER"`);
    const children = readFileSync(`/proc/${proxy}/task/${proxy}/children`, 'utf8').trim().split(' ');
    const outside = children.map(Number).filter((pid) => Number(statOf(pid)[2]) !== group);
    expect(outside).toHaveLength(1);
  });

  const withOtherLoader = (): Buffer =>
    Buffer.from(readFileSync('/bin/true', 'latin1').replace(/\/ld-(?=linux|musl)/, '/no-'), 'latin1');
  it.each([
    ['an interpreter', () => '#! /no/python2 -u\n', /job: its interpreter "\/no\/python2" does not exist\n/],
    ['an interpreter, with CRLF', () => '#!/bin/sh\r\n', /"\/bin\/sh\\r" does not exist.*CRLF/],
    ['an interpreter that env looks up', () => '#!/usr/bin/env no-python\n', /no-python/],
    ['a loader', withOtherLoader, /its loader ".*\/no-.*" does not exist/],
  ])('is not called missing if it lacks %s', async (_, content, said) => {
    const directory = await mkdtemp(join(triad.directory, 'bin-'));
    await writeFile(join(directory, 'job'), content(), { mode: 0o755 });
    for (const script of [`$RUN ${directory}/job`, `PATH=$PATH:${directory} $RUN job`])
      expect(await seenWith(run, script)).toEqual({
        stdout: 'status 127\n',
        stderr: expect.stringMatching(said) as string,
      });
  });
});

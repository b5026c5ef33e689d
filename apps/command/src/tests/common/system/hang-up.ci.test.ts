import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { loginPollMs } from '@lic/common/src/system/hang-up.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { spawnSync } from '@lic/support/children';
import { licCommand } from '@lic/support/lic-process';
import { describe, expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';
import { serverDirectory } from '../../../testing/server-directory.ts';

const hasTerminals =
  process.platform === 'linux' && spawnSync('script', ['-qec', 'bash -c true', '/dev/null']).status === 0;
const patience = { timeout: 30_000 };

/** An orphan may stay a zombie in a container. */
const isRunning = (pid: number): Promise<boolean> =>
  readFile(`/proc/${pid}/stat`, 'utf8').then(
    (stat) => !stat.includes(') Z '),
    () => false,
  );

/** Types a line into a shell on a real terminal. The command must write its ready line to the file `log`. */
async function typed(line: string) {
  const { directory } = await serverDirectory();
  const env = { ...process.env, SHELL: '/bin/sh', HISTFILE: '', LIC: licCommand.map(quoted).join(' ') };
  const terminal = spawn('script', ['-qc', 'exec bash --norc -i', '/dev/null'], { cwd: directory.path, env });
  const closed = once(terminal, 'exit');
  terminal.stdout.resume();
  terminal.stdin.write(`echo $$ >shell; ${line}\n`);
  const read = (name: string): Promise<string> => readFile(directory.at(name), 'utf8').catch(() => '');
  const logged = (text: string) => expect.poll(() => read('log'), patience).toContain(text);
  await logged('"ready"');
  const pid = Number(/"pid":(\d+)/.exec(await read('log'))?.[1]);
  const shell = Number(await read('shell'));
  const ends: Record<'drop' | 'exit' | 'signal', () => unknown> = {
    drop: () => terminal.kill('SIGKILL'),
    exit: () => terminal.stdin.write('exit\n'),
    signal: () => process.kill(shell, 'SIGHUP'),
  };
  return {
    directory,
    pid,
    logged,
    read,
    async endLogin(how: keyof typeof ends) {
      ends[how]();
      await closed;
      await expect.poll(() => isRunning(shell), patience).toBe(false);
    },
    async [Symbol.asyncDispose]() {
      terminal.kill('SIGKILL');
      if (await isRunning(pid)) process.kill(pid, 'SIGKILL');
      await expect.poll(() => isRunning(pid), patience).toBe(false);
      await directory[Symbol.asyncDispose]();
    },
  };
}

const serve = '$LIC serve -c lic.json --new --json';
const agent = '$LIC agent --socket agent.sock --servers 127.0.0.1:1 --json';

describe.skipIf(!hasTerminals)('a hang-up (needs bash, and script of util-linux)', { timeout: 120_000 }, () => {
  it.each([
    [`nohup ${serve} >log 2>&1 &`, 'drop'],
    [`nohup ${serve} 2>&1 | nohup cat >log &`, 'drop'],
    [`setsid ${serve} >log 2>&1`, 'drop'],
    [`${serve} >log 2>&1 & disown`, 'exit'],
  ] as const)('leaves %s serving after the login ends (%s), and SIGHUP then reloads', async (line, how) => {
    await using login = await typed(line);
    await login.endLogin(how);
    // The server notices a logout by polling. A request proves that its timers have had their turn.
    for (let polls = 0; polls < 2; polls++) {
      await delay(loginPollMs);
      expect((await lic('serve', '--reread', '-c', login.directory.at('lic.json'))).code).toBe(0);
    }
    await writeFile(login.directory.at('lic.json'), 'license: [');
    process.kill(login.pid, 'SIGHUP');
    await login.logged('the previous one stays active');
    expect(await login.read('log')).not.toContain('SIGHUP');
  });

  it('leaves a command that has no reload running under nohup', async () => {
    await using login = await typed(`nohup ${agent} >log 2>&1 &`);
    await login.endLogin('drop');
    process.kill(login.pid, 'SIGHUP');
    expect(await lic('agent', 'status', '--socket', login.directory.at('agent.sock'))).toMatchObject({ code: 0 });
  });

  it.each([
    [`${serve} >log`, 'drop'],
    [`${serve} >log 2>&1`, 'signal'],
    [`${serve} >log 2>&1 &`, 'drop'],
    [`${agent} </dev/null 2>&1 | cat >log`, 'drop'],
  ] as const)('stops %s when the terminal closes (%s)', async (line, how) => {
    await using login = await typed(line);
    await login.endLogin(how);
    await expect.poll(() => isRunning(login.pid), patience).toBe(false);
  });
});

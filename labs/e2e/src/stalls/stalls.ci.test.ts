// Real processes whose log reader, terminal, disk or name server stops answering.
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { execFileAsync, exitCodeOf, spawnSync } from '@lic/support/children';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { StallLab, serve } from './stall-lab.ts';

const timeout = 180_000;
const canRun =
  process.platform === 'linux' && ['cc', 'script'].every((program) => spawnSync(program, ['--version']).status === 0);
const [controlS, controlQ] = ['\u0013', '\u0011'];
/** Opens a named pipe, which nobody reads, as descriptor 3. */
const unreadPipe = 'mkfifo pipe; exec 3<>pipe';
let built: TemporaryDirectory;

beforeAll(async () => {
  built = await TemporaryDirectory.make();
  if (canRun)
    await execFileAsync('cc', [
      '-shared',
      '-fPIC',
      '-o',
      built.at('hang.so'),
      join(import.meta.dirname, 'hang.c'),
      '-ldl',
    ]);
}, timeout);
beforeEach(({ skip }) => skip(!canRun, 'needs Linux, cc and script'));
afterAll(() => built[Symbol.asyncDispose]());

const makeLab = () => StallLab.make(built.at('hang.so'));

/** Overflows the log's buffer, and checks that the server says so and still grants seats. */
async function flood(lab: StallLab): Promise<void> {
  lab.signal('SIGUSR2');
  await lab.untilStatus('LOG_LINES_DROPPED');
  await lab.checkOut();
}

it.each([
  ['stalled socket', serve],
  ['paused terminal', `exec script -qec '${serve} 2>/dev/tty' /dev/null >&2`],
])('serves while its log goes to a %s, and then accounts for every line', { timeout }, async (_, command) => {
  await using lab = await makeLab();
  const server = await lab.start(command);
  server.stdin.write(controlS);
  await flood(lab);
  let log = '';
  server.stdin.write(controlQ);
  server.stderr.on('data', (bytes: Buffer) => (log += bytes.toString()));
  await until('the newest line', () => /flood 1000 .*\r?\n/.test(log));
  const lines = log
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as { msg: string; droppedTotal?: number });
  const dropped = Math.max(...lines.map(({ droppedTotal = 0 }) => droppedTotal));
  expect(lines.filter(({ msg }) => msg === 'Node warns').length + dropped).toBe(1_000);
  expect(await lab.get('/metrics')).toContain(`\nlic_dropped_log_lines_total ${dropped}\n`);
  lab.signal('SIGTERM');
  expect(await exitCodeOf(server)).toBe(0);
});

it.each([
  ['full pipe', `${unreadPipe}; ${serve} 2>&3`],
  ['file that hangs', `${serve} 2>server.log`],
  ['full disk', `${serve} 2>/dev/full`],
])('serves and stops while its log goes to a %s, and saves the last lines', { timeout }, async (_, command) => {
  await using lab = await makeLab();
  const server = await lab.start(command);
  await lab.hang('server.log');
  await flood(lab);
  lab.signal('SIGTERM');
  expect([0, 'SIGTERM']).toContain((await exitCodeOf(server)) ?? server.signalCode);
  expect(lab.read('data/last-lines.log')).toContain('"stopping"');
});

it.each([
  ['server.log', `${serve} 2>server.log`],
  ['data/last-lines.log', `${unreadPipe}; ${serve} 2>&3`],
])('keeps the cause of a crash in %s', { timeout }, async (file, command) => {
  await using lab = await makeLab();
  const server = await lab.start(command);
  if (file !== 'server.log') await flood(lab);
  lab.signal('SIGALRM');
  expect([1, 'SIGKILL']).toContain((await exitCodeOf(server)) ?? server.signalCode);
  expect(lab.read(file).trimEnd().split('\n').at(-1)).toContain('a provoked crash');
});

it('serves, reports and stops while all disks but that of the Raft log hang', { tags: 'long', timeout }, async () => {
  await using lab = await makeLab();
  const server = await lab.start(`${serve} 2>server.log`);
  await lab.hang('/data/usage', '/configured', 'server.test');
  // There are more of each than the pool has threads, and snapshots fall due.
  for (let round = 0; round < 20; round++) {
    lab.signal('SIGHUP');
    lab.get('/api/v1/site').catch(() => {});
    await lab.checkOut();
  }
  await lab.untilStatus('The disk that stores the usage record is not responding');
  await lab.untilStatus('The disk that holds the license file is not responding');
  await lab.checkOut();
  const hung = lab.read('hung').trimEnd().split('\n');
  expect(hung).toEqual([...new Set(hung)]);

  await lab.hang();
  await lab.untilStatus('The disk ', false);
  await lab.hang('admin.token');
  lab.signal('SIGHUP');
  await lab.untilIn('hung', 'admin.token');
  lab.signal('SIGTERM');
  await exitCodeOf(server);
  expect(server.signalCode).toBe('SIGTERM');
});

it('lic run and lic checkout resume while their output and the name server hang', { timeout }, async () => {
  await using lab = await makeLab();
  const server = await lab.start(`${serve} 2>server.log`);
  const program = `sh -c 'echo yes >started; read -r _; exit 7'`;
  await lab.hang('holder.log');
  // The file gets its name after it is open, since opening would hang too.
  const hold = (command: string, args: string) =>
    lab.shell(`exec >$$ 2>&1; mv $$ ${command}-holder.log; exec "$NODE" "$LIC" ${command} ${args}`);
  const run = hold('run', `--feature cad --verbose -- ${program}`);
  const checkout = hold('checkout', 'cad');
  await lab.untilIn('started', 'yes');
  await lab.untilIn('hung', 'checkout-holder.log');
  await lab.hang('holder.log', 'server.test');
  lab.signal('SIGKILL');
  await exitCodeOf(server);
  await lab.untilIn('hung', 'run-holder.log');
  await lab.start(`${serve.replace(' --new', '')} 2>server.log`);
  await until('both have resumed', async () => /^lic_connections 2$/m.test(await lab.get('/metrics')));

  const holder = `"user":"${userInfo().username}"`;
  await lab.untilStatus(holder);
  checkout.kill('SIGTERM');
  run.stdin.end();
  await lab.untilStatus(holder, false);
  await lab.hang('checkout-holder.log');
  await exitCodeOf(checkout);
  expect(await exitCodeOf(run)).toBe(7);
  expect(lab.read('run-holder.log')).toMatch(/^lic: /);
});

import { readdir, readFile, stat, truncate, writeFile } from 'node:fs/promises';
import { spawnSync } from '@lic/support/children';
import { LicProcess, licCommand, RunningProcess } from '@lic/support/lic-process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';
import { serverDirectory } from '../../../testing/server-directory.ts';

const patience = { timeout: 60_000 };

describe.skipIf(process.platform !== 'linux')('output that is not written (needs Linux)', { timeout: 120_000 }, () => {
  let directory: Awaited<ReturnType<typeof serverDirectory>>['directory'];
  let server: LicProcess;
  let servers: string;

  beforeAll(async () => {
    ({ directory } = await serverDirectory());
    server = new LicProcess('serve', '-c', directory.at('lic.json'), '--new', '--json');
    const { addresses } = JSON.parse(await server.line('"ready"')) as { addresses: [string] };
    servers = `--servers ${addresses[0]} --vendor-key vendor/vendor.pub`;
    await server.line('in control');
  }, patience.timeout);
  afterAll(async () => {
    await server[Symbol.asyncDispose]();
    await directory[Symbol.asyncDispose]();
  });

  /** The arguments of bash for a script in which `"$@"` is `lic`. */
  const script = (text: string) => ['-c', `cd '${directory.path}'; ${text}`, 'bash', ...licCommand];
  const shell = (text: string) => spawnSync('bash', script(text), { encoding: 'utf8' });
  const admin = (): string => `${servers} --token-file data/admin.token`;

  it.each([
    ['"$@" --version >/dev/full', 'no space left on device'],
    ['"$@" inspect a.lic --json 1<a.lic', 'bad file descriptor'],
    // The help is one write, of which the first kilobyte succeeds.
    ['ulimit -f 1; "$@" help --all >cut.txt', 'file too large'],
  ])('fails: %s', (text, reason) => {
    const stderr = `lic: Standard output can't be written: ${reason}. (OUTPUT_FAILED)\n`;
    expect(shell(text)).toMatchObject({ status: 1, stderr });
  });

  it('is silent about a closed pipe', () => {
    const closed = 'exec 3> >(true); wait $!; "$@" help --all >&3';
    expect(shell(closed)).toMatchObject({ status: 0, stderr: '' });
  });

  it('says that an administrator was added, and its remedy works', () => {
    const add = `"$@" admin add ana --role viewer ${admin()}`;
    const lost = /ana was added, but the new secret is lost.*rerun the command with -o FILE.*OUTPUT_FAILED/;
    expect(shell(`${add} >/dev/full`)).toMatchObject({ status: 1, stderr: expect.stringMatching(lost) });
    expect(shell(`${add} -o ana.secret && "$@" time ${servers} --token-file ana.secret`).status).toBe(0);
  });

  it('says that a sale was recorded, and its remedy prints the key', () => {
    const sell = '"$@" sell acme --product studio=2 --for 1y --licensee Acme --yes --office office';
    expect(shell(`"$@" office init --vendor v --office office && ${sell} >/dev/full`)).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/The sale was recorded.*`lic office key acme`.*OUTPUT_FAILED/),
    });
    expect(shell('"$@" office key acme --office office')).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/^\S+\n$/),
    });
  });

  it('shows a refusal whose JSON is lost, and claims no change', () => {
    const { status, stderr } = shell(
      `"$@" admin remove ana ${servers} --token-file vendor/vendor.pub --json >/dev/full`,
    );
    expect([status, stderr]).toEqual([1, expect.stringMatching(/UNAUTHORIZED.*OUTPUT_FAILED/s)]);
    expect(stderr).not.toContain('was removed');
  });

  it('leaves no incomplete file that would block the next attempt', async () => {
    const failed = { stderr: expect.stringMatching(/keys\/\S+ can't be written/) };
    expect(shell('ulimit -f 0; "$@" keygen -o keys')).toMatchObject(failed);
    expect(shell(`ulimit -f 0; "$@" license get -o keys/a.lic ${admin()}`)).toMatchObject(failed);
    expect(await readdir(directory.at('keys'))).toEqual(['.gitignore']);
  });

  it.each([
    ['agent --socket agent.sock', 0],
    ['console --no-open', 0],
    ['checkout cad --wait 60', 1],
  ])('lic %s warns, keeps running, and later exits with %d', async (words, code) => {
    await using command = new RunningProcess('bash', ...script(`exec "$@" ${words} ${servers} >/dev/full`));
    await command.line('no space left on device. The command keeps running.');
    expect(await command.stop('SIGTERM')).toBe(code);
  });

  it('warns without a thread too, as when the working directory is gone', async () => {
    const agent = `"$@" agent --socket '${directory.at('other.sock')}' --servers 127.0.0.1:1`;
    await using command = new RunningProcess(
      'bash',
      ...script(`mkdir gone; cd gone; rmdir ../gone; exec ${agent} >/dev/full`),
    );
    await command.line('no space left on device. The command keeps running.');
    expect(await command.stop('SIGTERM')).toBe(0);
  });

  it('a server logs again when space returns', async () => {
    await using own = (await serverDirectory()).directory;
    const log = own.at('server.log');
    const limitKiB = 1024 * 1024;
    await writeFile(log, '');
    await truncate(log, limitKiB * 1024);
    const serve = `ulimit -f ${limitKiB}; exec "$@" serve -c '${own.at('lic.json')}' --new --json 2>>'${log}'`;
    await using full = new RunningProcess('bash', ...script(serve));
    await full.line('"ready"');
    const reread = async () => (await lic('serve', '--reread', '-c', own.at('lic.json'))).code;
    expect([await reread(), (await stat(log)).size]).toEqual([0, limitKiB * 1024]);
    await truncate(log);
    expect(await reread()).toBe(0);
    await expect.poll(() => readFile(log, 'utf8'), patience).toMatch(/lines were dropped.*were reloaded/s);
    expect(await full.stop('SIGTERM')).toBe(0);
  });

  it.each([
    ['keygen -o vendor --alg RSA-PSS', 'USAGE'],
    ['init -c lic.json --license a.lic', 'USAGE'],
    ['serve -c missing.json', 'CONFIG_INVALID'],
    ['customers --office missing', 'OFFICE_MISSING'],
  ])('prints the refusal of lic %s as JSON', (words, code) => {
    const { status, stdout } = shell(`"$@" ${words} --json`);
    expect([status, JSON.parse(stdout)]).toEqual([
      2,
      { ok: false, code, message: expect.any(String), details: expect.anything() },
    ]);
  });
});

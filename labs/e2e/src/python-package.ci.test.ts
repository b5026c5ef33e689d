import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inTool } from '@lic/support/cache';
import { execFileAsync, spawnSync } from '@lic/support/children';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { slowProfileSetting } from '@lic/support/patient-profile';
import { copyPythonSources } from '@lic/support/python-build';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const sources = fileURLToPath(new URL('../../../clients/python', import.meta.url));
const hasVenv = spawnSync('python3', ['-c', 'import ensurepip']).status === 0;
// Debian's gunicorn runs on Debian's Python, which may not be the first on the PATH.
const hasGevent = spawnSync('/usr/bin/python3', ['-c', 'import gevent, gunicorn']).status === 0;

const features = [
  { name: 'compare', count: 1, borrow: { longestSeconds: 604_800, countMax: 1 } },
  { name: 'one', count: 1 },
  { name: 'many', count: 100 },
  { name: 'plenty', count: 1000 },
  { name: 'quick', count: 1, reclaim: 'disconnect' },
  { name: 'render', count: 1000, metered: 'once' },
].map((feature) => ({ version: '12.0', ...feature }));

it.for([['mypy'], ['flake8'], ['black', '--check', '--diff', '.']] as const)(
  'the Python package passes %s',
  ([command, ...args], { skip }) => {
    const { status, stdout, stderr, error } = spawnSync(command, args, { cwd: sources, encoding: 'utf8' });
    skip(error !== undefined, `needs ${command}`);
    expect(status, stdout + stderr).toBe(0);
  },
);

describe.skipIf(!hasVenv)(
  `the Python package, installed without a registry${hasVenv ? '' : ' (needs python3-venv)'}`,
  () => {
    let directory: TemporaryDirectory;
    let triad: TriadUnderTest;
    const python = (args: readonly string[], env: NodeJS.ProcessEnv = {}) =>
      execFileAsync(directory.at('venv/bin/python'), args, {
        cwd: directory.path,
        env: { ...process.env, PIP_NO_INDEX: '1', ...env },
      });

    beforeAll(async () => {
      directory = await TemporaryDirectory.make();
      await execFileAsync('python3', ['-m', 'venv', directory.at('venv')]);
      // pip builds the wheel from the source archive, so this tests both files of a release.
      await execFileAsync('python3', [join(sources, 'build_backend.py'), directory.path]);
      const [archive = ''] = (await readdir(directory.path)).filter((name) => name.endsWith('.tar.gz'));
      await python(['-m', 'pip', 'install', archive]);
      // Only the tests are copied, so that they import the installed package.
      await copyPythonSources(join(sources, 'tests'), directory.at('tests'));
      // With long timeouts, a busy machine causes no election.
      triad = await TriadUnderTest.start(features, ['failback=sticky', slowProfileSetting], 'tls');
    });
    afterAll(async () => {
      await triad[Symbol.asyncDispose]();
      await directory[Symbol.asyncDispose]();
    });

    it('has its types, its license and its changelog, and needs no other package', async () => {
      const { stdout } = await python(['-m', 'pip', 'show', '--files', 'lic-client']);
      for (const line of [/^Requires: *$/m, /lic_client\/py\.typed/, /dist-info\/LICENSE/, /dist-info\/CHANGELOG/])
        expect(stdout).toMatch(line);
    });

    async function readmeProgram(at: number, vendorKey: string): Promise<string> {
      const programs = (await readFile(join(sources, 'README.md'), 'utf8')).match(/(?<=```python\n).*?(?=```)/gs);
      return programs?.[at]?.replace('ed25519:…', vendorKey) ?? '';
    }

    it.each([
      [0, 'working with compare 12.0\n'],
      [1, 'working with compare\n'],
      [2, 'working offline: True\n'],
      [3, 'licensed by server\n'],
      [5, 'ready: True\nwaited 0.0 s\n'],
    ])('runs program %i of its README', async (at, stdout) => {
      const program = await readmeProgram(at, triad.vendorKey);
      const env = { ACME_LICENSE_SERVERS: `${triad.basePort}@127.0.0.1` };
      expect(await python(['-c', program], env)).toEqual({ stdout, stderr: '' });
    });

    it('runs the program for hosted seats of its README, with a key in a variable and a typed one', async () => {
      await using vendor = await HostingVendor.start([{ name: 'compare', version: '12.0', count: 1 }]);
      const key = await vendor.sell('example', '1y');
      const program = (await readmeProgram(4, vendor.vendorKey)).replace('https://keys.acme.example', vendor.officeUrl);
      const home = { HOME: directory.at('home'), XDG_CONFIG_HOME: '', XDG_STATE_HOME: '' };
      const licensed = { stdout: 'licensed by server\n', stderr: '' };

      expect(await python(['-c', program], { ...home, ACME_LICENSE_KEY: key })).toEqual(licensed);
      expect(existsSync(home.HOME)).toBe(false);
      expect((await python(['-c', program, key], home)).stdout).toBe(`hosted: True\n${licensed.stdout}`);
      await vendor.stopOffice();
      expect(await python(['-c', program], home)).toEqual(licensed);
    });

    async function passes(testCase: string, facts: object = {}): Promise<void> {
      const LIC_TRIAD = JSON.stringify({ servers: triad.addresses('tls'), vendorKey: triad.vendorKey, ...facts });
      const { stderr } = await python(['-m', 'unittest', `tests.on_a_triad.${testCase}`], { LIC_TRIAD });
      expect(stderr).toMatch(/^\.+\n-+\nRan \d+ tests? in \S+\n\nOK\n$/);
    }

    describe('on real servers, without printing anything', { timeout: 240_000 }, () => {
      it('makes its calls', () => passes('Calls'));

      it('works in forks and in workers of multiprocessing', () => passes('Forks'));

      it('works with the settings of its host', ({ skip }) => {
        skip(!existsSync('/usr/share/i18n/locales/tr_TR'), 'needs locales');
        return passes('Locale');
      });

      it('works in gunicorn', ({ skip }) => {
        skip(spawnSync('gunicorn', ['--version']).status !== 0, 'needs gunicorn');
        return passes('Gunicorn');
      });

      it("works in gunicorn's gevent worker, with early or late patching", ({ skip }) => {
        skip(!hasGevent, 'needs gunicorn and python3-gevent');
        return passes('Gevent');
      });

      it("works in Debian's gevent, with or without real threads", ({ skip }) => {
        skip(!hasGevent, 'needs gunicorn and python3-gevent');
        return passes('Greenlets', { python: '/usr/bin/python3' });
      });

      it('works in the newest gevent, with or without real threads', ({ skip }) => {
        const newest = inTool('gevent', 'bin/python');
        skip(!existsSync(newest), 'needs gevent 26.4: node tooling/ci/tools.mjs gevent');
        return passes('Greenlets', { python: newest });
      });

      it('works in a gevent worker through a failover and a shutdown', async ({ skip }) => {
        skip(!hasGevent, 'needs gunicorn and python3-gevent');
        const leader = await triad.healthyLeader();
        try {
          await passes('GeventFailover', { leaderPid: triad.pidOf(leader) });
        } finally {
          await triad.stopServer(leader, 'SIGKILL');
          triad.startServer(leader);
        }
      });

      // Last, because the server stays down.
      it('keeps many requests in flight through a failover', async () => {
        await passes('Failover', { leaderPid: triad.pidOf(await triad.healthyLeader()) });
      });
    });
  },
);

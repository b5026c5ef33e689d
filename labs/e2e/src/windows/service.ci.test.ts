// @module-tag long
// `lic service` and `lic setup` with real services: under Wine, and on Windows in the GitHub workflow.
import { existsSync } from 'node:fs';
import {
  appendFile,
  chmod,
  chown,
  copyFile,
  mkdir,
  readdir,
  readFile,
  rename,
  rm,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { connectTo, createClient } from '@lic/client';
import { serviceSid } from '@lic/common/src/system/services/windows/permissions.ts';
import { parseSecurity } from '@lic/common/src/system/services/windows/service-host.ts';
import { declareFirstStart } from '@lic/server/src/daemon/first-start.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { patientProfile } from '@lic/support/patient-profile';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { writeTriadLicense } from '@lic/support/triad-license';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { buildMsMax } from '../installed/artifacts.ts';
import { Vendor } from '../setup/vendor.ts';
import { dataDirectory, isNative, missingForServices, programDirectory, WindowsMachine } from './windows-machine.ts';

const missing = missingForServices();
const users = 'S-1-5-32-545';
let machine: WindowsMachine;
/** The services that the running test may have installed. */
let installed: readonly string[] = [];

const homeOf = (service: string) => (service === 'lic' ? dataDirectory : `${dataDirectory}\\${service.slice(4)}`);
const configOf = (service: string) => `${homeOf(service)}\\config.yaml`;
const logOf = (service: string) => readFile(machine.at(homeOf(service), 'logs', `${service}.log`), 'utf8');
const stateOf = async (service: string) => (await machine.host('query', service)).output.split('\n')[0];
const refusal = (text: string) => ({ code: 2, output: expect.stringContaining(text) });

async function succeeded(...args: readonly string[]): Promise<string> {
  const { code, output } = await machine.lic(...args);
  expect(code, output).toBe(0);
  return output;
}

/** Only Windows stores an ACL. Under Wine, the tests of the descriptors themselves have to do. */
async function expectAccess(service: string, file: string, others: readonly string[] = []): Promise<void> {
  if (!isNative) return;
  const { grants } = parseSecurity((await machine.host('security', `${homeOf(service)}\\${file}`)).output);
  const expected = ['S-1-5-18', 'S-1-5-32-544', serviceSid(service), ...others];
  expect(new Set(grants.map(({ sid }) => sid)), file).toEqual(new Set(expected));
}

/** Writes the files of one license's servers, each into the directory of a service. */
async function configure(services: readonly string[]) {
  installed = services;
  await using source = await TemporaryDirectory.make();
  const port = await freeBasePort();
  const servers = services.map((name, at) => ({ rank: at + 1, name, address: `tls://127.0.0.1:${port + 10 * at}` }));
  const vendorKey = await writeTriadLicense(source.path, servers, [{ name: 'compare', version: '1.0', count: 10 }]);
  for (const { name, address } of servers) {
    await mkdir(machine.at(homeOf(name)), { recursive: true });
    await copyFile(source.at(name, 'identity.key'), machine.at(homeOf(name), 'identity.key'));
    await copyFile(source.at('license.json'), machine.at(homeOf(name), 'license.lic'));
    const files = { license: 'license.lic', identity: 'identity.key', data: 'data' };
    const timing = { profile: patientProfile, failback: 'sticky' };
    const lines = Object.entries({ ...files, vendorKey, listen: [address], ...timing });
    await writeFile(machine.at(configOf(name)), lines.map(([key, one]) => `${key}: ${JSON.stringify(one)}\n`).join(''));
  }
  return { addresses: servers.map(({ address }) => address), vendorKey };
}

beforeAll(async () => {
  if (missing === '') machine = await WindowsMachine.make();
}, buildMsMax);
beforeEach(({ skip }) => skip(missing !== '', missing));
afterEach(async () => {
  if (missing === '') await machine.reset(installed);
});
afterAll(async () => {
  if (missing === '') await machine[Symbol.asyncDispose]();
});

it('three services keep their seats through a crash, a stop under load and a restart', async () => {
  const services = ['lic', 'lic-b', 'lic-c'];
  const { addresses, vendorKey } = await configure(services);
  for (const name of services) {
    // As `lic setup` does for a new customer, since checkouts would otherwise wait for a lease.
    await declareFirstStart(machine.at(homeOf(name), 'data'), Date.now());
    const output = await succeeded('service', 'install', '-c', configOf(name), '--json');
    expect(JSON.parse(output)).toMatchObject({ ok: true, service: name, wasRunning: false });
    expect(await logOf(name)).toContain('{"ready":true');
    for (const secret of ['identity.key', 'config.yaml', 'data\\admin.token']) await expectAccess(name, secret);
    await expectAccess(name, 'config.public.yaml', [users]);
  }
  expect((await machine.host('query', 'lic-b')).output).toBe(
    `running\n"${programDirectory}\\lic-service-host.exe" run lic-b "${configOf('lic-b')}"\nNT SERVICE\\lic-b\n`,
  );
  const access = { vendorKey, transports: [tls()] };
  /** Waits until all three take part, in a later term than the given one. */
  const leader = (afterTerm: number) =>
    until('a leader with two standbys', async () => {
      await using connection = await connectTo(addresses[0] ?? '', access);
      const { open, degraded, inControl, term } = await connection.status();
      const name = services[(inControl ?? 0) - 1];
      return open && !degraded && term > afterTerm && name !== undefined && { name, term };
    });
  const first = await leader(0);
  await using client = createClient({ ...access, servers: addresses, identity: { user: 'ann', host: 'pc' } });
  const held = await client.checkout('compare');

  const pid = /"ready":true,"pid":(\d+)/.exec(await logOf(first.name))?.[1] ?? '';
  expect(await machine.run('taskkill', '/f', '/pid', pid)).toMatchObject({ code: 0 });
  const second = await leader(first.term);
  expect(await logOf(first.name)).toMatch(/lic-service-host: The server exited.*"ready":true/s);

  let checkouts = 0;
  let isLoaded = true;
  const load = Promise.all(
    [1, 2, 3].map(async () => {
      for (; isLoaded; checkouts += 1) await (await client.checkout('compare')).checkin();
    }),
  );
  const moreCheckouts = (from = checkouts) => Promise.race([load, until('checkouts', () => checkouts > from + 10)]);
  await moreCheckouts();
  expect(await machine.run('net', 'stop', second.name)).toMatchObject({ code: 0 });
  await until('the stop', async () => (await stateOf(second.name)) === 'stopped');
  // A server that is killed has no time for this.
  expect(await logOf(second.name)).toMatch(/control is being handed over/);
  await moreCheckouts();
  isLoaded = false;
  await load;

  expect(await machine.run('net', 'start', second.name)).toMatchObject({ code: 0 });
  await leader(second.term);
  expect(held.holds).toBe(true);
  const { grants } = JSON.parse(
    await succeeded('status', '--json', '--token-file', `${dataDirectory}\\data\\admin.token`),
  );
  expect(grants).toMatchObject([{ id: held.id }]);
});

it("lic setup installs each vendor's service, whose keys and data outlast it", async () => {
  installed = ['lic', 'lic-globex'];
  const ports = await freeBasePort();
  await using acme = await Vendor.make('acme');
  await using globex = await Vendor.make('globex');
  for (const [at, vendor] of [acme, globex].entries()) {
    await vendor.serve();
    const address = `127.0.0.1:${ports + 10 * at}`;
    const output = await succeeded('setup', vendor.url, await vendor.sell('example'), '--servers', address);
    expect(output).toContain('Serving the license');
    expect(output).not.toMatch(/systemctl|journalctl|sudo|foreground/);
  }
  for (const name of installed) {
    expect(await stateOf(name)).toBe('running');
    for (const secret of ['identity.key', 'admin.secret', 'setup.json']) await expectAccess(name, secret);
    await expectAccess(name, 'license.lic', [users]);
  }
  expect(await succeeded('status', '--all')).toMatch(/acme.*globex/s);

  // The server replaces its license file, which the other vendor's server must still be able to read.
  await acme.run('issue', 'example', '--add', 'studio=5');
  await succeeded('license', 'pull');
  await until('the new license file', async () => {
    expect(await readFile(machine.at(dataDirectory, 'license.lic'), 'utf8')).toMatch(/"count": ?(5|30)\b/);
    await expectAccess('lic', 'license.lic', [users]);
    return true;
  });

  const identity = await readFile(machine.at(dataDirectory, 'identity.key'), 'utf8');
  expect(await succeeded('service', 'uninstall')).toContain(`Its keys and data remain in ${dataDirectory}.`);
  expect([await stateOf('lic'), await stateOf('lic-globex')]).toEqual(['absent', 'running']);
  expect(JSON.parse(await succeeded('service', 'uninstall', '--json'))).toMatchObject({ wasInstalled: false });
  expect(await succeeded('service', 'install')).toContain('The service lic is running');
  expect(await readFile(machine.at(dataDirectory, 'identity.key'), 'utf8')).toBe(identity);
  expect(JSON.parse(await succeeded('status', '--json'))).toMatchObject({ pools: [{ count: 30 }] });
});

it('refuses a service that lic did not install, and changes nothing until it is removed', async () => {
  await configure(['lic']);
  await rename(machine.at(configOf('lic')), machine.at(dataDirectory, 'lic.yaml'));
  await machine.run('sc', 'create', 'lic', 'binPath=', `${dataDirectory}\\lic-service.exe`);
  const seen = () => Promise.all([machine.host('security', dataDirectory), machine.host('query', 'lic')]);
  const before = await seen();
  expect(await machine.lic('service', 'install')).toEqual(refusal('sc.exe delete lic'));
  expect(await machine.lic('service', 'uninstall')).toEqual(refusal('lic did not install it'));
  await using vendor = await Vendor.make('acme');
  await vendor.serve();
  expect(await machine.lic('setup', vendor.url, await vendor.sell('example'))).toEqual(refusal('sc.exe delete lic'));
  expect(await seen()).toEqual(before);

  await machine.run('sc', 'delete', 'lic');
  expect(await machine.lic('service', 'install')).toEqual(refusal('rename it'));
  await rename(machine.at(dataDirectory, 'lic.yaml'), machine.at(configOf('lic')));
  await succeeded('service', 'install');
});

it('refuses a program that ordinary users can replace, before it creates anything', async () => {
  const shared = 'C:\\lic-test-shared';
  await mkdir(machine.at(shared));
  try {
    for (const name of ['lic.exe', 'lic-service-host.exe'])
      await copyFile(machine.at(programDirectory, name), machine.at(shared, name));
    // On Windows, users can add files to a new directory in C:\ by default.
    await chmod(machine.at(shared), 0o777);
    const outcome = await machine.run(`${shared}\\lic.exe`, 'request', '--identity', dataDirectory);
    expect(outcome).toEqual(refusal("Ordinary users could replace the service's program."));
    expect(existsSync(machine.at(dataDirectory))).toBe(false);
  } finally {
    await rm(machine.at(shared), { recursive: true });
  }
});

it('refuses a file that another user has put into the directory', async ({ skip }) => {
  skip(!isNative && process.getuid?.() !== 0, 'needs root, to give a file to another user');
  await configure(['lic']);
  const planted = `${dataDirectory}\\data\\admin.token`;
  await mkdir(machine.at(dataDirectory, 'data'));
  await writeFile(machine.at(planted), 'known');
  if (isNative) await machine.run('icacls', planted, '/setowner', `*${users}`);
  else await chown(machine.at(planted), 1, 1);
  const before = await machine.host('security', dataDirectory);
  expect(await machine.lic('service', 'install')).toEqual(refusal(`${planted} is owned by`));
  expect([await machine.host('security', dataDirectory), await stateOf('lic')]).toEqual([before, 'absent']);
});

it('refuses a directory that is a link', async ({ skip }) => {
  skip(!isNative, 'Wine does not show links to Windows programs');
  await using target = await TemporaryDirectory.make();
  await symlink(target.path, machine.at(dataDirectory), 'junction');
  expect(await machine.lic('request', '--identity', dataDirectory)).toEqual(refusal(`${dataDirectory} is a link.`));
  expect(await readdir(target.path)).toEqual([]);
});

it("refuses files in other places, and reports why a server can't start", async () => {
  await configure(['lic']);
  const config = await readFile(machine.at(configOf('lic')), 'utf8');
  expect(await machine.lic('service', 'install', '-c', 'C:\\lic.yaml')).toEqual(refusal(`must be ${configOf('lic')}`));
  await writeFile(machine.at(configOf('lic')), config.replace('"data"', 'C:\\ProgramData'));
  expect(await machine.lic('service', 'install')).toEqual(refusal('C:\\ProgramData can be accessed by'));
  await writeFile(machine.at(configOf('lic')), config);
  await appendFile(machine.at(configOf('lic')), 'tls: { cert: absent.pem, key: absent.key }\n');
  const outcome = await machine.lic('service', 'install');
  expect(outcome).toEqual({ code: 1, output: expect.stringMatching(/The service lic did not start: .*absent\.pem/) });
  expect(await stateOf('lic')).toBe('stopped');
});

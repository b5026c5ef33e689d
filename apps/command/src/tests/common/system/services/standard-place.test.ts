import { existsSync, readdirSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { firstConfigPath } from '@lic/common/src/config/site-members.ts';
import type { ServiceState } from '@lic/common/src/system/services/service-manager.ts';
import { prepareDirectory } from '@lic/common/src/system/services/standard-place.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { fakeServiceManager } from '@lic/common/src/testing/fake-service-manager.ts';
import { firstConfigIn } from '@lic/server/src/site/local-site.ts';
import { startCommand } from '@lic/server/src/site/start-command.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { lic } from '../../../../testing/lic.ts';

let root: string;
let states: Record<string, ServiceState>;
/** Each prepared directory, and what it contained then. */
let prepared: [string, string[]][];

// A manager without a sample configuration, as on Windows, whose standard place is a temporary directory.
beforeEach(async () => {
  const base = await mkdtemp(join(tmpdir(), 'lic-'));
  const earlier = process.cwd();
  process.chdir(base);
  onTestFinished(async () => {
    process.chdir(earlier);
    await rm(base, { recursive: true });
  });
  root = join(process.cwd(), 'lic');
  states = {};
  prepared = [];
  const standardService = (config: string) => {
    const found = /^(?:(\w+)[/\\])?config\.yaml$/.exec(relative(root, config));
    return found === null ? undefined : { name: found[1] ? `lic-${found[1]}` : 'lic', data: 'data' };
  };
  fakeServiceManager({
    firstConfig: join(root, 'config.yaml'),
    isSelfInstalled: true,
    standardService,
    isPackaged: true,
    isAvailable: true,
    isPrivileged: () => true,
    state: (config) => states[standardService(config)?.name ?? ''] ?? 'absent',
    prepare(config) {
      if (services.state(config) === 'foreign') throw new Error('foreign service');
      const directory = dirname(config);
      prepared.push([directory, existsSync(directory) ? readdirSync(directory) : []]);
    },
  });
});

async function create(path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, '');
}

async function setUpOffline(): Promise<string> {
  const address = `127.0.0.1:${await freeBasePort()}`;
  return (await lic('setup', 'https://vendor.invalid', 'KEY', '--offline', '--servers', address)).stderr;
}

describe('lic setup', { tags: 'slow' }, () => {
  it('prepares the directory before it writes the identity key', async () => {
    await setUpOffline();
    expect(prepared).toEqual([[root, []]]);
    expect(await readdir(root)).toContain('identity.key');
  });

  it('changes nothing without privileges', async () => {
    fakeServiceManager({ isPrivileged: () => false });
    expect(await setUpOffline()).toContain('can set up the service');
    expect(prepared).toEqual([]);
    expect(existsSync(root)).toBe(false);
  });

  it('changes nothing if another program has installed the service', async () => {
    states = { lic: 'foreign' };
    expect(await setUpOffline()).toContain('foreign service');
    expect(prepared).toEqual([]);
    expect(existsSync(root)).toBe(false);
  });

  it('puts no second server beside lic.yaml', async () => {
    await create(join(root, 'lic.yaml'));
    expect(await setUpOffline()).toContain('already configures a server');
    expect(prepared).toEqual([]);
    expect(await readdir(root)).toEqual(['lic.yaml']);
  });
});

describe('the place of a new server', () => {
  it('is the directory that the user has named', () => {
    expect(firstConfigIn('elsewhere')).toBe(join(process.cwd(), 'elsewhere', 'config.yaml'));
  });

  it("is the standard place if a package's sample is there, whatever the working directory has", async () => {
    fakeServiceManager({ isSelfInstalled: false });
    await create('lic-server/config.yaml');
    expect(firstConfigIn(undefined)).toBe(join(process.cwd(), 'lic-server', 'config.yaml'));
    await create(services.firstConfig);
    expect(firstConfigIn(undefined)).toBe(services.firstConfig);
    expect(firstConfigPath(join(root, 'acme', 'config.yaml'), {})).toBe(services.firstConfig);
  });

  it('stays the working directory if a server is there', async () => {
    expect(firstConfigIn(undefined)).toBe(services.firstConfig);
    await create('lic-server/config.yaml');
    expect(firstConfigIn(undefined)).toBe(join(process.cwd(), 'lic-server', 'config.yaml'));
  });

  it('is the working directory if the installation has no services, unless a server is in the standard place', async () => {
    fakeServiceManager({ isPackaged: false });
    expect(firstConfigIn(undefined)).toBe(join(process.cwd(), 'lic-server', 'config.yaml'));
    await create(services.firstConfig);
    expect(firstConfigIn(undefined)).toBe(services.firstConfig);
  });

  it('in a subdirectory of the standard place belongs to no other site', () => {
    const config = join(root, 'acme', 'config.yaml');
    expect(firstConfigPath(config, {})).toBe(config);
  });
});

it('lic request prepares the directory before it writes the identity key', { tags: 'slow' }, async () => {
  expect(await lic('request', '--identity', root, '--address', '127.0.0.1', '-o', 'request.json')).toMatchObject({
    code: 0,
  });
  expect(prepared).toEqual([[root, []]]);
});

it('lic identity prepares the directory before it writes the identity key', async () => {
  expect(await lic('identity', '-o', root)).toMatchObject({ code: 0 });
  expect(prepared).toEqual([[root, []]]);
});

describe('prepareDirectory', () => {
  it('prepares new directories, but only in the standard place', () => {
    for (const directory of ['lic', 'lic/acme', 'elsewhere']) prepareDirectory(directory);
    expect(prepared.map(([directory]) => directory)).toEqual([root, join(root, 'acme')]);
  });

  it("leaves a configured directory alone, unless lic's service uses it", async () => {
    await create(services.firstConfig);
    prepareDirectory(root);
    expect(prepared).toEqual([]);
    states = { lic: 'stopped' };
    prepareDirectory(root);
    expect(prepared).toHaveLength(1);
  });

  it("leaves all of another program's site alone", () => {
    states = { lic: 'foreign' };
    for (const directory of [root, join(root, 'acme')]) prepareDirectory(directory);
    expect(prepared).toEqual([]);
    expect(startCommand(join(root, 'acme', 'config.yaml'))).toContain(' serve -c ');
  });

  it('refuses a further vendor whose service name is taken', () => {
    states = { 'lic-acme': 'foreign' };
    expect(() => prepareDirectory(join(root, 'acme'))).toThrow('foreign service');
  });
});

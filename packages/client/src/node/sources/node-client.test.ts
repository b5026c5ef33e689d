import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ed25519Scheme, signLicense } from '@lic/core';
import { errorCode, LicError } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { isFinalDenial } from '../../grants/retaken-grants.ts';
import { serveTriad } from '../../testing/served-triad.ts';
import { testDirectory } from '../../testing/test-directory.ts';
import { combinedError, mostTelling } from '../order/source-failures.ts';
import { directoryFilesMax } from './license-files.ts';
import { createClient } from './node-client.ts';
import { parseSetting } from './setting.ts';
import { unusableSource } from './source.ts';

const { publicKey: vendorKey, privateKeyPem } = await ed25519Scheme.generate();
const terms = {
  vendor: 'acme',
  licensee: 'Ann',
  servers: [],
  features: [{ name: 'compare', version: '12.0', count: 1, days: 30 }],
};
const trial = await signLicense({ terms, id: 'T-1', issuedAt: '2026-01-01T00:00:00Z', privateKeyPem });
const transports = [(await serveTriad()).network.transport('desk')];

/** A product with a trial, whose clock stands at 2026-01-01. */
function machine() {
  const directory = testDirectory();
  const [licenseStore, runtime] = [join(directory, 'store'), createVirtualWorld({ seed: 1 }).runtime('desk')];
  return {
    directory,
    open: (options: object = {}) => createClient({ vendorKey, transports, trial, licenseStore, runtime, ...options }),
  };
}

test('mistakes get clear errors', async () => {
  const { open, directory } = machine();
  for (const wrong of [
    { trial: 'trial.lic' },
    { trial: undefined },
    { localLicenses: 'no' },
    { servers: [1] },
    { local: 1 },
  ])
    expect(() => open(wrong)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }));
  expect(await open().status().catch(errorCode)).toBe('SERVERS_NOT_CONFIGURED');
  await expect(open({ servers: directory }).features()).rejects.toThrow('found 0');
  for (let at = 0; at <= directoryFilesMax; at++) writeFileSync(join(directory, `${at}.lic`), '');
  expect(await open({ servers: directory }).features().catch(errorCode)).toBe('LICENSE_UNREADABLE');
});

test.for([
  ['NO_SERVER', false],
  ['SERVER_NOT_TRUSTED', true],
] as const)("an ended trial's error outranks %s; that it stops a retake is %s", ([code, isFinal]) => {
  const failure = (kind: 'server' | 'trial', error: LicError) => [unusableSource({ kind }, error), error] as const;
  const failures = [failure('server', new LicError(code, '')), failure('trial', new LicError('EXPIRED', ''))];
  const error = combinedError(new Map(failures), mostTelling(new Map(failures), 'acme'));
  expect([error.code, isFinalDenial(error)]).toEqual(['EXPIRED', isFinal]);
});

test('a bare file name is a path in any case, if the file exists', () => {
  const before = process.cwd();
  process.chdir(testDirectory());
  try {
    writeFileSync('SEAT.LIC', '');
    expect(parseSetting('SEAT.LIC, host.lic')).toEqual({ addresses: ['tls://host.lic:7411'], paths: ['SEAT.LIC'] });
  } finally {
    process.chdir(before);
  }
});

test('double quotes keep any path whole', () => {
  const property = fc.property(fc.stringMatching(/^\/[a-z ,;#]{0,12}x$/), (path) => {
    expect(parseSetting(`a, "${path}" # "/b"`)).toEqual({ addresses: ['tls://a:7411'], paths: [path] });
  });
  fc.assert(property, { seed: 1 });
});

test('a setting keeps its paths and addresses apart, in their order', () => {
  const entry = fc.stringMatching(/^((\/|\.\/|C:\\)[a-z @:]{0,9}x|tls:\/\/[a-z]{1,9}:7411)$/);
  const property = fc.property(fc.uniqueArray(entry), fc.constantFrom(',', ' ; ', ' # /x\r\n'), (entries, between) => {
    const addresses = entries.filter((one) => one.startsWith('tls'));
    expect(parseSetting(entries.join(between))).toEqual({
      addresses,
      paths: entries.filter((one) => !addresses.includes(one)),
    });
  });
  fc.assert(property, { seed: 1 });
});

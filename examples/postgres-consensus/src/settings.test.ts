import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { postgresEngine } from './index.ts';

const url = 'postgres://lic:sesame@127.0.0.1/lic';

it.each([
  ['url', {}],
  ['url', { url: 'mysql://lic:sesame@127.0.0.1/lic' }],
  ['url', { url: 'postgres://lic:1/sesame@127.0.0.1/lic' }],
  ['url', { url: 'postgres://lic:sesame@127.0.0.1:port/lic' }],
  ['url', { url: 'postgres://lic:sesame@127.0.0.1:5432,127.0.0.1:port/lic' }],
  ['url', { url: `${url}?sslrootcert=missing.pem` }],
  ['uri', { uri: url }],
  ['snapshotEntries', { url, snapshotEntries: '8' }],
  ['inFlightBytesMax', { url, inFlightBytesMax: 1_000 }],
])('a wrong %s is refused by name, without the password: %j', async (key, settings) => {
  const error = await Promise.resolve(settings)
    .then(postgresEngine)
    .catch((reason: unknown) => reason);
  expect(error).toMatchObject({ code: 'OPTION_INVALID', message: expect.stringContaining(`"${key}"`) });
  expect(inspect(error)).not.toContain('sesame');
});

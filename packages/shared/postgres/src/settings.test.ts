import { writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { settingsOf } from './settings.ts';

it('reads hosts, credentials and parameters, and asks for the primary whatever the URL says', () => {
  const { name, hosts } = settingsOf(
    'postgresql://ann:p%2F@ss@db1,[::1]:6432/lic?target_session_attrs=standby&options=-c%20a=b+c',
    {},
  );
  const each = {
    user: 'ann',
    password: 'p/@ss',
    database: 'lic',
    target_session_attrs: 'primary',
    connection: { options: '-c a=b+c' },
  };
  expect(name).toBe('postgres://db1,[::1]:6432/lic');
  expect(hosts).toMatchObject([
    { ...each, host: ['db1'], port: 5432, ssl: { rejectUnauthorized: true } },
    { ...each, host: ['::1'], port: 6432, ssl: 'prefer' },
  ]);
});

it('takes what the URL lacks from the variables', () => {
  const env = { PGHOST: 'a,/run/b', PGPORT: '1,2', PGDATABASE: 'other', PGPASSWORD: 'p', PGSSLMODE: 'verify-full' };
  expect(settingsOf('postgres:///lic', env)).toMatchObject({
    name: 'postgres://a:1,%2Frun%2Fb:2/lic',
    hosts: [{ password: 'p', ssl: { rejectUnauthorized: true } }, { ssl: false }],
  });
  expect(settingsOf('postgres://c:3?password=q&sslmode=disable', env).hosts).toMatchObject([
    { port: 3, database: 'other', password: 'q', ssl: false },
  ]);
});

it('verifies each remote host unless the URL or a variable states a mode', () => {
  const tlsOf = (query: string, env = {}) =>
    settingsOf(`postgres://db,localhost,127.0.0.1,%2Frun/lic${query}`, env).hosts.map(({ ssl }) => ssl);
  const verified = { rejectUnauthorized: true };
  expect(tlsOf('')).toEqual([verified, 'prefer', 'prefer', false]);
  expect(tlsOf('', { PGSSLMODE: '' })).toEqual(tlsOf(''));
  expect(tlsOf('?sslmode=prefer')).toEqual(['prefer', 'prefer', 'prefer', false]);
  expect(tlsOf('', { PGSSLMODE: 'disable' })).toEqual([false, false, false, false]);
  expect(tlsOf('?sslmode=require')[0]).toMatchObject({ rejectUnauthorized: false });
});

it('reads the limit of connections from pool_max_conns', () => {
  expect(settingsOf('postgres://db/lic', {}).connectionsMax).toBe(21);
  expect(settingsOf('postgres://db/lic?pool_max_conns=3', {}).connectionsMax).toBe(3);
  expect(settingsOf('postgres://db/lic?pool_max_conns=1000', {}).connectionsMax).toBe(1000);
});

it.each(['2', '1001', '4.5', '-5', '1e2', '0x10', 'many'])('refuses pool_max_conns=%s', (value) => {
  expect(() => settingsOf(`postgres://db/lic?pool_max_conns=${value}`, {})).toThrow(
    'pool_max_conns between 3 and 1000',
  );
});

it.each([
  'postgres:/ann:sesame@db/lic',
  'jdbc:postgresql://db/lic?password=sesame',
  'postgres://ann:sesame/lic',
  'postgres://ann:sesame/x@db/lic',
  'postgres://ann:1/sesame@db/lic',
  'postgres://ann:1?sesame@db/lic',
  'postgres://ann:sesame%@db/lic',
  'postgres://db/lic&password=sesame',
  'postgres://db/lic?user=ann?password=sesame',
  'postgres://db/lic?password=x&sesame',
  'postgres://db/lic?pasword=sesame',
  'postgres://ann:sesame@db/lic?sslmode=verify',
  'postgres://ann:sesame@db/lic?sslmode=require&sslrootcert=system',
  'postgres://ann:sesame@db/lic?sslmode=require&sslrootcert=/missing',
  'postgres://ann:sesame@db/lic?connect_timeout=soon',
  'postgres://ann:sesame@a,b,c/lic?port=1,2',
])('refuses %s without showing the password', (url) => {
  let error: unknown;
  try {
    settingsOf(url, {});
  } catch (thrown) {
    error = thrown;
  }
  expect(error).toMatchObject({ code: 'USAGE' });
  expect(inspect(error, { showHidden: true })).not.toContain('sesame');
});

it('takes PGREQUIRESSL=1 for sslmode=require, unless a mode is given', () => {
  const env = { PGREQUIRESSL: '1' };
  expect(settingsOf('postgres://db/lic', env).hosts).toMatchObject([{ ssl: { rejectUnauthorized: false } }]);
  expect(settingsOf('postgres://db/lic?sslmode=disable', env).hosts).toMatchObject([{ ssl: false }]);
});

it.each([
  { PGGSSENCMODE: 'require' },
  { PGSSLCERTMODE: 'require' },
  { PGREQUIREPEER: 'postgres', PGHOST: '/run/postgresql' },
  { PGSERVICE: 'sales' },
])('refuses the demand %j, which it cannot meet', (env) => {
  const [variable] = Object.keys(env);
  const refusal = expect.objectContaining({ code: 'USAGE', message: expect.stringContaining(`${variable}`) });
  expect(() => settingsOf('postgres:///lic', env)).toThrow(refusal);
});

it('accepts those variables where they demand nothing', () => {
  const env = { PGGSSENCMODE: 'prefer', PGSSLCERTMODE: 'allow', PGREQUIREPEER: 'postgres', PGSERVICE: 'sales' };
  expect(settingsOf('postgres://db/lic?sslmode=verify-full', env).name).toBe('postgres://db/lic');
});

it.each([
  [{ PGREQUIREAUTH: 'scram' }, 'invalid require_auth'],
  [{ PGREQUIREAUTH: 'md5,!password' }, 'invalid require_auth'],
  [{ PGSSLMINPROTOCOLVERSION: '1.3' }, 'invalid ssl_min_protocol_version'],
])('refuses %j', (env, message) => {
  expect(() => settingsOf('postgres://db/lic?sslmode=require', env)).toThrow(message);
});

it('refuses revocation lists that would check nothing', async () => {
  await using directory = await TemporaryDirectory.make();
  writeFileSync(directory.at('empty.crl'), '');
  writeFileSync(directory.at('damaged.crl'), '-----BEGIN X509 CRL-----\nAAAA\n-----END X509 CRL-----\n');
  const expectRefusal = (env: Record<string, string>, text: string): void => {
    const refusal = expect.objectContaining({ code: 'USAGE', message: expect.stringContaining(text) });
    expect(() => settingsOf('postgres://db/lic', { PGSSLMODE: 'verify-full', ...env })).toThrow(refusal);
  };
  expectRefusal({ PGSSLCRL: directory.at('missing.crl') }, 'ENOENT');
  expectRefusal({ PGSSLCRL: directory.at('empty.crl') }, 'is not a PEM revocation list');
  expectRefusal({ PGSSLCRL: directory.at('damaged.crl') }, 'is not a PEM revocation list');
  expectRefusal({ PGSSLCRLDIR: directory.path }, 'openssl rehash');
  expectRefusal({ PGSSLCRL: directory.at('empty.crl'), PGSSLMODE: 'require' }, 'requires sslrootcert');
});

it('ignores white space around a URL', () => {
  expect(settingsOf(' postgres://db/lic\r\n', {}).name).toBe('postgres://db/lic');
});

it.each([
  ['pgbouncer=true', 'unsupported parameter: pgbouncer, number 1 '],
  ['sslmode=require&supa=base-pooler.x', 'unsupported parameter: supa, number 2 '],
  ['sslnegotiation=direct', 'unsupported parameter: sslnegotiation, number 1 '],
  ['password=open&sesame=1', 'unsupported parameter: number 2 '],
])('says which parameter of %s it refuses', (query, text) => {
  expect(() => settingsOf(`postgres://db/lic?${query}`, {})).toThrow(text);
});

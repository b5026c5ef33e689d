import { writeFileSync } from 'node:fs';
import { readCertificate } from '@lic/common/src/keys/certificate-files.ts';
import { issue } from '@lic/common/src/testing/test-certificates.ts';
import { readConfiguredTls } from '@lic/server/src/daemon/live-settings.ts';
import { spawnSync } from '@lic/support/children';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { openStore } from '@lic/vendor-commands/src/office/open-office.ts';
import { afterAll, describe, expect, it } from 'vitest';

const directory = await TemporaryDirectory.make();
afterAll(() => directory[Symbol.asyncDispose]());

const authority = issue('Authority');
const leaf = issue('127.0.0.1', { by: authority, untilDays: 7 });
writeFileSync(directory.at('cert'), leaf.cert + authority.cert);
writeFileSync(directory.at('reversed'), authority.cert + leaf.cert);
writeFileSync(directory.at('key'), leaf.key);

const shell = (command: string) => spawnSync('sh', ['-c', command], { cwd: directory.path }).status;

/** What the options, a server's configuration and a database's URL say to a pair of files. None of them connects. */
function verdictsOn(names: Record<'cert' | 'key', string>): Promise<string[]> {
  const cert = directory.at(names.cert);
  const key = directory.at(names.key);
  const readings = [
    readCertificate({ tlsCert: cert, tlsKey: key }),
    readConfiguredTls({ cert, key }),
    openStore(`postgres:///lic?host=${directory.path}&sslcert=${cert}&sslkey=${key}`).then((store) => store.close()),
  ];
  return Promise.all(readings.map((reading) => reading.then(() => 'accepted', String)));
}

describe.skipIf(shell('openssl version') !== 0)('a file in another format (needs openssl)', () => {
  it.each([
    ['cert', 'PKCS#12', 'pkcs12 -export -in cert -inkey key -passout pass:sesame'],
    ['key', 'PKCS#12', 'pkcs12 -export -in cert -inkey key -passout pass:sesame'],
    ['cert', 'certificate in DER', 'x509 -in cert -outform der'],
    ['cert', 'PKCS#7', 'crl2pkcs7 -nocrl -certfile cert'],
    ['cert', 'PKCS#7', 'crl2pkcs7 -nocrl -certfile cert -outform der'],
    ['key', 'key in DER', 'pkey -in key -outform der'],
    ['key', 'encrypted', 'pkey -in key -aes256 -passout pass:sesame'],
    ['key', 'encrypted', 'rsa -in key -traditional -aes256 -passout pass:sesame'],
  ])('as the %s is named as %s, with a command that converts it: %s', async (role, cause, making) => {
    expect(shell(`openssl ${making} -out FILE`)).toBe(0);
    const verdicts = await verdictsOn({ cert: 'cert', key: 'key', [role]: 'FILE' });
    for (const verdict of verdicts) expect(verdict).toContain(cause);

    const [, command, converted] = /`(openssl .*? -out (NEW\.\w+))`/.exec(verdicts.join()) ?? [];
    expect(shell(making.includes('sesame') ? `${command} -passin pass:sesame` : `${command}`)).toBe(0);
    for (const verdict of await verdictsOn({ cert: 'cert', key: 'key', [role]: converted }))
      expect(verdict).toBe('accepted');
  });
});

it.each([
  [{ cert: 'reversed', key: 'key' }, 'is number 2 of 2. Put it first'],
  [{ cert: 'key', key: 'cert' }, 'swapped'],
])('says what is wrong with %j', async (names, cause) => {
  for (const verdict of await verdictsOn(names)) expect(verdict).toContain(cause);
});

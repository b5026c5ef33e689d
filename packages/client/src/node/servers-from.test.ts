import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { testDirectory } from '../testing/test-directory.ts';
import { parseServers } from './parse-servers.ts';
import { serversFrom } from './servers-from.ts';
import { serverFileBytesMax, serverFiles } from './setting-locations.ts';

test.each([
  ['lic1', ['tls://lic1:7411']],
  ['lic1:1, 2@lic2;@lic3', ['tls://lic1:1', 'tls://lic2:2', 'tls://lic3:7411']],
  ['h2://a:1,H2://2@b x-y.z+tls://[::1]:3', ['h2://a:1', 'h2://b:2', 'x-y.z+tls://[::1]:3']],
  ['unix:///run/a.sock,b', ['unix:///run/a.sock', 'tls://b:7411']],
  ['1@a:2@b', ['tls://a:1', 'tls://b:2']],
  ['tcp://a TCP://5@b wss://c', ['tcp://a:7411', 'tcp://b:5', 'wss://c:7412']],
  ['\uFEFF# ours\r\n[::1]:5 # first\r\n5@[::1]\r\n', ['tls://[::1]:5']],
])('%j is understood', (text, servers) => {
  expect(parseServers(text)).toEqual(servers);
});

test.each(['a:0', 'a:65536', '1@a:2', '7411', '::1', 'h2://', '2h://a:80', '/opt/license.dat'])(
  '%s is refused',
  (entry) => {
    expect(() => serversFrom({ vendor: 'acme', env: { LIC_SERVERS: entry } })).toThrow(
      `"${entry}" in LIC_SERVERS is not`,
    );
  },
);

test("the vendor's variable overrides the common one, and both override files", () => {
  const home = testDirectory();
  const [vendor, env] = ['acme-labs', { HOME: home, APPDATA: home }];
  const [own = '', , common = ''] = serverFiles(vendor, process.platform, env);
  const find = (more = {}) => serversFrom({ vendor, env: { ...env, ...more } });
  expect(find).toThrow(own);
  expect(serversFrom({ vendor, env, fallback: [] })).toEqual([]);

  for (const file of [own, common]) mkdirSync(dirname(file), { recursive: true });
  writeFileSync(common, 'common');
  expect(find()).toEqual(['tls://common:7411']);
  writeFileSync(own, '\uFEFFown', 'utf16le');
  expect(find()).toEqual(['tls://own:7411']);
  writeFileSync(own, Buffer.from('own', 'utf16le').swap16());
  expect(find()).toEqual(['tls://own:7411']);
  expect(find({ LIC_SERVERS: 'a', ACME_LABS_LICENSE_SERVERS: '' })).toEqual(['tls://a:7411']);
  expect(find({ LIC_SERVERS: 'a', ACME_LABS_LICENSE_SERVERS: 'b' })).toEqual(['tls://b:7411']);
  expect(find({ LIC_SERVERS: '/opt/globex/seat.lic' })).toEqual(['tls://own:7411']);
  writeFileSync(own, ' '.repeat(serverFileBytesMax + 1));
  expect(find).toThrow("can't be read");
});

test.each([
  ['linux', '/home/ann/.config/acme/', '/etc/acme/'],
  ['darwin', '/home/ann/Library/Application Support/acme/', '/Library/Application Support/acme/'],
  ['win32', 'D:\\ann\\acme\\', 'C:\\ProgramData\\acme\\'],
])('the standard directories of %s', (platform, ...directories) => {
  const files = serverFiles('acme', platform, { HOME: '/home/ann', APPDATA: 'D:\\ann' });
  expect(files.slice(0, 2)).toEqual(directories.map((directory) => `${directory}license-servers.conf`));
});

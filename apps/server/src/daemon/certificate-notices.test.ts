import { writeFile } from 'node:fs/promises';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { issue as issueCertificate, type TestCertificate } from '@lic/common/src/testing/test-certificates.ts';
import { noticeLine } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { certificatesIn } from '@lic/runtime/internal/pem';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { type CertificateFiles, readCertificateFiles } from './certificate-files.ts';
import { certificateProblems } from './certificate-notices.ts';

/** These certificates are only read, and never used in a handshake. */
const issue: typeof issueCertificate = (name, terms) => issueCertificate(name, { ...terms, keyBits: 1024 });

const root = issue('Root');
const issuing = issue('Issuing', { by: root });
const own = issue('127.0.0.1', { by: issuing });
const oldRoot = issue('Root', { untilDays: -1 });
const oldIssuing = issue('Issuing', { by: root, untilDays: -1 });
const unrelated = issue('Unrelated', { untilDays: -1 });

type Chain = readonly TestCertificate[];
const read = (chain: Chain) => certificatesIn(chain.map(({ cert }) => cert).join('# a comment\n'));

function problems(key: CertificateFiles['key'], cert: Chain, ca: Chain): string[] {
  return certificateProblems([{ key, cert: read(cert), ca: read(ca) }], runtime.now()).map(
    ({ notice, locksOut }) => `${notice.severity}${locksOut ? ', locks out' : ''}: ${noticeLine(notice)}`,
  );
}

it.each<[string, Chain, Chain, RegExp?]>([
  ['a valid chain', [own, issuing], [root]],
  ['a root beside its renewal', [own, issuing], [oldRoot, root]],
  ['a future root beside the present one', [own, issuing], [root, issue('Unrelated', { fromDays: 5 })]],
  [
    'an issuing CA that expires soon',
    [own, issue('Issuing', { by: root, untilDays: 29 })],
    [root],
    /^warning: The CA certificate "Issuing" in `tls.cert` .* expires on .* Replace the file, and run `lic serve --reread`/,
  ],
  ['an expired issuing CA', [own, oldIssuing], [root], /^critical, locks out: .* "Issuing" .* has expired/],
  ['an expired issuing CA without tls.ca', [own, oldIssuing], [], /^critical: .* "Issuing"/],
  ['an expired root', [own, issuing], [oldRoot, issue('Unrelated')], /^critical, locks out: .* "Root" in `tls.ca`/],
  ['an expired CA that may be unused', [own, issuing], [unrelated, root], /^warning: .* remove it if nothing depends/],
  [
    'a certificate that is not valid yet',
    [issue('127.0.0.1', { by: issuing, fromDays: 2 }), issuing],
    [root],
    /^critical, locks out: The certificate in `tls.cert` .* is not valid before/,
  ],
])('judges %s', (_what, cert, ca, expected) => {
  expect(problems('tls', cert, ca)).toEqual(expected === undefined ? [] : [expect.stringMatching(expected)]);
});

it("advises a restart for etcd's files, and counts only them and the triad's own as a lock-out", () => {
  expect(problems('consensus.tls', [], [oldRoot])).toEqual([
    expect.stringMatching(/^critical, locks out: .* `consensus.tls.ca` .* and restart that server\.$/),
  ]);
  expect(problems('directory', [], [oldRoot])).toEqual([expect.stringMatching(/^critical: .* `directory.ca`/)]);
});

it('reads every file of a configuration, and skips keys, damaged blocks and missing files', async () => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('all.pem');
  await writeFile(path, `${own.key}-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n${oldRoot.cert}`);
  const config = {
    tls: { cert: path, ca: path },
    consensus: { kind: 'etcd', tls: { cert: path, ca: path } },
    directory: { ca: path },
    signIn: { ca: path },
    alerts: { ca: path },
  } as ServerConfig;
  const keysIn = async (one: ServerConfig) =>
    certificateProblems(await readCertificateFiles(one), runtime.now()).map(({ key }) => key);
  const others = ['consensus.tls.cert', 'consensus.tls.ca', 'directory.ca', 'signIn.ca', 'alerts.ca'];
  expect(await keysIn(config)).toEqual(['tls.cert', 'tls.ca', ...others]);
  expect(await keysIn({ ...config, tls: { cert: directory.at('missing'), key: path } })).toEqual(others);
});

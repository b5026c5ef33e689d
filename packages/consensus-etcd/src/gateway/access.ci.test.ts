import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { until } from '@lic/support/waiting';
import forge from 'node-forge';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { etcd } from '../etcd.ts';
import { type LocalCluster, startLocalCluster } from '../local-cluster/local-cluster.ts';
import { settingsOf } from '../options.ts';
import { change, root, turnOnAuthentication, user } from '../testing/authentication.ts';
import { describeEtcd } from '../testing/describe-etcd.ts';
import { TestServers } from '../testing/test-servers.ts';
import { Gateway } from './gateway.ts';

describeEtcd('etcd with TLS and passwords', () => {
  let cluster: LocalCluster;
  let directory: string;
  let made: ReturnType<typeof selfSigned>;
  const options = (more: object = {}) => ({
    endpoints: cluster.endpoints,
    namespace: 'ours',
    user,
    tls: { ca: made.cert, ...made },
    ...more,
  });
  const gatewayFor = (more: object) => new Gateway(settingsOf(options(more)), runtime, silentLogger);

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'lic-etcd-tls-'));
    const files = {
      cert: join(directory, 'cert.pem'),
      key: join(directory, 'key.pem'),
      ca: join(directory, 'cert.pem'),
    };
    made = selfSigned();
    writeFileSync(files.cert, made.cert);
    writeFileSync(files.key, made.key);
    cluster = await startLocalCluster({
      runtime,
      members: 1,
      tls: files,
      args: ['--client-cert-auth', '--trusted-ca-file', files.ca],
    });
    const gateway = gatewayFor({ user: undefined, limits: { attemptMs: 2_000 } });
    await turnOnAuthentication(gateway);
    gateway.close();
  });
  afterAll(async () => {
    await cluster.stop();
    rmSync(directory, { recursive: true });
  });

  const joining = (more: object) => {
    const waiting = new AbortController();
    return etcd(options(more)).join({
      runtime,
      logger: silentLogger,
      proposal: Buffer.from('record'),
      signal: waiting.signal,
      onWaiting: (reason) => waiting.abort(new Error(reason)),
    });
  };

  it('serves authorised clients', async () => {
    expect(Buffer.from(await joining({})).toString()).toBe('record');
    await using triad = await new TestServers(options()).start('a', 'b');
    await triad.propose('one');
    await triad.agreeOn('one');
  });

  it.each([
    ['a wrong password', { user: { ...user, password: 'wrong' } }, /invalid user ID or password/],
    ['no user', { user: undefined }, /permission denied|user name is empty/],
  ])('refuses %s permanently, and says why', async (_, more, why) => {
    await expect(joining(more)).rejects.toEqual(
      expect.objectContaining({ code: 'CONSENSUS_REFUSED', message: expect.stringMatching(why) }),
    );
  });

  // A server that had started before the grant stayed isolated.
  it('is waited for until it grants access to the namespace', async () => {
    const reports: unknown[][] = [];
    const joined = etcd(options({ namespace: 'later' })).join({
      runtime,
      logger: silentLogger,
      proposal: Buffer.from('record'),
      signal: new AbortController().signal,
      onWaiting: (...report) => void reports.push(report),
    });
    const isDenied = () => reports.find(([reason]) => /permission denied.*"later."/.test(String(reason)));
    const report = await Promise.race([until('the denial is reported', isDenied), joined]);
    expect(report[1]).toEqual({ code: 'SHARED_LOG_REFUSED' });

    const admin = gatewayFor({ user: root, limits: { attemptMs: 2_000 } });
    const perm = { permType: 'READWRITE', key: btoa('later/'), range_end: btoa('later0') };
    await change(admin, 'role/grant', { name: 'lic', perm });
    admin.close();
    expect(Buffer.from(await joined).toString()).toBe('record');
  });

  it('whose certificate is not trusted is waited for, and the reason is reported', async () => {
    await expect(joining({ tls: {} })).rejects.toThrow(/etcd is not responding at https:.*self.signed certificate/);
  });
});

function selfSigned(): { readonly cert: string; readonly key: string } {
  const keys = forge.pki.rsa.generateKeyPair(2048);
  const cert = forge.pki.createCertificate();
  cert.publicKey = keys.publicKey;
  cert.serialNumber = '01';
  cert.validity.notBefore = new Date(Date.now() - 86_400_000);
  cert.validity.notAfter = new Date(Date.now() + 86_400_000);
  // No common name: with passwords enabled, the gateway refuses certificates that have one.
  const names = [{ name: 'organizationName', value: 'lic test' }];
  cert.setSubject(names);
  cert.setIssuer(names);
  cert.setExtensions([
    { name: 'basicConstraints', cA: true },
    { name: 'subjectAltName', altNames: [{ type: 7, ip: '127.0.0.1' }] },
  ]);
  cert.sign(keys.privateKey, forge.md.sha256.create());
  return { cert: forge.pki.certificateToPem(cert), key: forge.pki.privateKeyToPem(keys.privateKey) };
}

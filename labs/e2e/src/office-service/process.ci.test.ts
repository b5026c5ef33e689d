import { once } from 'node:events';
import { rm, writeFile } from 'node:fs/promises';
import { type IncomingMessage, request } from 'node:http';
import { commandSigner } from '@lic/common/src/keys/signer-command.ts';
import { issue } from '@lic/common/src/testing/test-certificates.ts';
import { ed25519Scheme, keyIdOf } from '@lic/core';
import { Shop } from '@lic/vendor';
import { expect, it } from 'vitest';
import { activation, ServedOffice, vendorKey } from './served-office.ts';

it('loses no sale and uses up no place if it is killed again and again', {
  tags: 'long',
  timeout: 180_000,
}, async () => {
  await using served = await ServedOffice.make();
  const token = await new Shop(served.office).newToken();
  const customers = Array.from({ length: 8 }, (_, number) => `customer-${number}`);
  const keys = new Map<string, string>();
  const order = (body: object) => served.ask('/v1/orders', { token, body });
  const steps = [
    (customer: string) => order({ type: 'renewal', customer, reference: '2', until: '2060-01-31' }),
    (customer: string) =>
      order({ type: 'sale', customer, reference: '1', products: { studio: 1 }, for: '1y', machines: 2 }),
    ...[1, 2].map((machine) => (customer: string) => served.activate(keys.get(customer) ?? '', machine)),
  ];
  // As a shop or a product does, each customer repeats only the step that got no answer.
  const work = customers.map((customer) => ({ customer, left: [...steps] }));
  while (work.some(({ left }) => left.length > 0)) {
    await using service = await served.start();
    let answers = 0;
    const proceed = async ({ customer, left }: (typeof work)[number]): Promise<void> => {
      for (; left.length > 0; left.shift()) {
        const answer = await left[0]?.(customer).catch(() => undefined);
        if (answer === undefined) return;
        expect(answer).toMatchObject({ status: 200 });
        if (answer.body.key !== undefined) keys.set(customer, answer.body.key);
        if (++answers === 5) service.signal('SIGKILL');
      }
    };
    await Promise.all(work.map(proceed));
  }
  for (const customer of customers) {
    const machines = [{ name: 'pc1' }, { name: 'pc2' }];
    expect(await served.sales.sale(customer)).toMatchObject({ paidUntil: '2060-01-31', machines });
    expect(await served.sales.key(customer)).toBe(keys.get(customer));
  }
  expect(await new Shop(served.office).waiting()).toEqual([]);
});

it('refuses a second process, finishes a request when it stops, and takes --restored', async () => {
  await using served = await ServedOffice.make();
  const key = await served.sell('solo');
  const service = await served.start();
  const second = served.launch();
  await second.line('OFFICE_BUSY');
  expect(await second.ended()).toBeGreaterThan(0);

  const { token } = (await served.activate(key, 1)).body;
  const slow = request(`${served.url}/v1/activate`, { method: 'POST', headers: { expect: '100-continue' } });
  const answered = once(slow, 'response');
  await once(slow, 'continue');
  service.signal('SIGTERM');
  await service.line('the service is stopping');
  expect((await served.ask('/health')).status).toBe(503);
  slow.end(JSON.stringify(activation(key, 1)));
  const [answer] = (await answered) as [IncomingMessage];
  expect(answer.resume().statusCode).toBe(200);
  expect(await service.ended()).toBe(0);

  await (await served.start('--restored')).line('lic office approve');
  expect((await served.refresh(token)).status).toBe(200);
  expect((await served.activate(key, 2)).body.error.code).toBe('NEEDS_CLERK');
  await served.sales.approve('solo');
  expect((await served.activate(key, 2)).status).toBe(200);
});

it('signs with the key that a product knows, also through --signer, whose failure takes no place', async () => {
  await using served = await ServedOffice.make();
  const next = await ed25519Scheme.generate();
  const [script, secret] = [served.folder.at('sign.cjs'), served.folder.at('next.key')];
  const signing = `const { readFileSync: read } = require('fs');
    process.stdout.write(require('crypto').sign(null, read(0), read(process.argv[2])));`;
  await writeFile(script, signing);
  await served.start('-k', next.publicKey, '--signer', `'${process.execPath}' ${script} ${secret}`);
  const key = await served.sell('solo', { machines: 1 });
  const [oldId, nextId] = [keyIdOf(vendorKey.publicKey), keyIdOf(next.publicKey)];
  const failed = await served.activate(key, 9, { vendorKeys: [nextId] });
  expect(failed.status).toBe(503);
  expect(JSON.stringify(failed.body)).not.toContain('sign.cjs');

  await writeFile(secret, next.privateKeyPem);
  const knowing = async (...vendorKeys: string[]) => (await served.activate(key, 1, { vendorKeys })).body;
  expect(await knowing(oldId, nextId)).toMatchObject({ keyId: nextId });
  expect(await knowing(oldId)).toMatchObject({ keyId: oldId });
  expect(await knowing('0'.repeat(oldId.length))).toMatchObject({ error: { code: 'NO_COMMON_VENDOR_KEY' } });
});

it('gives up on a signer that hangs, also for the signatures that wait for it', async () => {
  const signer = commandSigner('exec sleep 600', vendorKey.publicKey, 300);
  const signatures = Array.from({ length: 1_000 }, () => signer.sign(new Uint8Array(1)));
  await Promise.all(signatures.map((signature) => expect(signature).rejects.toThrow('it timed out')));
});

it('serves its own certificate, rereads it at SIGHUP, and believes only the listed proxies', async () => {
  await using served = await ServedOffice.make();
  const [certPath, keyPath] = [served.folder.at('cert.pem'), served.folder.at('key.pem')];
  const install = async () => {
    const { cert, key } = issue('127.0.0.1');
    await Promise.all([writeFile(certPath, cert), writeFile(keyPath, key)]);
    return { ca: Buffer.from(cert), headers: { 'x-forwarded-for': '192.0.2.9' } };
  };
  const first = await install();
  const addresses = ['--trusted-proxy', '127.0.0.2', '--metrics-from', '192.0.2.0/24'];
  const service = await served.start('--tls-cert', certPath, '--tls-key', keyPath, ...addresses);
  await rm(certPath);
  service.signal('SIGHUP');
  await service.line('the old certificate stays');
  expect((await served.ask('/metrics', first)).status).toBe(403);
  const second = await install();
  await expect(served.ask('/health', second)).rejects.toThrow('self-signed');
  service.signal('SIGHUP');
  await service.line('the certificate was reloaded');
  expect((await served.ask('/metrics', { ...second, localAddress: '127.0.0.2' })).status).toBe(200);
});

it.each([
  ['--listen 8080', 'must be HOST:PORT'],
  ['--listen 0.0.0.0:0 --office missing', 'without TLS'],
  ['--tls-cert /etc/hosts', 'must be used together'],
  ['--trusted-proxy proxy', 'needs an IP address'],
  ['--signer a --signer b', 'requires its public key'],
])('refuses %s with the exit code that systemd does not restart', async (options, message) => {
  await using served = await ServedOffice.make();
  const service = served.launch(...options.split(' '));
  await service.line(message);
  expect(await service.ended()).toBe(2);
});

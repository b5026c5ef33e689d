import { appendFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { keyIdOf } from '@lic/core';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { Activations, Office } from '@lic/vendor';
import { expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';

it('a clerk sells, renews, releases and refunds without the signing key', async () => {
  await using directory = await TemporaryDirectory.make();
  const clerk = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await lic(...line.split(' '), '--office', directory.path);
    return `${stdout}${stderr}${code === 0 ? '' : `exit ${code}`}`;
  };
  await clerk('office init --vendor acme');
  await lic('keygen', '-o', directory.path);
  const sell = 'sell solo --product studio=1 --for 1y --machines 2 --reference PO-1';
  expect(await clerk(`${sell} --dry-run`)).toMatch(/Seats on each of 2 desktops\s+Products\s+\w+=1 until /);
  expect(await clerk('customers')).toBe('No customers yet.\n');
  const sold = await clerk(sell);
  const key = (await clerk('office key solo')).trim();
  expect(sold).toMatch(new RegExp(`License key: ${key}\n.*back it up now`, 's'));
  expect(JSON.parse(await clerk(`${sell} --json`))).toEqual({ ok: true, customer: 'solo', key, repeated: true });

  const signers = [readFileSync(directory.at('vendor.key'), 'utf8')];
  await using service = await Activations.open(new Office(directory.path), { signers, isRestored: true });
  const vendorKeys = service.signers.map(({ publicKey }) => keyIdOf(publicKey));
  expect(await clerk('customers solo')).toContain('lic office approve solo');
  expect(await clerk('office approve')).toMatch(/--all.*exit 2/s);
  await clerk('office approve --all');
  for (const name of ['a', 'b'])
    await service.activate({
      licActivation: 1,
      vendor: 'acme',
      key,
      name,
      hostId: `host:m${name.repeat(16)}`,
      vendorKeys,
    });
  expect(await clerk('issue solo --renew 1y')).toContain('at its next refresh');
  expect(await clerk('issue solo --machines 1')).toMatch(/2 machines are active.*exit 2/s);
  expect(await clerk('office release solo c')).toContain('no active machine "c"');
  expect(await clerk('office release solo a')).toContain('counts as an early move');
  expect(await clerk('issue solo --machines 1')).toMatch(
    /Desktops\n {2}before {2}2\n {2}after {3}1\n.*Recorded solo-0003.*Warning: The number of desktops falls from 2 to 1/s,
  );
  expect(await clerk('customers solo')).toMatch(/ b .* active\n.* a .* released, held until/);
  for (const command of ['customers solo', 'issue solo --add studio=1'])
    expect(await clerk(`${command} -o ${directory.at('solo.lic')}`)).toMatch(/no (license )?file/);
  expect(await clerk('office key solo --replace')).not.toContain(key);
  await clerk('issue solo --cancel --yes');

  expect(await clerk('sell site --product studio=25 --for 1y')).toContain('lic setup URL KEY');
  expect(await clerk('issue site --add studio=5')).toMatch(/before {2}25 seats.*\n {2}after {3}30 seats/);
  expect(await clerk('customers')).toMatch(/site .* active .*studio=30\nsolo .* cancelled/);

  await clerk(
    `issue seat --product studio=1 --for 1y --host-id host:m${'c'.repeat(16)} -k ${directory.at('vendor.key')}`,
  );
  expect(await clerk('office key seat')).toMatch(/add --yes.*exit 2/s);
  expect(await service.find(await clerk('office key seat --yes'))).toMatchObject({ machines: [{ isOffline: true }] });
});

it('warns of terms that only JavaScript supports, and lists a place that several machines use', async () => {
  await using directory = await TemporaryDirectory.make();
  const clerk = (line: string) => lic(...line.split(' '), '--office', directory.path);
  await clerk('office init --vendor acme');
  await lic('keygen', '-o', directory.path);
  const products = { studio: { features: [{ name: 'cad', version: '1', overdraft: 1 }] } };
  writeFileSync(directory.at('catalog.yaml'), JSON.stringify({ vendor: 'acme', products }));
  expect(await clerk('sell solo --product studio=1 --for 1y --machines 1')).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/Warning: .*only JavaScript products support overdraft/),
  });

  const signers = [readFileSync(directory.at('vendor.key'), 'utf8')];
  const service = await Activations.open(new Office(directory.path), { signers });
  const vendorKeys = service.signers.map(({ publicKey }) => keyIdOf(publicKey));
  const [key, hostId] = [await service.sales.key('solo'), `host:m${'0'.repeat(16)}`];
  const { token } = await service.activate({ licActivation: 1, vendor: 'acme', key, name: 'vm', hostId, vendorKeys });
  for (const own of ['a'.repeat(16), 'b'.repeat(16)])
    await service.refresh({ token, vendorKeys, hostId: `${hostId}.c${own}.d${own}` });
  await service.close();
  expect((await clerk('customers solo')).stdout).toMatch(/ vm .* active, used by at least 2 machines\n/);
  expect(JSON.parse((await clerk('customers solo --json')).stdout)).toMatchObject({ machines: [{ usedBy: 2 }] });
});

it('a clerk writes the hosting secret, and sells hosted seats', async () => {
  await using directory = await TemporaryDirectory.make();
  const clerk = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await lic(...line.split(' '), '--office', directory.path);
    return `${stdout}${stderr}${code === 0 ? '' : `exit ${code}`}`;
  };
  await clerk('office init --vendor acme');
  const path = directory.at('hosting.secret');
  expect(await clerk(`office hosting-secret -o ${path}`)).toContain('no addresses for hosted seats');
  appendFileSync(directory.at('catalog.yaml'), 'hosting: { addresses: ["tls://127.0.0.1:7443"] }\n');
  expect(await clerk(`office hosting-secret -o ${directory.at('office.secret')}`)).toContain('is not a hosting secret');
  expect(await clerk(`office hosting-secret -o ${path}`)).toContain('generation 1');
  const secret = readFileSync(path, 'utf8');
  expect(secret).toMatch(/^lic-hosting-1-[\da-f]{64}\n$/);
  if (process.platform !== 'win32') expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(await clerk(`office hosting-secret -o ${path}`)).not.toContain('exit');
  expect(readFileSync(path, 'utf8')).toBe(secret);

  const sold = await clerk('sell team --product studio=5 --for 1y --hosted');
  expect(sold).toMatch(/that you host.*any number of machines.*lic login --activation URL && lic console/s);
  const [, adminSecret = 'none'] = /Administrator's secret: (\S+)/.exec(sold) ?? [];
  expect(await clerk('office admin-secret team')).toContain(`${adminSecret}\n`);
  const replaced = await clerk('office admin-secret team --replace');
  expect(replaced).toMatch(/^lic-admin-.*The old secret stops working/s);
  expect(replaced).not.toContain(adminSecret);
  expect(await clerk('issue team --renew 1y')).toContain('the hosted server receives the license');
  expect(await clerk('customers team')).toMatch(/Runs on +a server that you host\nLabel +\w{20}\n/);
  expect(await clerk('office key team --replace')).toContain('needs the new key, except those who have a personal key');
});

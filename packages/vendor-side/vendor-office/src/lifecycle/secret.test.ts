import { readdirSync, writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { silentLogger } from '@lic/interfaces';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, it, vi } from 'vitest';
import { Office } from '../office/office.ts';
import { Activations } from '../sales/activations.ts';
import { vendorKey } from '../testing/sample-office.ts';
import { Secret } from './secret.ts';

const value = '0123456789abcdef'.repeat(4);
const partOfValue = /456789abcd/i;

describe("a secret's value in the place of its path", () => {
  it.each([
    value,
    value.toUpperCase(),
    ` ${value}\r\n`,
    `"${value}"`,
    `'${value}'`,
    `${value}\\n`,
    `0x${value}`,
    `LIC_OFFICE_SECRET=${value}`,
    `${value.slice(0, 60)}\n${value.slice(60)}`,
    value.slice(0, 32),
    `/app/${value}`,
    `${value.slice(0, 20)}/${value.slice(0, 22)}=`,
    `vault:${value.slice(0, 16)}`,
  ])('is refused before anything is created, and is not shown: %j', async (secret) => {
    await using directory = await TemporaryDirectory.make();
    const error = await Office.create(directory.at('office'), { vendor: 'vendor', secret }).catch((thrown) => thrown);
    expect(error).toMatchObject({ code: 'USAGE' });
    expect(inspect(error)).not.toMatch(partOfValue);
    expect(readdirSync(directory.path)).toEqual([]);
    expect(() => new Office(directory.path, { secret })).toThrow(error.message);
  });

  it("still names a file that 0.6.0 has created, and no error shows that file's name", async () => {
    await using directory = await TemporaryDirectory.make();
    const secret = directory.at(value);
    writeFileSync(secret, `${'1'.repeat(64)}\n`);
    const office = await Office.create(directory.at('office'), { vendor: 'vendor', secret });
    await expect(Secret.load(office)).resolves.toBeInstanceOf(Secret);

    writeFileSync(secret, `${'2'.repeat(64)}\n`);
    const error = await Secret.load(office).catch((thrown) => thrown);
    expect(error).toMatchObject({ code: 'OFFICE_SECRET_MISSING' });
    expect(error.message).not.toMatch(partOfValue);
  });
});

it("takes a path through a directory that is named by a hash, as a container's volume is", () => {
  const secret = `/volumes/${value}/office.secret`;
  expect(new Office('office', { secret }).secretPath).toBe(secret);
});

it.each(['', ' \n'])('takes the path %j for none', (secret) => {
  const office = new Office('office', { secret });
  expect(office.secretPath).toBe(office.store.secretPath);
});

it.each(['missing', 'empty'])('logs once that a service has created the secret, whose file was %s', async (state) => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('secret');
  if (state === 'empty') writeFileSync(path, '\n');
  const office = await Office.create(directory.at('office'), { vendor: 'vendor', secret: path });
  const warn = vi.fn();
  const options = { signers: [vendorKey.privateKeyPem], logger: { ...silentLogger, warn } };

  await (await Activations.open(office, options)).close();
  await (await Activations.open(office, options)).close();

  expect(warn.mock.calls).toEqual([[expect.stringContaining("created the office's secret"), { path }]]);
});

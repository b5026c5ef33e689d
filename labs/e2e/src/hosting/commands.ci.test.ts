import { readFile } from 'node:fs/promises';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { licCommand } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { expect, it } from 'vitest';

const features = [
  { name: 'compare', version: '1' },
  { name: 'travel', version: '1', borrow: { longestSeconds: 86_400, countMax: 1 } },
];

/** A program that shows its seats and its command line. */
const program = [process.execPath, '-p', '[process.env.LIC_FEATURE_SEATS, ...process.argv].join(" ")'];

it('lic run, the agent and lic borrow take hosted seats, and show neither the key nor the secret', async () => {
  await using vendor = await HostingVendor.start(features);
  const key = await vendor.sell('example', '1y');
  const log = vendor.directory.at('lic.log');
  const shown: string[] = [];
  const lic = async (machine: string, args: readonly string[], variables: Record<string, string> = {}) => {
    const home = vendor.directory.at(machine);
    const own = { HOME: home, XDG_STATE_HOME: `${home}/state`, XDG_CONFIG_HOME: `${home}/config`, LIC_LOG: log };
    const { code, stdout, stderr } = await runLic(args, { ...own, ...variables });
    shown.push(stdout, stderr);
    return { code, text: stdout + stderr };
  };
  const success = (text: string) => ({ code: 0, text: expect.stringContaining(text) });
  const run = ['run', '--feature', 'compare', '--', ...program];
  const job = { LIC_ACTIVATION: vendor.officeUrl, ACME_LICENSE_KEY: key };

  expect(await lic('job', run, job)).toEqual(success('compare:1'));
  expect(await lic('job', ['agent', '--', ...licCommand, ...run], job)).toEqual(success('compare:1'));
  const mistyped = await lic('job', run, { ...job, ACME_LICENSE_KEY: `${key}2` });
  expect(mistyped.text).toContain('the key in ACME_LICENSE_KEY');

  expect(await lic('laptop', ['activate', vendor.officeUrl, key, '--user'])).toEqual(success('hosted seats'));
  expect(await lic('laptop', ['agent', '--', ...licCommand, ...run])).toEqual(success('compare:1'));
  expect(await lic('laptop', ['borrow', 'travel', '--for', '1h'])).toEqual(success('travel'));

  const { access } = await vendor.redeem(key);
  const everything = [...shown, await readFile(log, 'utf8')].join('\n');
  for (const secret of [key, access.secret]) expect(everything).not.toContain(secret);
});

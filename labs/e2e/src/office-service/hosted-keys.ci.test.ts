import { existsSync } from 'node:fs';
import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ServedOffice } from './served-office.ts';

it('the lic command reaches hosted seats through an activation, and through the variable', async () => {
  await using served = await ServedOffice.make();
  const { folder } = served;
  const listen = `127.0.0.1:${await freeBasePort()}`;
  const features = [{ name: 'compare', version: '1', borrow: { longestSeconds: 86_400, countMax: 1 } }];
  await served.writeCatalog({ products: { studio: { features } }, hosting: { addresses: [`tls://${listen}`] } });
  const key = await served.sell('example', { hosted: true, machines: undefined });
  const [office] = await Promise.all([served.start(), served.lic(`office hosting-secret -o ${folder.at('secret')}`)]);
  const files = ['--secret', folder.at('secret'), '--data', folder.at('seats')];
  await using hosting = new LicProcess('hosting', 'serve', '--office-url', served.url, '--listen', listen, ...files);
  await hosting.line('Serving');

  const homeOf = (name: string) => {
    const home = folder.at(name);
    return { HOME: home, XDG_CONFIG_HOME: home, XDG_STATE_HOME: home, XDG_DATA_HOME: home, APPDATA: home };
  };
  const run = async (line: string, env: NodeJS.ProcessEnv): Promise<string> => {
    const { code, stdout, stderr } = await runLic(line.split(' '), env);
    return `${stdout}${stderr}exit ${code}`;
  };
  // The machine's own directories may have further activations.
  const desk = { ...homeOf('desk'), LIC_ACTIVATION: served.url };
  const job = { ...homeOf('job'), LIC_ACTIVATION: served.url, ACME_LICENSE_KEY: key };
  expect(await run(`activate ${served.url} ${key} --user`, desk)).toMatch(/^Activated hosted seats .*exit 0$/s);

  for (const [name, value] of Object.entries(desk)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  await using holder = new LicProcess('checkout', 'compare');
  await holder.line('Granted');
  const [denied, status, stranger] = await Promise.all([
    run('checkout compare', job),
    run('status', job),
    run(`status --servers ${listen}`, desk),
  ]);
  expect(denied).toContain('Denied NO_SEATS');
  expect(status).toMatch(/compare +1 +1 +1 +0.*exit 0$/s);
  expect(status).not.toContain('Setting for users');
  expect(stranger).toContain('ACCESS_REFUSED');
  expect(existsSync(job.HOME)).toBe(false);
  await holder.stop('SIGINT');

  await office.stop('SIGTERM');
  expect(await run('borrow compare --for 1h', desk)).toMatch(/exit 0$/);
  expect(await run('borrow', desk)).toMatch(/compare.*exit 0$/s);
  expect(await run('status', desk)).toMatch(/borrowed.*exit 0$/is);
}, 120_000);

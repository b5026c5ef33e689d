import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { RunningProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { expect, it } from 'vitest';
import { ServedOffice, vendorKey } from '../office-service/served-office.ts';
import { describeLastWithoutHostedSeats } from './each-release.ts';

describeLastWithoutHostedSeats((released) => {
  it("refuses a hosted key with the advice to update, and uses a desktop's key beside a hosted record", async () => {
    await using served = await ServedOffice.make();
    // Nobody connects to this address, because only the release checks out.
    await served.writeCatalog({ hosting: { addresses: ['tls://127.0.0.1:1'] } });
    const hostedKey = await served.sell('team', { hosted: true, machines: undefined });
    const desktopKey = await served.sell('solo');
    await served.start();
    const home = served.folder.at('home');
    const env = { HOME: home, XDG_CONFIG_HOME: home, XDG_STATE_HOME: home, XDG_DATA_HOME: home, APPDATA: home };
    const activate = (key: string, lic?: string) => runLic(['activate', served.url, key, '--user'], env, '', lic);

    const refused = await activate(hostedKey, released().lic);
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('LICENSE_KEY_WRONG_KIND') });
    expect(refused.stderr).toMatch(/hosted seats.*update/is);

    expect(await activate(hostedKey)).toMatchObject({ code: 0 });
    const name = (await readdir(home, { recursive: true })).find((path) => /hosted-.*\.json$/.test(path));
    if (name === undefined) throw new Error(`${home} has no hosted record.`);
    const hostedRecord = await readFile(join(home, name), 'utf8');

    expect(await activate(desktopKey, released().lic)).toMatchObject({ code: 0, stderr: '' });
    const variables = Object.entries(env).map(([variable, value]) => `${variable}=${value}`);
    const trust = ['--vendor', 'acme', '--vendor-key', vendorKey.publicKey];
    const checkout = ['checkout', 'compare', '--local-licenses', ...trust];
    await using holder = new RunningProcess('env', ...variables, process.execPath, released().lic, ...checkout);
    await holder.line('Ctrl-C gives');
    expect(await holder.stop('SIGINT')).toBe(0);
    expect(holder.lines.join('\n')).not.toContain('hosted-');
    expect(await readFile(join(home, name), 'utf8')).toBe(hostedRecord);
  });
});

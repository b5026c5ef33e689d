import { appendFile, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { parseYaml } from '@lic/common/src/files/parse-yaml.ts';
import { excerptPattern } from '@lic/support/console-blocks';
import { askHttp } from '@lic/support/http-client';
import { sh } from '@lic/support/shell';
import { until } from '@lic/support/waiting';
import { expect } from 'vitest';
import { GuideStage } from '../guide-stage.ts';

/** The directory in which the reader works. */
const reader = 'acme';

/** Puts the tarballs into the reader's directory, and resolves to the variables with which npm installs them. */
type Download = (directory: string) => Promise<NodeJS.ProcessEnv>;

/** Follows the vendor's tutorial, and then the move from FlexNet, with nothing but the downloaded packages. */
export async function followTutorials(download: Download): Promise<void> {
  await using stage = await GuideStage.open('sell/getting-started.md', [reader, 'home']);
  await install(stage, download);
  await firstHour(stage);
  expect(stage.unused).toEqual(new Set());
  const startServer = stage.block('server').replace('example', 'initech').replace('--dir server', '--dir initech');
  stage.turnTo('sell/from-flexnet.md');
  await fromFlexnet(stage, startServer);
  expect(stage.unused).toEqual(new Set());
  await trialOfReadme(stage);
}

/**
 * The reader has no other `lic`, and the oldest Node of this machine, which in CI is Node 20. The installation uses this
 * machine's registry settings; all later steps have an empty home.
 */
async function install(stage: GuideStage, download: Download): Promise<void> {
  const { env, folder } = stage;
  const oldest =
    'type -ap node | while read -r node; do echo "$("$node" -v) $node"; done | sort -V | sed "s/[^ ]* //;q"';
  await symlink((await sh(oldest, '.')).trim(), folder.at('node'));
  await rm(folder.at('lic'));
  Object.assign(env, await download(folder.at(reader)), { npm_config_audit: 'false' });
  await stage.run(reader, 'install');
  for (const name of Object.keys(env)) if (!['PATH', 'NO_COLOR'].includes(name)) delete env[name];
  env.HOME = folder.at('home');
  const exported = await stage.sh(reader, `${stage.block('profile')}node -p 'JSON.stringify(process.env)'`);
  Object.assign(env, JSON.parse(exported));
}

async function firstHour(stage: GuideStage): Promise<void> {
  await stage.run(reader, 'office');
  expect(await stage.run(reader, 'trial')).toContain('with a copy in trial.lic');
  await save(stage, 'product.mjs');
  await check(stage, 'try');
  await check(stage, 'sell');
  await expect(stage.run(reader, 'activate')).rejects.toThrow('ACTIVATION_UNAVAILABLE');
  await leaveRunning(stage, 'service', stage.block('service'), shown(stage, 'service'));
  await check(stage, 'activate');
  expect(await stage.run(reader, 'try')).toMatch(shown(stage, 'activate'));
  expect(await stage.run(reader, 'deactivate')).toMatch(shown(stage, 'try'));
  await stage.run(reader, 'sell-floating');
  const printed = await leaveRunning(stage, 'server', stage.block('server'), /The server is running in the foreground/);
  expect(printed).toMatch(shown(stage, 'server'));
  expect(printed).toMatch(/^ {2}lic console /m);
  expect(printed).not.toContain('the servers to elect a leader');
  await check(stage, 'floating');
  await stage.stop('server', 'SIGINT');
  await check(stage, 'shop');
  await helpBuyer(stage, (await stage.run(reader, 'staff')).trim());
  await stage.run(reader, 'deactivate');
}

/** Posts the forms of the support case. ../office-service has the page's tests in a browser. */
async function helpBuyer(stage: GuideStage, token: string): Promise<void> {
  const headers = { 'sec-fetch-site': 'same-origin', cookie: '' };
  const post = (path: string, fields: Record<string, string>) =>
    askHttp(stage.local(`http://127.0.0.1:8081/${path}`), { headers, body: String(new URLSearchParams(fields)) });
  headers.cookie = (await post('sign-in', { token })).headers['set-cookie']?.[0]?.split(';')[0] ?? '';
  const found = await post('find', { text: 'buyer@example.com' });
  const results = await askHttp(stage.local(`http://127.0.0.1:8081/${found.headers.location}`), { headers });
  expect(results.body).toContain('sub-1');
  const [{ id }] = JSON.parse(await stage.sh(reader, 'lic customers sub-1 --json')).machines;
  await post('release', { customer: 'sub-1', machine: id, confirmed: 'yes', formId: 'release-1' });
  expect(await stage.sh(reader, 'lic customers sub-1')).toMatch(/released, held.*helpdesk/s);
}

async function fromFlexnet(stage: GuideStage, startServer: string): Promise<void> {
  const read = (path: string) => readFile(stage.folder.at(reader, path), 'utf8');
  await save(stage, 'flexnet.lic');
  await stage.run(reader, 'import');
  const { features } = JSON.parse(await read('terms.json'));
  expect(parseYaml(stage.block('catalog'))).toEqual({ classic: { features } });
  await appendFile(stage.folder.at(reader, 'office/catalog.yaml'), stage.block('catalog'));
  await check(stage, 'sell');

  // This stands for the customer's tutorial, which ../operations/one-key.long.test.ts follows on Debian.
  await leaveRunning(stage, 'server', startServer, /The server is running in the foreground/);
  Object.assign(stage.env, {
    LIC_SERVERS: stage.addresses[0],
    LIC_VENDOR_KEY: 'initech/vendor.pub',
    LIC_ADMIN_TOKEN: await read('initech/admin.secret'),
  });
  const product = 'LIC_SERVERS= ACME_LICENSE_SERVERS=7411@lic1.example.com node product.mjs';
  expect(await stage.sh(reader, product)).toContain('Licensed by a server');
  await save(stage, 'acme.opt');
  await check(stage, 'options');
  await stage.run(reader, 'apply');
  await expect(stage.run(reader, 'explain')).rejects.toThrow(shown(stage, 'explain'));
  await check(stage, 'lmstat');
}

async function trialOfReadme(stage: GuideStage): Promise<void> {
  stage.turnTo('../packages/client/README.md');
  await writeFile(
    stage.folder.at(reader, 'readme.mjs'),
    `const { vendorKey, text } = process.env;\n${stage.block('trial')}`,
  );
  const command = 'LIC_SERVERS= vendorKey=$(cat keys/vendor.pub) text=$(cat trial.lic) node readme.mjs';
  expect(await stage.sh(reader, command)).toContain('Your trial ends on');
}

const shown = (stage: GuideStage, name: string): RegExp => excerptPattern(stage.local(stage.block(`${name}-output`)));

const save = (stage: GuideStage, name: string): Promise<void> =>
  writeFile(stage.folder.at(reader, name), stage.local(stage.block(name)));

/** Runs a block, and compares both of its output streams with the page. */
async function check(stage: GuideStage, name: string): Promise<void> {
  expect(await stage.sh(reader, `exec 2>&1\n${stage.block(name)}`)).toMatch(shown(stage, name));
}

/** Starts a command in another terminal, and resolves to its output once that matches. */
async function leaveRunning(stage: GuideStage, terminal: string, command: string, ready: RegExp): Promise<string> {
  const log = stage.folder.at(`${terminal}.log`);
  await writeFile(log, '');
  stage.start(terminal, reader, `${command.trim()} >'${log}' 2>&1`);
  return until(`the ${terminal}`, async () => {
    const text = await readFile(log, 'utf8');
    expect(text).toMatch(ready);
    return text;
  });
}

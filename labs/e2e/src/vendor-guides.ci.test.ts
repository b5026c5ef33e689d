// Runs the commands of the vendor's guides to keys. three-years.long.test.ts has the guide to mailed files.
import { readFile, writeFile } from 'node:fs/promises';
import { excerptPattern } from '@lic/support/console-blocks';
import { LicProcess, RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { GuideStage } from './guide-stage.ts';

const hostingAddress = '127.0.0.1:8081';

/** Starts a command in another terminal, and waits until it has printed this text. */
async function leaveRunning(stage: GuideStage, party: string, command: string, ready: string): Promise<void> {
  const log = stage.folder.at(party, 'terminal.log');
  await writeFile(log, '');
  stage.start(party, party, `${command.trim()} >'${log}' 2>&1`);
  await until(`${party} prints "${ready}"`, async () => (await readFile(log, 'utf8')).includes(ready));
}

/** Follows the first section of office.md, on which both guides build. */
async function setUpOffice(stage: GuideStage): Promise<void> {
  const home = stage.folder.at('home');
  Object.assign(stage.env, { HOME: home, XDG_STATE_HOME: `${home}/state`, XDG_CONFIG_HOME: `${home}/config` });
  await stage.run('office', 'setup');
  const catalog = stage.block('catalog').replace('*.seats.example.com:443', hostingAddress);
  await writeFile(stage.folder.at('office/catalog.yaml'), stage.local(catalog));
  await leaveRunning(stage, 'office', stage.block('service'), 'Serving license activation');
}

/** Runs a block in the office after the given lines, and compares its output with the page. */
async function check(stage: GuideStage, name: string, before = ''): Promise<string> {
  const printed = await stage.sh('office', before + stage.block(name));
  expect(printed).toMatch(excerptPattern(stage.block(`${name}-output`)));
  return printed;
}

const keyIn = (text: string): string => /\w{5}(?:-\w{5}){4}/.exec(text)?.[0] ?? expect.unreachable(text);

it('docs/sell/office.md: three customers with keys', { timeout: 120_000 }, async () => {
  await using stage = await GuideStage.open('sell/office.md', ['office', 'home', 'hosting', 'example']);
  await setUpOffice(stage);
  const activate = (key: string) => stage.sh('home', stage.block('activate').replace('KEY', key));

  const annKey = keyIn(await check(stage, 'sell-desktops'));
  await activate(annKey);

  await stage.sh('office', 'lic office hosting-secret -o ../hosting/secret');
  const hosting = `lic hosting serve --office-url http://127.0.0.1:8080 --secret secret --data seats --listen ${hostingAddress}`;
  await leaveRunning(stage, 'hosting', `${hosting} --json`, '"ready"');
  const hostedSale = await stage.run('office', 'sell-hosted');
  expect(hostedSale).toContain('lic-admin-');
  expect(await activate(keyIn(hostedSale))).toContain('Activated hosted seats');

  const serverKey = keyIn(await stage.run('office', 'sell-servers'));
  await leaveRunning(
    stage,
    'example',
    stage.block('server').replace('KEY', serverKey),
    'The server is running in the foreground',
  );

  await stage.run('office', 'add');
  expect(await stage.sh('home', 'lic run --vendor acme --feature compare --count 7 -- echo held')).toBe('held\n');
  expect(await stage.run('office', 'renew')).toMatch(/30 seats until \S+, then /);

  const catalog = stage.folder.at('office/catalog.yaml');
  await writeFile(catalog, (await readFile(catalog, 'utf8')).replaceAll('12.0', '13.0'));
  await stage.run('office', 'update');
  await stage.sh('example', 'lic license pull --dir server');
  const { pools } = JSON.parse(await stage.sh('example', 'lic status --dir server --json'));
  expect(pools).toContainEqual(expect.objectContaining({ feature: 'compare', version: '13.0', count: 30 }));

  expect(await stage.run('office', 'find')).toMatch(/^ann /m);
  const [machine] = JSON.parse(await stage.sh('office', 'lic customers ann --json')).machines;
  await stage.sh('office', stage.block('release').replace('MACHINE', machine.name));
  expect(await stage.sh('office', 'lic customers ann')).toContain('released');

  await stage.run('office', 'correct');
  expect(await stage.sh('office', 'lic customers')).toMatch(/^team .* studio=5$/m);
  await expect(activate(annKey)).rejects.toThrow('SALE_ENDED');
  expect(stage.unused).toEqual(new Set());
});

it('docs/sell/subscriptions.md: from the first invoice to a cancellation', {
  tags: 'long',
  timeout: 120_000,
}, async () => {
  await using stage = await GuideStage.open('sell/office.md', ['office', 'home']);
  const travelTo = (day: string) => stage.setClock(Date.parse(`${day}T10:00Z`));
  travelTo('2027-01-01');
  await setUpOffice(stage);
  const activation = stage.block('activate');
  stage.turnTo('sell/subscriptions.md');
  // Each block runs in a new shell, which needs the function again.
  const post = (name: string) => check(stage, name, stage.block('connect'));
  const places = async () => /each of (\d+) desktops/.exec(await stage.sh('office', 'lic customers sub-1'))?.[1];

  const key = keyIn(await post('first'));
  const activate = () => stage.sh('home', activation.replace('KEY', key));
  await activate();

  travelTo('2027-02-01');
  await post('renewal');

  travelTo('2027-02-10');
  await post('downgrade');
  await check(stage, 'list');
  expect(await places()).toBe('8');
  await stage.run('office', 'accept');
  expect(await places()).toBe('6');

  travelTo('2027-02-20');
  await post('end');
  await check(stage, 'accept-end');
  travelTo('2027-03-06');
  await activate();
  travelTo('2027-03-07');
  await expect(activate()).rejects.toThrow('SALE_ENDED');

  // The buyer comes back.
  const march = stage.block('renewal').replace('in-2', 'in-4').replaceAll('2027-02', '2027-03');
  await stage.sh('office', stage.block('connect') + march);
  await activate();
  expect(stage.unused).toEqual(new Set());
});

it("README.md: the demo's printed command takes two hosted seats, and no third", async () => {
  await using home = await TemporaryDirectory.make();
  await using demo = new LicProcess('office', 'serve', '--demo');
  const command = (await demo.line('To check out one of them: ')).replace(/^.*?: /, '');
  const terminal = () => new RunningProcess('sh', '-c', `exec env HOME='${home.path}' ${command}`);
  await using first = terminal();
  await first.line('Ctrl-C gives');
  await using second = terminal();
  await second.line('Ctrl-C gives');
  await using third = terminal();
  await third.line('NO_SEATS');
  expect(await demo.stop('SIGINT')).toBe(0);
});

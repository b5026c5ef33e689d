// @module-tag long
// The runbooks of docs/run/two-data-centers.md, on real servers whose users compete for all seats.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Placement, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { type ExpectStatic, it } from 'vitest';
import { describePreviousRelease } from '../released/previous-release.ts';
import { CompetingUsers } from './competing-users.ts';
import { block, named } from './page.ts';
import { ServerShell } from './server-shell.ts';

const seats = 4;
/** A seat survives a recovery only within its lease, which must outlast a runbook on a busy machine. */
const terms = { version: '1.0', leaseSeconds: 60 };
const features = [
  { name: 'compare', ...terms, count: seats },
  { name: 'merge', ...terms, count: 1, borrow: { longestSeconds: 7200, countMax: 1 } },
  { name: 'pages', version: '1.0', count: 100, metered: 'once' },
];
const timeout = 600_000;
/** A recovery closes checkouts for longer than a lease. */
const reopening = { boundMs: 240_000 };

type TwoPlusOne = Readonly<Record<'ash' | 'birch' | 'cedar', ServerShell>>;

const startTwoPlusOne = (placement: Placement = {}): Promise<TriadUnderTest> =>
  TriadUnderTest.startServers({ features, names: ['ash', 'birch', 'cedar'], settings: { lease: '10s' }, ...placement });

async function shellOn(triad: TriadUnderTest, name: string): Promise<ServerShell> {
  const shell = new ServerShell(triad, name);
  await shell.run('on-a-server');
  return shell;
}

async function shellsOn(triad: TriadUnderTest): Promise<TwoPlusOne> {
  return {
    ash: await shellOn(triad, 'ash'),
    birch: await shellOn(triad, 'birch'),
    cedar: await shellOn(triad, 'cedar'),
  };
}

/** The commands that a warning prints on lines of their own, or in its next steps. */
const commandsIn = (warning: string): readonly string[] =>
  warning.match(/(?<=^ {4})sudo .*|(?<=run `)lic [^`]*/gm) ?? [];

const untilHeld = (users: CompetingUsers, count: number): Promise<unknown> =>
  until(`${count} held seats`, () => users.held >= count, {
    ...reopening,
    seen: () => users.grants.map(({ state }) => state),
  });

function recordedGrants(triad: TriadUnderTest, name: string): number {
  const directory = join(triad.dataOf(name), 'usage');
  const files = readdirSync(directory).filter((file) => file.endsWith('.jsonl'));
  return files.flatMap((file) => readFileSync(join(directory, file), 'utf8').match(/"kind":"granted"/g) ?? []).length;
}

/** "Site A returns". For birch, it types the command that the recovery has printed. Returns ash's preview. */
async function bringBackSiteA(
  { ash, birch, cedar }: TwoPlusOne,
  warning: string,
  expect: ExpectStatic,
): Promise<string> {
  const [, rejoinAsh, rejoinBirch = ''] = commandsIn(warning);
  expect(rejoinAsh).toBe(block('preview-ash').trim());

  await ash.run('start-again');
  const preview = await ash.run('preview-ash', 2);
  await ash.run('rejoin-ash');
  await ash.untilStatus(/^Degraded: /);

  await birch.run('start-again');
  await birch.type(named('lic repair SERVER --join OTHER', { SERVER: 'birch', OTHER: 'cedar' }), 2);
  await birch.type(`${rejoinBirch} --yes`);
  await cedar.untilStatus(/^In sync/);
  return preview.stderr;
}

it.concurrent('with a witness, the loss of either site needs no action', { timeout }, async ({ expect }) => {
  await using triad = await TriadUnderTest.startServers({ features, names: ['ash', 'birch', 'willow'] });
  const witness = await shellOn(triad, 'willow');
  await witness.run('witness');
  await witness.untilStatus(/^In sync/);
  await using users = new CompetingUsers(triad, 'compare');
  const addUsers = (count: number): void => users.add(count, () => ['willow']);
  addUsers(2);
  await untilHeld(users, 2);

  await triad.stopServer('ash', 'SIGKILL');
  addUsers(1);
  await untilHeld(users, 3);
  triad.startServer('ash');
  await triad.healthyLeader();

  await triad.stopServer('birch', 'SIGKILL');
  addUsers(2);
  await untilHeld(users, seats);
  expect(users.grants.map(({ ended }) => ended)).toEqual(Array(seats).fill(undefined));
  expect(users.heldMax).toBe(seats);
});

async function loseSiteAndBringItBack(expect: ExpectStatic, placement?: Placement): Promise<void> {
  await using triad = await startTwoPlusOne(placement);
  const shells = await shellsOn(triad);
  const { ash, birch, cedar } = shells;
  await using users = new CompetingUsers(triad, 'compare');
  users.add(1);
  await untilHeld(users, 1);
  await triad.agreed();

  await triad.stopServer('cedar');
  await ash.type('lic borrow merge --for 1h; lic consume pages');
  // Site A's users take the other seats. They can't reach cedar, so only their leases stop them.
  let cutOffFromA = ['cedar'];
  users.add(seats - 1, () => cutOffFromA);
  await untilHeld(users, seats);
  await until('ash to write the usage records of these grants', () => recordedGrants(triad, 'ash') === seats);
  await Promise.all(['ash', 'birch'].map((name) => triad.stopServer(name, 'SIGKILL')));
  await cedar.run('start-again');
  users.add(seats);

  for (const server of [ash, birch]) await server.run('keep-stopped');
  const preview = await cedar.run('preview-recovery', 2);
  expect(preview.stderr).toContain('License on cedar:\n  lic-test, issued ');
  const { stderr: warning } = await cedar.run('recover-cedar');
  expect(warning).toContain('ash and birch must be stopped, and must remain stopped');
  expect(preview.stderr).toContain(warning);
  expect(commandsIn(warning)[0]).toBe(block('keep-stopped').trim());
  await until('cedar to grant the seats of site A anew', () => users.grants.length >= 2 * seats - 1, reopening);

  cutOffFromA = [];
  const givenUp = await bringBackSiteA(shells, warning, expect);
  expect(givenUp).toContain(`Held seats (${seats - 1}):`);
  expect(givenUp).toMatch(/^Borrows \(1\):.*`lic borrow FEATURE --present`.*^Consumed units \(1\):.*`lic consume`/ms);
  await ash.type(`lic borrow merge --present; ${named('lic consume')} pages`);
  expect((await triad.status()).pools).toMatchObject([{ feature: 'compare' }, { borrowed: 1 }, { inUse: 1 }]);
  const [known, ...unknown] = users.grants.slice(0, seats);
  await until("site A's users to learn of the recovery", () => unknown.every(({ ended }) => ended !== undefined));
  await untilHeld(users, seats);
  expect(known?.ended).toBeUndefined();
  expect(users.heldMax).toBe(seats);
}

it.concurrent('site A is lost with seats that cedar does not know, and returns', { timeout }, ({ expect }) =>
  loseSiteAndBringItBack(expect),
);

describePreviousRelease((released) => {
  it.concurrent.for(['ash', 'cedar'])(
    'site A is lost and returns, while %s runs that release',
    { tags: 'long', timeout },
    (old, { expect }) =>
      loseSiteAndBringItBack(expect, {
        commandOf: (name) => (name === old ? [process.execPath, released().lic] : undefined),
      }),
  );
});

it.concurrent('site A boots on its own, and its administrator follows the status', { timeout }, async ({ expect }) => {
  await using triad = await startTwoPlusOne();
  const { ash, birch, cedar } = await shellsOn(triad);
  await using users = new CompetingUsers(triad, 'compare');
  await Promise.all(['ash', 'birch'].map((name) => triad.stopServer(name, 'SIGKILL')));
  await cedar.untilStatus(/^No quorum/);
  await cedar.run('recover-cedar');
  users.add(seats);
  await untilHeld(users, seats);

  for (const name of ['ash', 'birch']) triad.startServer(name);
  await birch.untilStatus(/^More than one instance.*To keep the data of cedar:.*To keep the data of ash and birch:/s);
  const { stdout } = await birch.type('lic status', 1);
  const [rejoinAsh, rejoinBirch] = commandsIn(stdout);
  const first = await ash.type(`${rejoinAsh} --yes`);
  expect(commandsIn(first.stdout)).toEqual([rejoinBirch]);
  await ash.untilStatus(/^Degraded: /);
  await birch.type(`${rejoinBirch} --yes`);
  await cedar.untilStatus(/^In sync/);
  expect(users.grants.map(({ ended }) => ended)).toEqual(Array(seats).fill(undefined));
});

it.concurrent('site A is shut down as planned, and returns', { timeout }, async ({ expect }) => {
  await using triad = await startTwoPlusOne();
  const shells = await shellsOn(triad);
  const { ash, birch, cedar } = shells;
  await using users = new CompetingUsers(triad, 'compare');
  users.add(seats - 1);
  await untilHeld(users, seats - 1);

  await cedar.untilStatus(/^In sync: ash /);
  await cedar.run('take-control');
  for (const server of [ash, birch]) await server.type(named('sudo systemctl disable --now lic'));
  users.add(2);
  await cedar.untilStatus(/^No quorum/);
  const { stderr: warning } = await cedar.type(named('lic recover cedar --yes'));
  await untilHeld(users, seats);

  await bringBackSiteA(shells, warning, expect);
  await untilHeld(users, seats);
  expect(users.grants.map(({ ended }) => ended)).toEqual(Array(seats).fill(undefined));
  expect(users.heldMax).toBe(seats);
});

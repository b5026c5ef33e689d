import { readdir, readFile, writeFile } from 'node:fs/promises';
import { Questions } from '@lic/common/src/command-line/questions.ts';
import { firstDayText } from '@lic/core/internal';
import { until } from '@lic/support/waiting';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { run } from '../../../../main.ts';
import { InProcessTriad } from '../../../../testing/in-process-triad.ts';
import { lic } from '../../../../testing/lic.ts';

const timeout = 60_000;
const day = (fromToday: number): string => new Date(Date.now() + fromToday * 86_400_000).toISOString().slice(0, 10);
const [lastDay, firstDay] = [day(30), day(31)];
const current = [
  { name: 'compare', version: '12.0', count: 20, expiresAt: lastDay },
  { name: 'merge', version: '3.1', count: 5, expiresAt: lastDay },
  { name: 'mesh', version: '1', count: 2, expiresAt: lastDay },
];
const renewed = current.map((feature) => ({ ...feature, startsAt: firstDay, expiresAt: day(395) }));

let triad: InProcessTriad;
const files = { main: '', renewal: '', addOn: '' };

async function sign(id: string, features: readonly object[], supersedes?: readonly string[]): Promise<string> {
  const { vendor, licensee, servers } = triad.prepared.license;
  const [terms, path] = [triad.folder.at('next.json'), triad.folder.at(`${encodeURIComponent(id)}.lic`)];
  await writeFile(terms, JSON.stringify({ vendor, licensee, servers, features, supersedes }));
  const key = triad.folder.at('vendor', 'vendor.key');
  expect(await lic('sign', terms, '-k', key, '-o', path, '--id', id)).toMatchObject({ code: 0 });
  return path;
}

async function inForce(): Promise<string[]> {
  const { licenses } = JSON.parse((await triad.lic('license', 'list', '--json')).stdout) as {
    licenses: { id: string }[];
  };
  return licenses.map(({ id }) => id);
}

function setTerminal(isTTY: boolean): void {
  for (const stream of [process.stdin, process.stdout]) Object.assign(stream, { isTTY });
}

/** Puts the commands at a terminal, where `answer` answers their questions. */
function atTerminal(answer: () => Promise<boolean>) {
  setTerminal(true);
  return vi.spyOn(Questions.prototype, 'confirm').mockImplementation(answer);
}

beforeAll(async () => {
  triad = await InProcessTriad.start(current);
  files.main = await sign('main', current);
  files.renewal = await sign('renewal', renewed);
  files.addOn = await sign('add-on', [{ ...current[0], count: 10 }]);
}, timeout);
beforeEach(async () => {
  expect(await triad.lic('reload', files.main, '--yes')).toMatchObject({ code: 0 });
}, timeout);
afterEach(() => {
  setTerminal(false);
  vi.restoreAllMocks();
});
afterAll(() => triad[Symbol.asyncDispose](), timeout);

it('refuses to reload a renewal that starts next month, and adds it without a question', { timeout }, async () => {
  const refused = await triad.lic('reload', files.renewal);
  expect(refused.code).toBe(2);
  expect(refused.stdout).toContain('would leave compare, merge, mesh without seats until a future start date');
  expect(refused.stderr).toContain('"compare" 12.0 has no seats instead of 20 from now on');
  expect(refused.stderr).toContain(`You probably meant:\n  lic license add ${files.renewal}`);
  expect(await inForce()).toEqual(['main']);

  expect(await triad.lic('license', 'add', files.renewal)).toMatchObject({ code: 0, stderr: '' });
  const again = await triad.lic('license', 'add', files.renewal);
  expect(again).toMatchObject({ code: 0, stdout: 'The license renewal is already active.\n' });
  const { stdout } = await triad.lic('license', 'list');
  expect(stdout).toMatch(new RegExp(`^renewal .* from ${firstDay} UTC until`, 'm'));
  expect(stdout).toMatch(new RegExp(`^compare +12.0 +20 seats until ${firstDayText(Date.parse(day(395)))}$`, 'm'));
});

it('warns a script that reloads an add-on alone, asks at a terminal, and adds it without a loss', {
  timeout,
}, async () => {
  const confirm = atTerminal(async () => false);
  expect(await triad.lic('reload', files.addOn)).toMatchObject({ code: 2 });
  expect(await triad.lic('license', 'add', files.addOn)).toMatchObject({ code: 0, stderr: '' });
  expect(confirm).toHaveBeenCalledTimes(1);
  expect(await inForce()).toEqual(['main', 'add-on']);

  setTerminal(false);
  const scripted = await triad.lic('reload', files.addOn);
  expect(scripted.code).toBe(0);
  expect(scripted.stderr).toMatch(
    /"compare" 12.0 has 10 seats instead of 30 from now on.*"merge".*"mesh".*lic license add/s,
  );
  expect(await inForce()).toEqual(['add-on']);
});

it('needs --yes for fewer seats on a later day', { timeout }, async () => {
  await triad.lic('license', 'add', files.renewal);
  const refused = await triad.lic('license', 'remove', 'renewal', '--json');
  expect([refused.code, JSON.parse(refused.stdout)]).toMatchObject([2, { code: 'NOT_CONFIRMED', lossCount: 3 }]);
  expect(refused.stderr).toContain(`"merge" 3.1 has no seats instead of 5 from ${firstDay} UTC`);
  expect(await triad.lic('license', 'remove', 'renewal', '--yes')).toMatchObject({ code: 0 });

  const early = await triad.lic('license', 'add', await sign('early', renewed, ['main']));
  expect(early).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('supersedes main immediately, but does not start until'),
  });
  expect(await inForce()).toEqual(['main']);
});

it('asks again if the licenses change while it waits for the answer', { timeout }, async () => {
  const confirm = atTerminal(async () => false).mockImplementationOnce(async () => {
    await run(['license', 'add', files.renewal, '--dir', triad.folder.path]);
    return true;
  });
  expect(await triad.lic('reload', files.addOn)).toMatchObject({ code: 2 });
  expect(confirm).toHaveBeenCalledTimes(2);
  expect(await inForce()).toEqual(['main', 'renewal']);
  confirm.mockResolvedValue(true);
  expect(await triad.lic('license', 'remove', 'main')).toMatchObject({ code: 0 });
  expect(await inForce()).toEqual(['renewal']);
});

it('gets the signed files byte for byte, and keeps replaced ones on the servers', { timeout }, async () => {
  const odd = await sign('../x y', [{ name: 'odd', version: '1', count: 1 }]);
  const main = await readFile(files.main, 'utf8');
  const {
    license: [own = ''],
  } = await triad.config(2);
  await until('the server has the license in its file', async () => (await readFile(own, 'utf8')) === main);
  await triad.lic('license', 'add', odd);
  expect((await triad.lic('license', 'get', 'main')).stdout).toBe(main);
  await triad.lic('license', 'get', '-o', `${triad.folder.at('saved')}/`);
  expect((await readdir(triad.folder.at('saved'))).sort()).toEqual(['%2E.%2Fx%20y.lic', 'main.lic']);
  expect(await readFile(triad.folder.at('saved', '%2E.%2Fx%20y.lic'), 'utf8')).toBe(await readFile(odd, 'utf8'));
  expect(await triad.lic('license', 'get', '-o', files.main)).toMatchObject({ code: 2 });
  expect(await triad.lic('license', 'get', 'none')).toMatchObject({ code: 1 });

  await until('the server has rewritten its file', async () => (await readFile(own, 'utf8')) !== main);
  const kept = (await readdir(triad.at(2))).filter((name) => name.includes('.replaced-'));
  expect(await readFile(`${own}.replaced-${kept.length}`, 'utf8')).toBe(main);
});

it('loads a new version without a question, and says what undoing that means', { timeout }, async () => {
  const old = await sign('old', current);
  const next = await sign('next', [{ ...current[0], version: '13.0' }, ...current.slice(1)], ['old']);
  await triad.lic('reload', old);
  const added = await triad.lic('license', 'add', next);
  expect(added).toMatchObject({ code: 0, stderr: '' });
  expect(added.stdout).toMatch(/^compare +13.0 +20 +20 +0 +takes over from 12.0$/m);
  const { stdout, stderr } = await triad.lic('reload', old, '--dry-run');
  expect(stdout).toContain("in this month's usage statement for the vendor");
  expect(stderr).toContain('INCIDENT');
  expect(stderr).not.toContain('lic license add');
  // A server that still writes its file would disturb the removal of the directory.
  for (const rank of [1, 2, 3]) {
    const [own = ''] = (await triad.config(rank)).license;
    await until('the server has rewritten its file', async () => (await readFile(own, 'utf8')).includes('"13.0"'));
  }
});

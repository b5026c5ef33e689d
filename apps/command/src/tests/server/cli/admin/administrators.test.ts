import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import type { Connection } from '@lic/interfaces';
import { LicProcess } from '@lic/support/lic-process';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { InProcessTriad } from '../../../../testing/in-process-triad.ts';
import { lic } from '../../../../testing/lic.ts';
import { tamperingRelay } from '../../../../testing/tampering-relay.ts';

let triad: InProcessTriad;
/** The address of the only server. */
let server: string;

beforeAll(async () => {
  triad = await InProcessTriad.start([{ name: 'compare', version: '12.0', count: 1 }], {}, { isSingle: true });
  server = triad.addresses[0]!;
  const added = await triad.lic('admin', 'add', 'root', '--role', 'admin', '-o', secretOf('root'));
  expect(added).toMatchObject({ code: 0 });
});

afterAll(() => triad[Symbol.asyncDispose]());

const secretOf = (name: string): string => triad.folder.at(`${name}.secret`);
const at = (servers: readonly string[], name = 'root'): string[] => [
  ...['--servers', servers.join(), '--dir', triad.folder.path],
  ...['--token-file', secretOf(name)],
];
const isValid = async (name: string): Promise<boolean> =>
  (await lic('admin', 'list', ...at([server], name))).code === 0;
const loseAnswer = (client: Connection): void => client.abort();
const refuse =
  (code: string, details = {}) =>
  (client: Connection, { id }: { readonly id?: number }): void =>
    void client.send(JSON.stringify({ t: 'error', id, code, message: `${code}.`, retryable: true, details }));

/** Saves the secret at the end of this output, and says whether it is valid. */
async function isPrintedValid(name: string, output: string): Promise<boolean> {
  await writeFile(secretOf(name), /^[\w-]{43}$/m.exec(output)?.[0] ?? 'none');
  return isValid(name);
}

describe('lic admin add', () => {
  it.each([
    ['the connection ends', loseAnswer],
    ['leadership is lost', refuse('UNKNOWN')],
    ['the link to the leader ends', refuse('ADMIN_FAILED', { reason: 'PEER_UNREACHABLE' })],
    ['the leader does not answer', refuse('ADMIN_FAILED', { reason: 'PEER_TIMEOUT' })],
  ])('keeps the new secret and says what to do if %s', async (name, adminAnswer) => {
    await using relay = await tamperingRelay(server, { adminAnswer });
    const { code, stdout } = await lic(
      'admin',
      'add',
      'ann',
      '-o',
      secretOf(name),
      '--json',
      ...at([relay.address, server]),
    );
    expect(await isValid(name)).toBe(true);
    expect([code, JSON.parse(stdout)]).toMatchObject([
      1,
      {
        ok: false,
        message: expect.stringContaining(`lic admin list --token-file '${secretOf(name)}'`) as string,
        details: { outcome: 'unknown', secretFile: secretOf(name) },
      },
    ]);
  });

  it('prints the new secret if the answer is lost and there is no file', async () => {
    await using relay = await tamperingRelay(server, { adminAnswer: loseAnswer });
    const { code, stdout, stderr } = await lic('admin', 'add', 'ben', ...at([relay.address]));
    expect([code, stderr]).toEqual([1, expect.stringContaining('may have been applied')]);
    expect(await isPrintedValid('ben', stdout)).toBe(true);
  });

  it('prints the new secret if it is interrupted while it waits', { tags: 'slow' }, async () => {
    await using relay = await tamperingRelay(server, { adminAnswer: () => command.signal('SIGINT') });
    await using command: LicProcess = new LicProcess('admin', 'add', 'cem', ...at([relay.address]));
    expect(await command.ended()).toBe(1);
    expect(command.lines.join('\n')).toContain('INTERRUPTED');
    expect(await isPrintedValid('cem', command.lines.join('\n'))).toBe(true);
  });

  it('leaves no file if nothing has changed for certain, and never replaces one', { tags: 'slow' }, async () => {
    const add = (file: string, servers: readonly string[]) =>
      lic('admin', 'add', 'root', '-o', secretOf(file), ...at(servers));
    expect((await add('refused', [server])).stderr).toContain('is the last administrator');
    await using busy = await tamperingRelay(server, { admin: refuse('BUSY') });
    expect((await add('refused', [busy.address])).stderr).toContain('(BUSY)');
    expect(existsSync(secretOf('refused'))).toBe(false);
    const before = await readFile(secretOf('root'), 'utf8');
    expect((await add('root', [server])).code).not.toBe(0);
    expect(await readFile(secretOf('root'), 'utf8')).toBe(before);
  });
});

describe('an administrative command', () => {
  const undrains = async (): Promise<number> => {
    const { stdout } = await lic('report', '--acts', '--json', ...at([server]));
    return (JSON.parse(stdout) as { acts: { verb: string }[] }).acts.filter(({ verb }) => verb === 'undrain').length;
  };

  it('goes to the next server after BUSY, but not once it may have been carried out', { tags: 'slow' }, async () => {
    await using busy = await tamperingRelay(server, { admin: refuse('BUSY') });
    await using lossy = await tamperingRelay(server, { adminAnswer: loseAnswer });
    expect(await lic('undrain', 'lic1', ...at([busy.address, server]))).toMatchObject({ code: 0 });
    const lost = await lic('undrain', 'lic1', ...at([busy.address, lossy.address, server]));
    expect([lost.code, lost.stderr]).toEqual([1, expect.stringContaining('may have been applied')]);
    await until('both acts are recorded', async () => (await undrains()) >= 2 || undefined);
    expect(await undrains()).toBe(2);
  });

  it('reports BUSY rather than that the other servers refuse the token', async () => {
    await using busy = await tamperingRelay(server, { admin: refuse('BUSY') });
    await using other = await tamperingRelay(server, { admin: refuse('UNAUTHORIZED') });
    expect((await lic('time', ...at([busy.address, other.address]))).stderr).toContain('(BUSY)');
  });
});

it.each(['add ann', 'list', 'remove ann', 'require on'])('own servers refuse lic user %s', async (command) => {
  const { code, stderr } = await lic('user', ...command.split(' '), ...at([server]));
  expect(code).toBe(1);
  expect(stderr).toContain('Personal keys apply only to seats hosted by the vendor');
});

it.each([
  ['lic1', 'SAME_INSTANCE'],
  ['1', 'SAME_INSTANCE'],
  ['2', 'NOT_THIS_SERVER'],
])('lic repair %s --join is sent only to the server with that name or rank', async (named, reason) => {
  const { stdout } = await lic('repair', named, '--join', 'lic1', '--json', ...at([server]));
  expect(JSON.parse(stdout)).toMatchObject({ ok: false, details: { reason } });
});

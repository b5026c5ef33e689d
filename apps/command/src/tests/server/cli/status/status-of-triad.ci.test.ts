import { rename, writeFile } from 'node:fs/promises';
import { loadOrMakeIdentity } from '@lic/common/src/keys/key-files.ts';
import { LicError, type TransportFactory } from '@lic/interfaces';
import { freeBasePort } from '@lic/support/free-ports';
import { tcp } from '@lic/transport-tcp';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { InProcessTriad } from '../../../../testing/in-process-triad.ts';
import { lic } from '../../../../testing/lic.ts';

const timeout = 90_000;
const { names } = InProcessTriad;
const compare = { name: 'compare', version: '12.0', count: 40 };
const inDays = (days: number): string => `${new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 19)}Z`;

let triad: InProcessTriad;
beforeAll(async () => {
  triad = await InProcessTriad.start([compare]);
}, timeout);
afterAll(() => triad[Symbol.asyncDispose](), timeout);

async function load(...features: readonly object[]): Promise<string> {
  const file = await triad.sign(features);
  expect(await triad.lic('reload', file)).toMatchObject({ code: 0 });
  return file;
}

const shown = async (): Promise<string> => (await triad.lic('status')).stdout;

describe('on three servers', { timeout }, () => {
  it('status shows names with the token of one server while clients are busy', async () => {
    await using client = triad.client('ann');
    await client.checkout('compare');
    const done = new AbortController();
    const busy = (async () => {
      while (!done.signal.aborted) await (await client.checkout('compare')).checkin();
    })();
    const texts = [];
    for (const name of names) {
      const token = triad.folder.at(name, 'data', 'admin.token');
      texts.push((await triad.lic('status', '--token-file', token)).stdout);
    }
    done.abort();
    await busy;
    for (const text of texts) expect(text).toMatch(/compare +1 +ann +desk/);
  });

  it('status says why the leader changed, and blames no firewall for a client that has just been relayed', async () => {
    const { servers } = await triad.inSync();
    const next = servers.find(({ state }) => state === 'standby');
    const barred: TransportFactory = (context) => {
      const real = tcp()(context);
      const refusal = new LicError('DIAL_REFUSED', 'barred', { retryable: true });
      return {
        schemes: real.schemes,
        listen: (address, options) => real.listen(address, options),
        dial: (address, options) =>
          next?.addresses.includes(address) ? Promise.reject(refusal) : real.dial(address, options),
      };
    };
    await using client = triad.client('ann', barred);
    await client.checkout('compare');
    expect(await triad.lic('transfer', next?.name ?? '')).toMatchObject({ code: 0 });
    await triad.until('a relayed client', (report) => report.servers.some(({ relays }) => relays === 1));
    const text = await shown();
    expect(text).toMatch(/^Since .* UTC, because an administrator transferred control from lic\d\.$/m);
    expect(text).not.toContain('firewall');
  });

  it('reload prints what it changes, and needs --yes only where grants end', async () => {
    await using client = triad.client('ann');
    await Promise.all([client.checkout('compare'), client.checkout('compare')]);
    const smaller = await triad.lic('reload', await triad.sign([{ ...compare, count: 1 }]));
    expect(smaller).toMatchObject({ code: 0, stdout: expect.stringContaining('1 over the limit') });

    const without = await triad.lic('reload', await triad.sign([{ ...compare, name: 'merge' }]), '--json');
    expect(JSON.parse(without.stdout)).toMatchObject({ ok: false, code: 'NOT_CONFIRMED', grantsEnding: 2 });
    const expired = await triad.sign([{ ...compare, expiresAt: '2020-12-31' }]);
    const asked = await triad.lic('reload', expired);
    expect(asked).toMatchObject({ code: 2, stderr: expect.stringContaining('--yes') });
    expect(asked.stdout).toMatch(/would revoke 2 grants.*its grants are revoked\n {2}ann@desk holds 1 of compare/s);
    expect((await triad.status()).grants).toMatchObject([{ state: 'active' }, { state: 'active' }]);

    expect((await triad.lic('reload', expired, '--yes')).stdout).toMatch(/is now active.*ann@desk holds/s);
    expect((await triad.status()).grants).toEqual([]);
  });

  it.each([
    [
      { expiresAt: '2020-12-31' },
      /^All features have expired.*can't be checked out: compare 12\.0 \(2020-12-31 UTC\)/s,
    ],
    [
      { startsAt: '2999-01-01' },
      /^The licensed period has not started.*FEATURE_GAP.* no seats until 2998-12-31, then 40/s,
    ],
  ])('status fails and has no free seats with %o', async (period, text) => {
    await load({ ...compare, ...period });
    expect(await triad.lic('status')).toMatchObject({ code: 1, stdout: expect.stringMatching(text) });
    expect((await triad.status()).pools).toMatchObject([{ count: 40, free: 0 }]);
  });

  it('status shows a renewal with fewer seats, and a denial does not promise more by it', async () => {
    const running = triad.folder.at('running.lic');
    await rename(await triad.sign([{ ...compare, count: 2, expiresAt: '2998-12-31' }]), running);
    const renewal = await triad.sign([{ ...compare, count: 1, startsAt: '2999-01-01' }]);
    expect(await triad.lic('reload', running, renewal, '--yes')).toMatchObject({ code: 0 });
    expect(await shown()).toMatch(/^compare .* 2 seats until 2998-12-31, then 1 permanently$/m);
    expect(await shown()).toMatch(/^Setting for users: [A-Z]+_LICENSE_SERVERS=\w+:\/\/\S+:\d+$/m);
    await using client = triad.client('ann');
    await client.checkout('compare', { count: 2 });
    for (const command of [['checkout'], ['checkout', '--wait', '0.1'], ['explain']]) {
      const { stdout, stderr } = await triad.lic(...command, 'compare');
      expect(stdout + stderr).toContain('License limit: ');
      expect(stdout + stderr).not.toContain('more seats');
    }
  });

  it('inspect shows all terms, with the counts and last days of status, and import says that days count in UTC', async () => {
    const file = await load(
      {
        ...compare,
        expiresAt: '2999-12-31',
        sharedBy: ['user', 'host'],
        borrow: { longestSeconds: 604_800, countMax: 2 },
      },
      { ...compare, name: 'merge', expiresAt: '2999-01-01T00:00:00Z', named: { changesMax: 3, per: 'month' } },
      { ...compare, name: 'render', metered: 'month' },
    );
    const { stdout } = await lic('inspect', file);
    for (const text of [stdout, await shown()])
      expect(text).toMatch(
        /compare .* 2999-12-31 UTC\nmerge .* 40 named .* 2998-12-31 UTC\nrender .* 40 units a month /,
      );
    expect(stdout).toContain('compare 12.0: up to 2 may be borrowed, for at most 7 d');
    expect(stdout).toContain('compare 12.0: checkouts with the same user and host share a seat');
    expect(stdout).toContain('merge 12.0: each seat belongs to a named user; up to 3 may be reassigned each month');
    await writeFile(triad.folder.at('flex.lic'), 'FEATURE compare acme 12.0 31-dec-2999 40 SIGN=0\n');
    expect((await lic('import', 'flexnet', triad.folder.at('flex.lic'))).stderr).toContain('expires at 24:00 UTC');
  });

  it('status and each log name expiring features, and a restart after reloads accepts the license file', async () => {
    await load(...[-1, 0.5, 6, 29, 40].map((days, at) => ({ ...compare, name: `f${at}`, expiresAt: inDays(days) })));
    await Promise.all(names.map((name) => triad.stop(name)));
    triad.warnings.length = 0;
    await Promise.all(names.map((name) => triad.start(name)));
    const stages = ["can't be checked out: f0", 'within a day: f1', 'within 7 days: f2', 'within 30 days: f3'];
    const expected = stages.map((words): unknown => expect.stringContaining(words));
    expect((await triad.inSync()).notices).toEqual(expected);
    const logged = (name: string) =>
      triad.warnings.filter((line) => line.startsWith(name) && /license file|These features/.test(line));
    await expect.poll(() => names.map(logged), { timeout: 60_000 }).toEqual([expected, expected, expected]);
    await load(compare);
  });

  it('status says that nothing listens at the address of a server, whether or not that server is the leader', async () => {
    await triad.stop('lic1');
    await triad.start('lic1', { listen: [`tcp://127.0.0.1:${await freeBasePort()}`] });
    const warning = `! lic1: The server is running, but is not accepting connections at ${triad.prepared.servers[0]?.addresses[0]}`;
    await expect.poll(shown, { timeout: 60_000, interval: 300 }).toContain(warning);
    await expect.poll(() => triad.lic('transfer', 'lic1'), { timeout: 60_000 }).toMatchObject({ code: 0 });
    await expect.poll(shown, { timeout: 60_000 }).toMatch(/^Degraded: lic1 .*! lic1: The server is running, but/s);
    await triad.stop('lic1');
    await triad.start('lic1');
    expect((await triad.inSync()).noticeDetails).toEqual([]);
  });

  it('status shows no missing rank while the leader is replaced', async () => {
    const { inControl } = await triad.inSync();
    const { publicKey: key } = await loadOrMakeIdentity(triad.folder.at('new'));
    const address = `tcp://127.0.0.1:${await freeBasePort()}`;
    const servers = triad.prepared.license.servers.map((server) =>
      server.rank === inControl ? { ...server, name: 'lic4', key, address } : server,
    );
    expect(await triad.lic('reload', await triad.sign([compare], servers))).toMatchObject({ code: 0 });
    expect(await shown()).toMatch(/^Degraded: (a server that is being replaced|lic\d \(rank \d\)) is in control/);
  });
});

import { parsePolicy } from '@lic/core/internal/policy-text';
import { LedgerFixture } from '@lic/core/internal/testing';
import { errorMessage } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { cautionsOf } from '../policy/policy-cautions.ts';
import { previewedPoolsMax } from './grant-previews.ts';
import { remove, return as returnBorrow, revoke } from './grant-verbs.ts';
import { name } from './named-seat-verbs.ts';
import type { VerbContext } from './verbs.ts';

const ann = { user: 'ann', host: 'desk' };

function contextOf(fixture: LedgerFixture): VerbContext {
  return {
    ledger: fixture.ledger,
    commit: async (command: Parameters<LedgerFixture['run']>[0]) => fixture.reply(command),
    borrows: { giveBack: async (borrow: string) => fixture.reply({ kind: 'return', borrow }) },
    adminHooks: {},
    runtime: createVirtualWorld({ seed: 1 }).runtime('server'),
    freeInMs: () => 60_000,
  } as unknown as VerbContext;
}

it('a revocation says that a shared seat stays in use, unless it ends all sharers', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 5, sharedBy: ['user'] }]);
  const grants = [fixture.client('one', ann).take('cad')];
  fixture.client('two', ann).take('cad');
  const revoked = await revoke(contextOf(fixture), { verb: 'revoke', grants, reason: '' }, 'olga');
  expect(revoked.message).toBe('The grant is ending. 1 seat stays in use by other checkouts or borrows.');
  fixture.run({ kind: 'settle', grants });
  expect(fixture.pool('cad')?.inUse).toBe(1);

  fixture.client('three', ann).take('cad');
  const second = [...fixture.ledger.grants()].map(({ id }) => id);
  const all = await revoke(contextOf(fixture), { verb: 'revoke', grants: second, reason: '' }, 'olga');
  expect(all.message).toContain('The seats will be freed');
});

it('a revocation says which seats stay in use, and when the others are freed', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 5, sharedBy: ['user'] }]);
  const grants = [fixture.client('one', ann).take('cad', { count: 3 })];
  fixture.client('two', ann).take('cad');
  const { message } = await revoke(contextOf(fixture), { verb: 'revoke', grants, reason: '' }, 'olga');
  expect(message).toMatch(/1 seat stays in use .* The other seats will be freed/);
});

it('a return says that the seats are free immediately', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 5, borrow: { longestSeconds: 86_400, countMax: 2 } }]);
  fixture.client('one', ann).borrow('cad');
  const [{ id = '' } = {}] = fixture.ledger.grants();
  const { message } = await returnBorrow(contextOf(fixture), { verb: 'return', borrow: id }, 'olga');
  expect(message).toContain('The seats are now free.');
});

it('a return says that seats linger', async () => {
  const borrow = { longestSeconds: 86_400, countMax: 2 };
  const fixture = new LedgerFixture([{ name: 'cad', count: 5, sharedBy: ['user', 'host'], lingerSeconds: 60, borrow }]);
  const client = fixture.client('one', ann);
  client.borrow('cad');
  const [{ id = '' } = {}] = fixture.ledger.grants();
  client.checkin(client.take('cad'));
  const { message } = await returnBorrow(contextOf(fixture), { verb: 'return', borrow: id }, 'olga');
  expect(message).toContain('1 seat stays in use until the linger time is over.');
  expect(fixture.pool('cad')?.inUse).toBe(1);
});

it('freeing a named seat promises it to others only if a reassignment is left', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1, named: { changesMax: 1, per: 'year' } }]);
  const free = async (user: string) =>
    (await name(contextOf(fixture), { verb: 'name', feature: 'cad', free: user }, 'olga')).message;
  fixture.run({ kind: 'name', feature: 'cad', user: 'ann' });
  expect(await free('ann')).toContain('available to the next user');
  expect(fixture.reply({ kind: 'name', feature: 'cad', user: 'bob' }).kind).toBe('ok');
  expect(await free('bob')).toContain('no other user can get the seat');
  expect(fixture.client('cy').checkout('cad').kind).toBe('denied');
});

it('a reassignment that is left for another version does not count', async () => {
  const versions = ['1.0', '2.0'].map((version) => ({ name: 'cad', version, count: 1 }));
  const fixture = new LedgerFixture(versions.map((one) => ({ ...one, named: { changesMax: 1, per: 'year' } })));
  const seat = { feature: 'cad', version: '2.0' };
  for (const change of [{ user: 'ann' }, { free: 'ann', user: 'bob' }])
    fixture.run({ kind: 'name', ...seat, ...change });
  const { message } = await name(contextOf(fixture), { verb: 'name', ...seat, free: 'bob' }, 'olga');
  expect(message).toContain('no other user can get the seat');
});

it('the preview of a policy cautions about idle limits, and about a queued checkout that reservations end', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 2 }]);
  const grant = fixture.client('one').take('cad');
  const text = 'policy: 1\nfeatures:\n  cad: { idle: 1h, reserve: [{ user: boss, count: 1 }] }';
  const document = parsePolicy(text);
  fixture.client('two').checkout('cad', { count: 2, waitMs: 60_000 });
  expect(fixture.pool('cad')?.queued).toBe(1);
  expect(cautionsOf(fixture.ledger, document)).toEqual([
    expect.stringContaining('idle limits'),
    expect.stringContaining('queued checkout is denied'),
  ]);

  fixture.run({ kind: 'policy', text, document });
  expect(fixture.pool('cad')?.queued).toBe(0);
  expect(fixture.ledger.idleMsFor(grant)).toBe(3_600_000);
  expect(cautionsOf(fixture.ledger, document)).toEqual([]);
});

it.each([
  ['removes the idle limit', 'cad: { max: [{ user: bob, count: 1 }] }', []],
  ['keeps the idle limit', 'cad: { idle: 1h, max: [{ user: bob, count: 1 }] }', []],
  ['changes the idle limit', 'cad: { idle: 2h }', [expect.stringContaining('idle limits')]],
  ['reserves seats', 'cad: { reserve: [{ user: boss, count: 1 }] }', [expect.stringContaining('queued checkout')]],
  ['restricts the overdraft', 'cad: { overdraft: 0 }', [expect.stringContaining('queued checkout')]],
])('the preview cautions only about what applies if a policy %s', (_, rules, cautions) => {
  const textOf = (features: string) => `policy: 1\nfeatures:\n  ${features}`;
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const text = textOf('cad: { idle: 1h }');
  fixture.run({ kind: 'policy', text, document: parsePolicy(text) });
  fixture.client('one').take('cad');
  fixture.client('two').checkout('cad', { waitMs: 60_000 });
  expect(cautionsOf(fixture.ledger, parsePolicy(textOf(rules)))).toEqual(cautions);
});

describe('a dry run', () => {
  const outcome = (freed: number, text: RegExp) => ({ freed, text: expect.stringMatching(text) });
  const inUse = ({ ledger }: LedgerFixture): number => ledger.pools().reduce((sum, pool) => sum + pool.inUse, 0);

  /** The message or the refusal of a dry run, which must change nothing. */
  async function preview({ ledger }: LedgerFixture, run: () => Promise<{ message: string }>): Promise<string> {
    const before = ledger.hash();
    const text = await run().then(
      ({ message }) => message,
      (error: unknown) => `Refused: ${errorMessage(error)}`,
    );
    expect(ledger.hash()).toBe(before);
    return text;
  }

  /** The preview for the oldest grant or borrow, and the seats that the ledger then frees. */
  async function endOldest(fixture: LedgerFixture): Promise<{ readonly text: string; readonly freed: number }> {
    const [{ id = '', state = '' } = {}] = fixture.ledger.grants();
    const context = contextOf(fixture);
    const end = (dryRun: boolean) =>
      state === 'borrowed'
        ? returnBorrow(context, { verb: 'return', borrow: id, dryRun }, 'olga')
        : revoke(context, { verb: 'revoke', grants: [id], reason: '', dryRun }, 'olga');
    const text = await preview(fixture, () => end(true));
    const before = inUse(fixture);
    await end(false);
    fixture.run({ kind: 'settle', grants: [id] });
    return { text, freed: before - inUse(fixture) };
  }

  it('counts only the seats that no other checkout shares', async () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 5, sharedBy: ['user'] }]);
    for (const [at, count] of [3, 1, 1].entries()) fixture.client(`c${at}`, ann).take('cad', { count });
    expect(await endOldest(fixture)).toEqual(outcome(2, /2 seats will be freed.* 1 seat is shared/));
    expect(await endOldest(fixture)).toEqual(outcome(0, /No seat will be freed\. 1 seat is shared/));
    expect(await endOldest(fixture)).toEqual(outcome(1, /^The application that ann .* 1 seat will be freed [^.]+\.$/));
  });

  it('counts tokens', async () => {
    const tokens = [{ name: 'mesh', version: '1.0', tokens: 30 }];
    const fixture = new LedgerFixture([{ name: 'units', count: 100, tokens }]);
    fixture.client('one').take('mesh');
    expect(await endOldest(fixture)).toEqual(outcome(30, /30 tokens of units \S+ will be freed/));
  });

  it('counts the unused seats of a booking, whose checkouts continue', async () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 5 }]);
    const booking = 'a'.repeat(64);
    fixture.client('job').take('cad', { count: 3, booking, book: true });
    fixture.client('step').take('cad', { booking });
    expect(await endOldest(fixture)).toEqual(outcome(2, /drawn from it continue\. 2 seats will be freed/));
    expect(await endOldest(fixture)).toEqual(outcome(1, /do not return to their booking/));
  });

  it('says that a pool stays full after its license has shrunk', async () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 2 }]);
    for (const one of ['one', 'two']) fixture.client(one).take('cad');
    fixture.install([{ name: 'cad', count: 1 }]);
    expect((await endOldest(fixture)).text).toContain('no one else can check out');
    expect(fixture.client('three').checkout('cad').kind).toBe('denied');
    expect((await endOldest(fixture)).text).not.toContain('no one else can check out');
  });

  it('of a removal covers all checkouts of the holder, and lists a limited number of features', async () => {
    const features = Array.from({ length: previewedPoolsMax + 2 }, (_, at) => ({ name: `f${at}`, count: 2 }));
    const fixture = new LedgerFixture(features);
    for (const feature of features) fixture.client(feature.name, ann).take(feature.name);
    fixture.client('other', { ...ann, host: 'lab' }).take('f0');
    const request = { verb: 'remove', holder: ann, reason: '', dryRun: true } as const;
    expect(await preview(fixture, () => remove(contextOf(fixture), request, 'olga'))).toMatch(
      /^12 checkouts will be revoked.* 1 seat of f0 \S+ will be freed.* affects 2 more features\.$/,
    );
  });

  it('follows the limit of early returns', async () => {
    const borrow = { longestSeconds: 86_400, countMax: 2, returnsMax: 1, returnsPer: 'month' } as const;
    const fixture = new LedgerFixture([{ name: 'cad', count: 5, borrow }]);
    for (const one of ['one', 'two']) fixture.client(one).borrow('cad');
    expect(await endOldest(fixture)).toEqual(outcome(1, /1 seat will be freed immediately.*leaves 0 early returns/));
    expect(await endOldest(fixture)).toEqual(outcome(0, /^Refused: .*early return/));
  });

  it('says who can get a named seat, and is refused where the change is', async () => {
    const fixture = new LedgerFixture([{ name: 'cad', count: 1, named: { changesMax: 1, per: 'year' } }]);
    fixture.client('one', ann).take('cad');
    expect(await endOldest(fixture)).toEqual(outcome(1, /1 seat will stay assigned to its named user/));
    fixture.client('two', ann).take('cad');
    for (const [change, text] of [
      [{ user: 'bob' }, /^Refused: /],
      [{ user: 'Ann' }, /^Ann already has a seat .* Nothing will change/],
      [{ free: 'cy' }, /^Refused: cy is not a named user/],
      [{ free: 'ann', user: 'bob' }, /^ann will lose .* 1 checkout will .* bob will get .* leaves 0 in this period/],
      [{ free: 'bob' }, /only bob can get the seat/],
      [{ user: 'cy' }, /^Refused: /],
      [{ user: 'bob' }, /^bob will get a seat of cad \S+ that no one else can use\.$/],
    ] as const) {
      const request = { verb: 'name', feature: 'cad', ...change } as const;
      const said = await preview(fixture, () => name(contextOf(fixture), { ...request, dryRun: true }, 'olga'));
      expect(said).toMatch(text);
      expect(fixture.reply({ kind: 'name', feature: 'cad', ...change }).kind === 'rejected').toBe(
        said.startsWith('Refused'),
      );
    }
  });
});

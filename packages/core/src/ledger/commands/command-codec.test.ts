import { generatedInput } from '@lic/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import { initializeCommand, LedgerFixture } from '../testing/ledger-fixture.ts';
import { decodeCommand, encodeCommand } from './command-codec.ts';

const fixture = () => new LedgerFixture([{ name: 'compare', count: 1 }]);
const bytesOf = (text: string) => new TextEncoder().encode(text);

describe('a command in the log', () => {
  it('round-trips', () => {
    const open = initializeCommand([{ name: 'compare', count: 1 }]);
    expect(decodeCommand(encodeCommand(open))).toEqual(open);
  });

  it('keeps its bytes while others are written, small and large ones', { tags: 'slow' }, () => {
    const commands = Array.from({ length: 300 }, (_, at) => {
      return { kind: 'settle', at, grants: Array.from({ length: at }, () => `é${at}`) } as const;
    });
    expect(commands.map(encodeCommand).map(decodeCommand)).toEqual(commands);
  });

  it('may have fields of later versions', () => {
    expect(decodeCommand(bytesOf('{"kind":"tick","at":5,"later":true}'))).toMatchObject({ kind: 'tick', at: 5 });
  });

  it.each([
    ['{"kind":"tick"}', 'at'],
    ['{"kind":"tick","at":-1}', 'at'],
    ['{"kind":"tick","at":1e300}', 'at'],
    ['{"kind":"settle","at":1,"grants":["g1",2]}', 'grants'],
    ['{"kind":"drain","at":1,"server":"s","on":1}', 'on'],
    ['{"kind":"disconnect","at":1,"session":"short","epoch":1}', 'session'],
    ['{"kind":"assign","at":1,"entry":"q1","epoch":1.5}', 'epoch'],
    ['{"kind":"return","at":1,"borrow":7}', 'borrow'],
    [`{"kind":"acceptBorrow","at":1,"borrow":"b12"}`, 'borrow'],
    [
      `{"kind":"acceptBorrow","at":1,"borrow":"${'b'.repeat(22)}","user":"u","host":"h","feature":"f","version":"1","count":0}`,
      'count',
    ],
  ])('%s names its bad field', (text, field) => {
    expect(() => decodeCommand(bytesOf(text))).toThrow(
      expect.objectContaining({ code: 'BAD_COMMAND', details: expect.objectContaining({ field }) }),
    );
  });

  it('must have names that UTF-8 can encode, or a snapshot could not be restored', () => {
    const on = fixture();
    const command = on.client('a').checkoutCommand('compare');
    const opening = { secretHash: '0'.repeat(64), user: '\ud800', host: 'h' };
    expect(on.reply({ ...command, opening })).toMatchObject({ kind: 'rejected', code: 'BAD_COMMAND' });
    expect(on.reply({ ...command, opening: { ...opening, user: '🙂' } })).toMatchObject({ kind: 'granted' });
  });
});

describe('garbage in the log', () => {
  const state = (on: LedgerFixture) => [on.ledger.hash(), on.ledger.summary()];

  it('is rejected, whatever the bytes; nothing changes', () => {
    const on = fixture();
    const before = state(on);
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        expect(on.ledger.apply(2, bytes).reply).toMatchObject({ kind: 'rejected', code: 'BAD_COMMAND' });
      }),
    );
    expect(state(on)).toEqual(before);
  });

  it('does not throw for an empty id either', () => {
    expect(fixture().reply({ kind: 'return', borrow: '' })).toEqual({ kind: 'ok' });
  });

  it('generated input: never throws, whatever the values', { tags: 'slow' }, () => {
    const kinds = ['open', 'install', 'checkout', 'cancel', 'checkin', 'resume', 'goodbye', 'acknowledge', 'reclaim'];
    const others = [
      'assign',
      'settle',
      'disconnect',
      'revoke',
      'drain',
      'acceptTime',
      'clock',
      'resetTime',
      'raiseVersion',
      'borrow',
      'return',
      'acceptBorrow',
      'tick',
      'opened',
      '__proto__',
    ];
    const id = fc.constantFrom('a'.repeat(22), 'b'.repeat(22));
    const number = fc.oneof(fc.constantFrom(0, 1, 2, -0, 1e16, 0.5), fc.double());
    const value = fc.oneof(
      fc.jsonValue(),
      id,
      number,
      fc.constant('0'.repeat(64)),
      fc.array(fc.constantFrom('g1', 'g3', 'q2')),
    );
    const names = [
      'at',
      'session',
      'seq',
      'awaited',
      'attempt',
      'epoch',
      'feature',
      'version',
      'count',
      'waitMs',
      'ranMs',
      'toMs',
      'grant',
      'grants',
    ];
    const more = [
      'checkoutSeq',
      'entry',
      'secretHash',
      'request',
      'silentMs',
      'reason',
      'server',
      'on',
      'ledgerVersion',
      'license',
      'borrow',
      'untilMs',
      'sinceMs',
      'user',
      'host',
    ];
    const fields = Object.fromEntries([...names, ...more].map((name) => [name, value]));
    const likely = fc.record({
      at: fc.nat(),
      session: id,
      seq: fc.constantFrom(1, 2, 3),
      awaited: fc.constant(1),
      attempt: fc.constant(1),
    });
    const opening = fc.record({ secretHash: fc.constant('0'.repeat(64)), user: fc.string(), host: fc.string() });
    const command = fc
      .tuple(
        fc.constantFrom(...kinds, ...others),
        fc.record(fields, { requiredKeys: [] }),
        fc.option(likely),
        fc.option(opening),
      )
      .map(([kind, some, usual, begins]) => ({
        ...some,
        ...usual,
        ...(begins === null ? {} : { opening: begins }),
        kind,
      }));
    const on = fixture();
    fc.assert(
      fc.property(fc.array(command, { maxLength: 20 }), (commands) => {
        for (const one of commands) on.ledger.apply(2, bytesOf(JSON.stringify(one)));
      }),
      generatedInput(process.env, 100),
    );
    expect(on.ledger.hash()).toMatch(/^[0-9a-f]{32}$/);
  });
});

describe('the bounds of a field', () => {
  const part = { kind: 'policyPart', revision: 'first', data: '' };
  const checkout = fixture().client('ann').checkoutCommand('compare');

  it.each<[string, object, unknown[], unknown[]]>([
    ['part', part, [0, ledgerLimits.policyPartsMax - 1], [-1, 0.5, ledgerLimits.policyPartsMax]],
    ['step', { kind: 'clock', ranMs: 0 }, ['start', 'agreed', 'accepted'], ['guessed']],
    ['label', checkout, ['x'.repeat(ledgerLimits.labelCharsMax)], ['', 7, 'x'.repeat(ledgerLimits.labelCharsMax + 1)]],
  ])('hold for "%s"', (field, command, valid, invalid) => {
    const decoding = (value: unknown) => () =>
      decodeCommand(bytesOf(JSON.stringify({ ...command, at: 0, [field]: value })));
    for (const value of valid) expect(decoding(value)).not.toThrow();
    for (const value of invalid) expect(decoding(value)).toThrow(`"${field}"`);
  });
});

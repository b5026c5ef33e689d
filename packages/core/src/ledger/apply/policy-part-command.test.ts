import { commandBytesMax } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { parsePolicy } from '../../policy/parse-policy.ts';
import { encodeCommand } from '../commands/command-codec.ts';
import { policyCommands } from '../commands/policy-commands.ts';
import { policyPartsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { createLedger } from '../create-ledger.ts';
import { initializeCommand, LedgerFixture, startMs, type Unstamped } from '../testing/ledger-fixture.ts';

const features = [{ name: 'cad', count: 3 }];
const rules = 'policy: 1\nfeatures: { cad: { exclude: [{ user: eve }] } }\n';
const document = parsePolicy(rules);
// A surrogate pair lies across the end of the first part, and JSON needs six bytes for each control character.
const text = `${`${rules}#`.padEnd(ledgerLimits.policyPartCharsMax - 1)}😀`.padEnd(400_001, '\u0001');
const commands = policyCommands(text, document, 'long');
const earlier = commands.slice(0, -1);
const last = commands.at(-1)!;

it('is not used for a policy that earlier ledger versions accept', () => {
  expect(policyCommands(rules, document, 'short')).toEqual([{ kind: 'policy', text: rules, document }]);
});

it('changes nothing before the last part, and then records the whole text', () => {
  const fixture = new LedgerFixture(features);
  for (const command of earlier) expect(fixture.run(command)).toMatchObject({ reply: { kind: 'ok' }, lines: [] });
  expect(fixture.ledger.policy()).toBeNull();
  const { lines } = fixture.run(last);
  expect(lines.map(({ line }) => JSON.parse(line).text === text)).toEqual([true]);
  expect(fixture.client('eve', { user: 'eve' }).checkout('cad')).toMatchObject({ denial: { code: 'EXCLUDED' } });
  expect(Math.max(...fixture.log.map(({ length }) => length))).toBeLessThan(commandBytesMax);
});

it('continues from a snapshot between two parts, with the work of `prepare`', async () => {
  const fixture = new LedgerFixture(features);
  const before = fixture.ledger.hash();
  for (const command of earlier) fixture.run(command);
  expect(fixture.ledger.hash()).not.toBe(before);
  const restored = createLedger({
    verifyLicense: () => {},
    runInSlices: async (work) => {
      while (work.next().done !== true) await Promise.resolve();
    },
  });
  await restored.restore(fixture.ledger.snapshot());
  fixture.run(last);
  await restored.prepare(fixture.log.at(-1)!);
  restored.apply(fixture.index, fixture.log.at(-1)!);
  expect(restored.hash()).toBe(fixture.ledger.hash());
  expect(restored.policy()?.text === text).toBe(true);
});

it('rejects a part that does not follow the stored ones, and lets a first part begin again', () => {
  const fixture = new LedgerFixture(features);
  expect(fixture.reply(last)).toMatchObject({ code: 'BAD_COMMAND' });
  for (const command of policyCommands(text, document, 'other').slice(0, -1)) fixture.run(command);
  expect(fixture.reply(last)).toMatchObject({ code: 'BAD_COMMAND' });
  for (const command of commands) expect(fixture.reply(command)).toEqual({ kind: 'ok' });
  expect(fixture.reply(last)).toMatchObject({ code: 'BAD_COMMAND' });
});

it.each(['{', '{"rules":[]}'])('rejects parts whose rules are %s', (data) => {
  const fixture = new LedgerFixture(features);
  const reply = fixture.reply({ kind: 'policyPart', revision: 'bad', part: 0, data, textChars: 0 });
  expect([reply, fixture.ledger.policy()]).toMatchObject([{ code: 'BAD_COMMAND' }, null]);
});

it('is refused at an earlier ledger version', () => {
  const fixture = new LedgerFixture(features, { ledgerVersion: policyPartsVersion - 1 });
  const before = fixture.ledger.hash();
  expect(fixture.reply(commands[0]!)).toMatchObject({ code: 'BAD_COMMAND' });
  expect(fixture.ledger.hash()).toBe(before);
});

it('keeps the stored parts when it rejects one that is out of order', () => {
  const fixture = new LedgerFixture(features);
  fixture.run(commands[0]!);
  expect(fixture.reply(commands[2]!)).toMatchObject({ code: 'BAD_COMMAND' });
  expect(fixture.reply(commands[1]!)).toEqual({ kind: 'ok' });
});

it('prepares only the last part, and joins, parses and checks the policy in a step each', async () => {
  const stepsOf = async (command: Unstamped): Promise<number> => {
    let steps = 0;
    const ledger = createLedger({
      verifyLicense: () => {},
      async runInSlices(work) {
        while (work.next().done !== true) steps++;
      },
    });
    ledger.apply(1, encodeCommand(initializeCommand(features)));
    await ledger.prepare(encodeCommand({ at: startMs, ...command }));
    return steps;
  };
  const part = { kind: 'policyPart', revision: 'short', part: 0, data: rules + JSON.stringify(document) } as const;
  expect(await stepsOf(part)).toBe(0);
  expect(await stepsOf({ ...part, textChars: rules.length })).toBe(
    3 + (await stepsOf({ kind: 'policy', text: rules, document })),
  );
});

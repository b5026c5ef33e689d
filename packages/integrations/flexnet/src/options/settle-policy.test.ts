import { ruleText } from '@lic/core/internal';
import { checkPolicy, parsePolicy } from '@lic/core/internal/policy-text';
import { expect, it } from 'vitest';
import { importLicense } from '../license/import-license.ts';
import { importOptions } from './import-options.ts';

const license = importLicense('FEATURE cad acme 2.0 permanent 10 SIGN=0');

function imported(...lines: readonly string[]) {
  const { policy, notes } = importOptions(lines.join('\n'), license)!;
  return { rules: parsePolicy(policy).rules.map(ruleText), whys: notes.map(({ why }) => why).join('\n') };
}

it.each([
  [['RESERVE 9 cad GROUP g', 'MAX 4 cad USER ALL_USERS'], 'group g 8'],
  [['RESERVE 9 cad GROUP g', 'MAX 5 cad GROUP g'], 'group g 5'],
  [['RESERVE 9 cad GROUP g', 'MAX 7 cad GROUP g', 'MAX 3 cad USER ALL_USERS'], 'group g 6'],
  [['RESERVE 9 cad USER ann', 'MAX 2 cad USER ann'], 'user ann 2'],
  [['RESERVE 9 cad HOST n1', 'MAX 3 cad HOST n1'], 'host n1 3'],
])('keeps as much of a reservation as the limits allow: %j', (lines, rule) => {
  const { rules, whys } = imported(...lines, 'GROUP g ann bob');
  expect(rules).toContain(`cad: reserve ${rule}`);
  expect(whys.match(/reserves \d+ of the \d+/g)).toEqual([`reserves ${rule.at(-1)} of the 9`]);
});

it("keeps a group's limit that its members can't reach yet, also without a license", () => {
  const { policy } = importOptions('GROUP g ann\nMAX 1 cad ALL_USERS\nMAX 2 cad GROUP g')!;
  expect(parsePolicy(policy).rules.map(ruleText)).toContain('cad: max group g 2');
});

it('keeps rules that have no effect under this license only, and the check accepts them', () => {
  const small = importLicense('FEATURE cad acme 1.0 permanent 3 SIGN=0')!;
  const lines = ['MAX 10 cad USER ann', 'BORROW_LOWWATER cad 2', 'MAX_OVERDRAFT cad 1', 'RESERVE 5 cad USER bob'];
  const { policy, notes } = importOptions(lines.join('\n'), small)!;
  expect(parsePolicy(policy).rules).toHaveLength(4);
  expect(checkPolicy(parsePolicy(policy), small.terms.features).filter(({ isRemark }) => isRemark !== true)).toEqual(
    [],
  );
  for (const line of [1, 2, 3, 4])
    expect(notes).toContainEqual({
      line,
      keyword: expect.any(String),
      why: expect.stringMatching(lines[line - 1]?.startsWith('RESERVE') ? /served first/ : /^no effect in "cad"/),
    });
});

it('names the lines of the options file where rules contradict each other', () => {
  const { whys } = imported('# Who may', 'INCLUDE cad USER ann', 'INCLUDE cad USER bob', 'EXCLUDEALL USER ann');
  expect(whys).toContain('line 4 excludes the same');
});

it('keeps a rule that only an omitted rule contradicts', () => {
  const lines = ['INCLUDE cad USER ann', 'EXCLUDE cad USER ann', 'MAX 2 cad USER bob'];
  expect(imported(...lines).rules).toContain('cad: max user bob 2');
});

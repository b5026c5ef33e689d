import { commandBytesMax } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { lowerLimits } from '../testing/lower-limits.ts';
import { fitsOneCommand, policyBytes, policyCommands } from './policy-commands.ts';

const document = { groups: {}, hostGroups: {}, rules: [] };

it('fits a text of the longest length into one command, and no longer one', () => {
  lowerLimits({ smallPolicyCharsMax: 4 });
  expect(['abcd', 'abcde'].map((text) => fitsOneCommand(text, document))).toEqual([true, false]);
});

it('counts the parsed rules toward the size of a command', () => {
  const withMember = (name: string) => ({ ...document, groups: { all: [name] } });
  const largest = withMember('x'.repeat(commandBytesMax - policyBytes('', withMember(''))));
  expect(['', '#'].map((text) => fitsOneCommand(text, largest))).toEqual([true, false]);
});

it.each([
  ['abcdefgh', ['abcd', 'efgh']],
  ['abc\uffffd', ['abc\uffff', 'd']],
  ['abc😀d', ['abc', '😀d']],
])('splits the text %j into full parts of whole characters', (text, pieces) => {
  lowerLimits({ smallPolicyCharsMax: 0, policyPartCharsMax: 4 });
  const data = policyCommands(text, document, 'first').map((command) => 'data' in command && command.data);
  expect(data.slice(0, 3)).toEqual([...pieces, '{"gr']);
});

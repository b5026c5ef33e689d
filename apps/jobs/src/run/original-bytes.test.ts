import { expect, it } from 'vitest';
import { changedByDecoding, originalArguments, originalEnvironment } from './original-bytes.ts';

// Each character of these strings is one byte.
const bytesOf = (texts: readonly string[]): Buffer[] => texts.map((text) => Buffer.from(text, 'latin1'));
const textsOf = (all: readonly Buffer[]): string[] => all.map((bytes) => bytes.toString('latin1'));

it.each([
  [
    'that decode to the same text',
    ['lic', 'caf\xe7', '--', 'cat', 'caf\xe9', 'caf\xe8'],
    ['cat', 'caf\xe9', 'caf\xe8'],
  ],
  ['with an option of lic between them', ['\xe9', '--verbose', '\xe8'], ['\xe9', '\xe8']],
  ['around one that the command line lacks', ['\xe9', '\xe8'], ['\xe9', 'added', '\xe8']],
  ['that the command line has only once', ['a', '\xe9'], ['\xef\xbf\xbd', 'a', '\xe9']],
  ['without a command line', [], ['cat', '']],
])('restores the bytes of arguments %s', (_, commandLine, command) => {
  const decoded = bytesOf(command).map(String);
  expect(textsOf(originalArguments(decoded, bytesOf(commandLine)))).toEqual(command);
});

it('keeps the bytes and the order of unchanged variables, and applies all changes', () => {
  const originals = ['V=\xe9', 'CHANGED=old', 'REMOVED=1', 'N\xe9=1', '7=8', '9=old', 'malformed', '=1', 'E='];
  const env = { NEW: 'a=b', E: '', CHANGED: 'new', V: '\uFFFD', 9: 'new', UNSET: undefined };
  expect(textsOf(originalEnvironment(env, bytesOf(originals)))).toEqual([
    'V=\xe9',
    'CHANGED=new',
    'N\xe9=1',
    '7=8',
    '9=new',
    'E=',
    'NEW=a=b',
  ]);
});

it('names the arguments that have lost bytes, without their values', () => {
  const changed = changedByDecoding(['s\uFFFD', 'café', 'secret\uFFFD'], {});
  expect(changed.filter((name) => !name.startsWith('the variable'))).toEqual(["the program's name", 'argument 2']);
});

import { Command } from '@commander-js/extra-typings';
import { expect, it } from 'vitest';
import { doubtsAboutNames } from './typed-names.ts';

it('doubts the names in arguments and options, and no other text', async () => {
  const command = new Command().arguments('<file> [user]').option('--host <host>').option('--reason <text>');
  command.parse(['a;b', '“ann”', '--host', 'lab*', '--reason', 'a; b'], { from: 'user' });
  expect(await doubtsAboutNames(command)).toEqual([
    expect.stringContaining('quotation marks'),
    expect.stringContaining('"lab*" is taken literally'),
  ]);
});

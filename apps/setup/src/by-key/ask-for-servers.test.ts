import { PassThrough } from 'node:stream';
import { printedBy } from '@lic/common/src/testing/printed.ts';
import { expect, it } from 'vitest';
import { fakeMachine } from '../testing/fake-machine.ts';
import { askForServers } from './ask-for-servers.ts';
import { addressed } from './own-rank.ts';

/** Without lines, there is no terminal. */
function typing(lines?: readonly string[], as?: string) {
  const keyboard = Object.assign(new PassThrough(), { isTTY: lines !== undefined });
  keyboard.end(lines?.map((line) => `${line}\n`).join(''));
  return printedBy(() => askForServers(as, addressed, keyboard));
}

it('asks a terminal until the list can be used, and offers this machine', async () => {
  fakeMachine({ hosts: { lic1: ['192.0.2.1'] } });
  expect(await typing(['a b c', 'a,b,c'])).toMatchObject({ value: 'a,b,c', stderr: expect.stringContaining('[lic1]') });
  expect((await typing([''])).value).toBe('lic1');
  expect((await typing(['a,b,c'], 'b')).value).toBe('a,b,c');
  await expect(typing([])).rejects.toMatchObject({ code: 'INTERRUPTED' });
});

it.each([[['192.0.2.1']], [['127.0.1.1']], [['::1', '127.0.1.1']], [['127.0.0.1', '192.0.2.1']]])(
  'gives a script the host name, which has %j',
  async (lic1) => {
    fakeMachine({ hosts: { lic1 } });
    expect(await typing()).toEqual({ value: 'lic1', stdout: '', stderr: '' });
  },
);

it.each([
  ['localhost.localdomain', ['127.0.1.1']],
  ['localhost', ['127.0.0.1']],
  ['lic1', ['127.0.0.1', '::1']],
])('has no default if the host name is %s with %j', async (hostname, addresses) => {
  fakeMachine({ hostname, hosts: { [hostname]: addresses } });
  await expect(typing()).rejects.toThrow('Pass --servers');
  expect((await typing(['', '192.0.2.1'])).value).toBe('192.0.2.1');
  expect((await typing(undefined, '127.0.0.1:7411')).value).toBe('127.0.0.1:7411');
});

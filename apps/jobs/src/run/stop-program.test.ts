import { runtime } from '@lic/runtime';
import { expect, it } from 'vitest';
import { stopOnWindows } from './stop-program.ts';

// `taskkill` is a fake here, since Wine's ignores `/t`. `works` are the flags with which it succeeds.
it.each([
  ['a window has unlimited time', false, ['', '/f /t'], ['']],
  ['a window that stays open is killed on request', true, ['', '/f /t'], ['', '/f /t']],
  ['a batch file is killed with its descendants', false, ['/f /t'], ['', '/t', '/f /t']],
  ['without taskkill the program itself is killed', false, [], ['', '/t', '/f /t', 'SIGKILL']],
])('on Windows, %s', async (_, kills, works: string[], expected) => {
  const calls: string[] = [];
  const program = { pid: 7, ended: new Promise<never>(() => {}), signal: (name: string) => void calls.push(name) };
  await stopOnWindows(program, { runtime, kills, graceMs: 0 }, async (args) => {
    const flags = args.join(' ').replace(/ ?\/pid 7$/, '');
    calls.push(flags);
    return works.includes(flags);
  });
  expect(calls).toEqual(expected);
});

it('on Windows, the id of a program that has ended is not used again', async () => {
  const program = { pid: 7, ended: Promise.resolve({ code: 0, signal: null }), signal() {} };
  const calls: unknown[] = [];
  await stopOnWindows(program, { runtime, kills: true, graceMs: 0 }, async (args) => calls.push(args) > 0);
  expect(calls).toEqual([['/pid', '7']]);
});

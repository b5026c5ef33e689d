import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import { execFile, execFileAsync, execFileSync, exitCodeOf, fromChild, spawnSync } from './children.ts';

const stubborn = ['-e', "process.on('SIGTERM', () => {}); console.log('up'); setInterval(() => {}, 1000)"];

it('kills a child that ignores its signal, and names it', async () => {
  const child = spawn(process.execPath, stubborn);
  await fromChild(child, 'a line', once(child.stdout, 'data'));
  child.kill('SIGTERM');
  await expect(exitCodeOf(child, 1)).rejects.toThrow(`waiting for the exit of: ${process.execPath} -e`);
  expect([await exitCodeOf(child), child.signalCode]).toEqual([null, 'SIGKILL']);
  expect(await exitCodeOf(child), 'after the exit').toBeNull();
});

it('ends a late program with a signal that it cannot ignore', async () => {
  const call = [process.execPath, stubborn, { timeout: 1 }] as const;
  const killed = { signal: 'SIGKILL' };
  expect(spawnSync(...call)).toMatchObject(killed);
  expect(() => execFileSync(...call)).toThrow(expect.objectContaining(killed));
  await expect(execFileAsync(...call)).rejects.toMatchObject(killed);
  expect(await new Promise((resolve) => execFile(...call, resolve))).toMatchObject(killed);
});

it('accepts a call without arguments, and one without options', { tags: 'slow' }, async () => {
  expect(execFileSync(process.execPath, { input: 'console.log("a")', encoding: 'utf8' })).toBe('a\n');
  expect((await execFileAsync(process.execPath, ['--version'])).stdout.trim()).toBe(process.version);
});

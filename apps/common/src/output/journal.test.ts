import { fstatSync } from 'node:fs';
import { afterEach, expect, it, vi } from 'vitest';
import { withPriority } from './journal.ts';

const { dev, ino } = fstatSync(2, { bigint: true });
afterEach(() => void vi.unstubAllEnvs());

it('gives each line for the journal the priority of its level', () => {
  vi.stubEnv('JOURNAL_STREAM', `${dev}:${ino}`);
  expect(withPriority('{"level":"warn","msg":"a"}\n')).toBe('<4>{"level":"warn","msg":"a"}\n');
  expect(withPriority('lic: invalid\n  data: missing', 'error')).toBe('<3>lic: invalid\n<3>  data: missing');
});

it('adds nothing if standard error was redirected away from the journal', () => {
  vi.stubEnv('JOURNAL_STREAM', `${dev}:${ino + 1n}`);
  expect(withPriority('lic: invalid', 'error')).toBe('lic: invalid');
});

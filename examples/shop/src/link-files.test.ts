import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { linksIn } from './link-files.ts';
import { note, noted } from './notes.ts';

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>();
  return { ...fs, writeFileSync: vi.fn(fs.writeFileSync) };
});

it('keeps a note readable if its next write is interrupted', () => {
  const directory = mkdtempSync(join(tmpdir(), 'shop-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const links = linksIn(directory);
  note(links, 'refunds', 'sub_1', { in_1: 1 });
  vi.mocked(writeFileSync).mockImplementationOnce((path) => {
    writeFileSync(path, '');
    throw new Error('The disk is full.');
  });
  expect(() => note(links, 'refunds', 'sub_1', { in_1: 1, in_2: 2 })).toThrow('The disk is full.');
  expect(noted(links, 'refunds', 'sub_1')).toEqual({ in_1: 1 });
});

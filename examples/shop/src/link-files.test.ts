import { linkSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { linksIn } from './link-files.ts';
import { note, noted } from './notes.ts';

it('never writes into the file of a note, which an interruption would leave unreadable', () => {
  const directory = mkdtempSync(join(tmpdir(), 'shop-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const current = join(directory, 'current');
  const earlier = join(directory, 'earlier');
  for (const path of [current, earlier]) mkdirSync(path);
  note(linksIn(current), 'refunds', 'sub_1', { in_1: 1 });
  // A hard link shows whatever is written into the same file.
  for (const name of readdirSync(current)) linkSync(join(current, name), join(earlier, name));

  note(linksIn(current), 'refunds', 'sub_1', { in_1: 1, in_2: 2 });
  expect(noted(linksIn(current), 'refunds', 'sub_1')).toEqual({ in_1: 1, in_2: 2 });
  expect(noted(linksIn(earlier), 'refunds', 'sub_1')).toEqual({ in_1: 1 });
});

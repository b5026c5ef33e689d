import { mkdir, readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { AnswerDelay, delayFiles } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { memoryFileSystem } from '../storage/memory-file-system.ts';
import { RecordMirror, removeAbandonedMirrors } from './record-mirror.ts';
import { temporaryDirectory, testReports } from './reports.test.fixture.ts';

const name = '2026-01-01-000000000001.jsonl';

function recordInMemory() {
  const usage = {
    fileSystem: delayFiles(memoryFileSystem(), AnswerDelay.withoutWorld(onTestFinished)),
    folder: 'usage',
  };
  async function write(text: string, file = name): Promise<void> {
    const opened = await usage.fileSystem.open(`usage/${file}`, 'replace');
    await opened.write(Buffer.from(text), 0, text.length, 0);
  }
  return { usage, write };
}

it('follows a file that grows, is cut or is replaced, and replaces a copy that has vanished', async () => {
  const { usage, write } = recordInMemory();
  const mirror = new RecordMirror(usage, await temporaryDirectory());
  const update = () => mirror.update({ signal: new AbortController().signal, sliceBytes: 4, makeRoom: async () => {} });
  await write('no record', 'unfinished.tmp');
  for (const text of ['one\n', 'one\ntwo\nthree\n', 'one\n', 'uno\ndue\n']) {
    await write(text);
    expect(await readFile(join(await update(), name), 'utf8')).toBe(text);
  }
  await rm(join(await update(), name));
  expect(await readdir(await update())).toEqual([name]);
  if (process.platform !== 'win32') expect((await stat(await update())).mode & 0o777).toBe(0o700);
  await usage.fileSystem.remove(`usage/${name}`);
  expect(await readdir(await update())).toEqual([]);
});

it.each([
  { limits: { copyBytesMax: 20 }, kept: 2 },
  { limits: { directoriesMax: 3 }, kept: 3 },
])('removes the least recently used copies beyond $limits', async ({ limits, kept }) => {
  const { reports, mirrors } = await testReports(createVirtualWorld({ seed: 1 }).runtime('process'), limits);
  const texts = ['record 1\n', 'record 2\n', 'record 3\n', 'record 4\n'];
  for (const text of texts) {
    const { usage, write } = recordInMemory();
    await write(text);
    await reports.open({ usage, logger: silentLogger, whileAwake: (work) => work() }).reader.acts({ countMax: 1 });
  }
  const copies = await Promise.all((await mirrors()).map((mirror) => readFile(join(mirror, name), 'utf8')));
  expect(copies.sort()).toEqual(texts.slice(-kept));
});

it('refuses a record that is larger than its share, before it copies any of it', async () => {
  const runtime = createVirtualWorld({ seed: 1 }).runtime('process');
  const { reports, mirrors } = await testReports(runtime, { copyBytesMax: 20 });
  const { usage, write } = recordInMemory();
  await write('eleven long');
  const { reader } = reports.open({ usage, logger: silentLogger, whileAwake: (work) => work() });
  await expect(reader.acts({ countMax: 1 })).rejects.toThrow('The usage record is larger than');
  expect(await mirrors()).toEqual([]);
});

it('removes what a killed process has left, and nothing of one that runs', async () => {
  const parent = await temporaryDirectory();
  const kept = [`lic-reports-${process.ppid}-abcdef`, 'other'];
  // No system gives a process this id.
  for (const one of [...kept, 'lic-reports-999999999-abcdef']) await mkdir(join(parent, one));
  await removeAbandonedMirrors(parent);
  expect((await readdir(parent)).sort()).toEqual(kept);
});

import { expect, it } from 'vitest';
import { processReader } from './usage-process.ts';

/** Answers with its process id, `acts` only after the next request, and exits on `history`. */
const script = `
let waiting = '';
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { id, method } = JSON.parse(line);
  if (method === 'history') process.exit(1);
  const answer = JSON.stringify({ id, result: [method, process.pid] }) + '\\n';
  if (method === 'acts') waiting = answer;
  else process.stdout.write(answer + waiting);
});`;

it('asks one process several things at a time, and starts another after it has failed', { tags: 'slow' }, async () => {
  const reader = processReader('', [process.execPath, ['-e', script]]);
  const ask = (): Promise<unknown> => reader.summary({ nowMs: 0 });
  const [acts, summary] = await Promise.all([reader.acts({ countMax: 1 }), ask()]);
  expect([acts, summary]).toEqual([
    ['acts', expect.any(Number)],
    ['summary', acts[1]],
  ]);
  const failure = { code: 'USAGE_RECORD_UNREADABLE' };
  await expect(reader.history({ fromMs: 0, stepMs: 1, nowMs: 0 })).rejects.toMatchObject(failure);
  expect(await ask()).not.toEqual(summary);
  await expect(reader.history({ fromMs: 0, stepMs: 1, nowMs: 0 })).rejects.toMatchObject(failure);
  await expect(processReader('', ['/no/such/program', []]).summary({ nowMs: 0 })).rejects.toMatchObject({
    ...failure,
    message: "The usage report process can't be started (ENOENT).",
  });
});

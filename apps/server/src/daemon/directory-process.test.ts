import { expect, it } from 'vitest';
import { processDirectory } from './directory-process.ts';

const read = (program: string, args: readonly string[], signal = new AbortController().signal) =>
  processDirectory({ urls: [], base: '' }, [program, args]).read(['design'], signal);
const failure = { code: 'DIRECTORY_FAILED' };

it('uses the members of a process only if it has written them all', async () => {
  const lines = ['ann', 'bob'].map((user) => JSON.stringify({ kind: 'members', members: [{ user }] }));
  const printed = (...last: readonly string[]) => read('printf', ['%s\n', ...lines, '{"kind":"found"}', ...last]);
  expect(await printed('{"kind":"end"}')).toEqual([{ kind: 'found', members: [{ user: 'ann' }, { user: 'bob' }] }]);
  await expect(printed()).rejects.toMatchObject(failure);
  await expect(printed('{"kind":"e')).rejects.toMatchObject(failure);
  await expect(read('/no/such/program', [])).rejects.toMatchObject(failure);
});

it('ends the process when the reading is aborted', async () => {
  const abort = new AbortController();
  const reading = read('sleep', ['1000'], abort.signal);
  abort.abort();
  await expect(reading).rejects.toMatchObject(failure);
});

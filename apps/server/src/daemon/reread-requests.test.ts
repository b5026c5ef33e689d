import { readdir, writeFile } from 'node:fs/promises';
import type { Runtime } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { answerRereadRequests, requestReread, rereadMsMax } from './reread-requests.ts';

/** Its timers fire immediately, and each advances its clock by `stepMs`. */
function hurried(stepMs = 0): Runtime {
  let nowMs = 0;
  const setTimer: Runtime['setTimer'] = (_, callback) => {
    nowMs += stepMs;
    return runtime.setTimer(0, callback);
  };
  return { ...runtime, monotonic: () => nowMs, setTimer };
}

it('answers concurrent requests, and never with an answer from before the request', async () => {
  await using data = await TemporaryDirectory.make();
  let key = '';
  using _ = answerRereadRequests(data.path, hurried(), async () => ({ ok: true, needRestart: [key] }));
  for (const changed of ['lease', 'listen']) {
    key = changed;
    const outcomes = await Promise.all([1, 2, 3].map(() => requestReread(data.path, hurried())));
    expect(outcomes).toEqual(Array(3).fill({ ok: true, needRestart: [changed] }));
  }
});

it('says that no server runs, and withdraws the request', async () => {
  await using data = await TemporaryDirectory.make();
  await writeFile(data.at('reread.answer'), '{"ok":true,"needRestart":[]}');
  await expect(requestReread(data.path, hurried(rereadMsMax))).rejects.toMatchObject({ code: 'NO_SERVER' });
  expect(await readdir(data.path)).toEqual(['reread.answer']);
  await expect(requestReread(data.at('missing'), runtime)).rejects.toMatchObject({ code: 'NO_SERVER' });
});

import { expect, it } from 'vitest';
import { droppedLineNotices, droppedNoticeMs } from './server-log.ts';

it('reports dropped lines until none has been dropped for a while', () => {
  let [dropped, nowMs] = [0, 0];
  const notices = droppedLineNotices(() => dropped, { monotonic: () => nowMs });
  expect(notices()).toEqual([]);
  for (dropped of [3, 4]) {
    expect(notices()).toMatchObject([{ code: 'LOG_LINES_DROPPED', text: expect.stringContaining(` ${dropped} `) }]);
    nowMs += droppedNoticeMs - 1;
    expect(notices()).toHaveLength(1);
    nowMs++;
    expect(notices()).toEqual([]);
  }
});

import { constants } from 'node:os';
import { expect, it } from 'vitest';
import { isClosedPipe, writeFailureOf } from './write-failure.ts';

it('takes only a reader that has left for a harmless failure', () => {
  expect(['EPIPE', 'ECONNRESET', 'ENOSPC', 'EIO', 'EBADF'].filter(isClosedPipe)).toEqual(['EPIPE', 'ECONNRESET']);
});

it.skipIf(process.platform === 'win32').each([
  [{ errno: -constants.errno.ENOSPC }, 'ENOSPC', 'no space left on device'],
  [{ errno: -constants.errno.EDQUOT }, 'EDQUOT', 'disk quota exceeded'],
  [{ code: 'ERR_STREAM_DESTROYED' }, 'ERR_STREAM_DESTROYED', 'ERR_STREAM_DESTROYED'],
])('describes the failed write %j', (error, code, reason) => {
  expect(writeFailureOf(error)).toEqual({ code, reason });
});

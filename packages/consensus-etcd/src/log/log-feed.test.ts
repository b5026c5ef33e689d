import { silentLogger } from '@lic/interfaces';
import { expect, it, onTestFinished } from 'vitest';
import { Gateway } from '../gateway/gateway.ts';
import { firstIndexIn, keysOf } from '../keys.ts';
import { settingsOf } from '../options.ts';
import { fakeMember, steppedClock } from '../testing/fake-member.ts';
import { encodeBatch } from './batch.ts';
import { LogFeed } from './log-feed.ts';

const keys = keysOf('lic');
const batchCount = 6;

interface RangeRequest {
  readonly request_range: { readonly key: string; readonly limit?: string };
}

/** etcd's answer to a read of the log, which has one entry in each batch. */
function pageOf({ request_range: { key, limit = '1' } }: RangeRequest) {
  const name = Buffer.from(key, 'base64').toString();
  const first = name.startsWith(keys.log.from) ? firstIndexIn(name) : 0;
  const length = first === 0 ? 0 : Math.min(Number(limit), batchCount + 1 - first);
  const kvs = Array.from({ length }, (_, at) => ({
    key: Buffer.from(keys.batch(first + at)).toString('base64'),
    value: encodeBatch(1, [{ kind: 'command', data: new Uint8Array(1) }]).toString('base64'),
  }));
  return { kvs, more: first + length <= batchCount };
}

it('reads the whole log although a page of several batches never arrives in time', { tags: 'slow' }, async () => {
  const { runtime, stall } = steppedClock();
  const endpoint = await fakeMember(({ body }) => {
    const pages = (body as { readonly success: readonly RangeRequest[] }).success.map(pageOf);
    if (pages.some(({ kvs }) => kvs.length > 2)) return stall(2_000);
    return { header: { cluster_id: '1', revision: '9' }, responses: pages.map((page) => ({ response_range: page })) };
  });
  const gateway = new Gateway(
    settingsOf({ endpoints: [endpoint], limits: { attemptMs: 2_000 } }),
    runtime,
    silentLogger,
  );
  const indexes: number[] = [];
  const feed = new LogFeed({
    gateway,
    keys,
    runtime,
    logger: silentLogger,
    onBatch: (entries) => void indexes.push(...entries.map(({ index }) => index)),
    onView() {},
    onCurrent() {},
    onRewound: () => expect.unreachable(),
    onSnapshot: () => expect.unreachable(),
    onRefused: (why) => expect.unreachable(why),
  });
  onTestFinished(() => {
    feed.stop();
    gateway.close();
  });
  await feed.refresh();
  expect(indexes).toEqual([1, 2, 3, 4, 5, 6]);
});

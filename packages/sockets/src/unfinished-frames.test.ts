import { expect, it } from 'vitest';
import { UnfinishedFrames } from './unfinished-frames.ts';

it('drops the oldest unfinished frame once too many bytes are buffered', () => {
  const frames = new UnfinishedFrames(100);
  const ended: string[] = [];
  const connection = (name: string) => ({ endUnfinished: () => void ended.push(name) });
  const [slow, whole, other] = [connection('slow'), connection('whole'), connection('other')];
  frames.hold(slow, 30);
  frames.hold(whole, 60);
  frames.hold(whole, 0);
  frames.hold(slow, 50);
  frames.hold(other, 50);
  expect(ended).toEqual([]);
  frames.hold(whole, 40);
  expect(ended).toEqual(['slow']);
  frames.hold(other, 60);
  expect(ended).toEqual(['slow']);
});

import { expect, it } from 'vitest';
import { changedList } from './returning-list.ts';

const addresses = (...hosts: string[]): string[] => hosts.map((host) => `tls://${host}:7511`);
const triad = addresses('a', 'b', 'c');

it.for([undefined, 'a,b,c', 'c,a:7511,b'])('keeps the configured list with --servers %s', (list) => {
  expect(changedList(list, triad)).toBeUndefined();
});

it('takes a list with new machines, on the configured port', () => {
  expect(changedList('a,d,c', triad)).toEqual(addresses('a', 'd', 'c'));
  expect(changedList('a,b,c', addresses('a'))).toEqual(triad);
});

it('names the right list if a server would change its rank', () => {
  expect(() => changedList('b,c,d', triad)).toThrow('--servers d:7511,b:7511,c:7511');
});

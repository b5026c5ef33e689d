import { printedBy } from '@lic/common/src/testing/printed.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { expect, it } from 'vitest';
import { checkedRank, clockOffsetMsMax, type OwnRankOptions } from './own-rank.ts';

const port = await freeBasePort();
const [here, beside] = [`127.0.0.1:${port}`, `127.0.0.1:${port + 10}`];
const other = { vendor: 'globex', vendorKeys: [], servers: [{ addresses: [`tls://${here}`] }], isOwn: false };

it('finds this machine in the list by its addresses, or by --as', async () => {
  const servers = `192.0.2.1, ${here}, 2001:db8::1`;
  expect(await checkedRank({ servers, others: [], clockOffsetMs: clockOffsetMsMax })).toEqual({
    servers: ['tls://192.0.2.1:7411', `tls://${here}`, 'tls://[2001:db8::1]:7411'],
    rank: 2,
  });
  expect((await checkedRank({ servers: `${here},${beside}`, as: `tls://${beside}`, others: [] })).rank).toBe(2);
});

it.each<[string, Partial<OwnRankOptions>]>([
  ['matches several', { servers: `${here},${beside}` }],
  ['matches several', { servers: `${here},${beside}`, as: '127.0.0.1' }],
  ['matches none', { servers: '192.0.2.1' }],
  ['matches none', { as: beside }],
  ['Two servers would listen', { servers: `${here},${here}` }],
  ['is not the address of a server', { servers: `${here},` }],
  ['belongs to globex', { others: [other] }],
  ["30 s off from the vendor's", { clockOffsetMs: clockOffsetMsMax + 1 }],
])('refuses with "%s"', async (text, options) => {
  const { value, stdout } = await printedBy(() =>
    checkedRank({ servers: here, others: [], ...options }).then(() => '', String),
  );
  expect(stdout + value).toContain(text);
});

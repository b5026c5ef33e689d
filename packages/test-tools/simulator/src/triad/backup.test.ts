import { Readable } from 'node:stream';
import { createLedger, ledgerVersions } from '@lic/core/internal/ledger';
import { verbResults } from '@lic/protocol/internal/api';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

/** A triad whose ledger takes several parts, asked through a standby. */
async function triad() {
  const cluster = await Cluster.start();
  const standby = cluster.server(3);
  const ask = async (next?: string) =>
    (await cluster.link(standby)).admin(standby.adminToken, { verb: 'backup', ...(next && { next }) });
  const part = async (next?: string) => {
    const answer = await ask(next);
    return verbResults.backup.parse('result' in answer && answer.result);
  };
  await cluster.run(1_000);
  const text = `# ${'x'.repeat(300_000)}\npolicy: 1\n`;
  await (await cluster.link(standby)).admin(standby.adminToken, { verb: 'policyApply', text });
  return { cluster, ask, part };
}

it('a backup has the ledger as of its start, whatever is granted and returned meanwhile', {
  tags: 'slow',
}, async () => {
  const { cluster, part } = await triad();
  const client = cluster.client();
  const before = await cluster.during(client.checkout('compare'));
  const first = await part();
  expect(first.next).not.toBeNull();
  await cluster.during(before.checkin());
  await cluster.during(client.checkout('compare'));
  async function* chunks() {
    for (let { chunks, next } = first; ; { chunks, next } = await part(next)) {
      yield* chunks.map((chunk) => Buffer.from(chunk, 'base64'));
      if (next === null) return;
    }
  }
  const ledger = createLedger({ verifyLicense: () => {} });
  await ledger.restore(chunks());
  expect(ledger.hash()).toBe(first.head?.stateHash);
  expect([...ledger.grants()].map(({ id }) => id)).toEqual([before.id]);
});

it('a backup has the active ledger version, and is refused to a reader that does not support it', async () => {
  const cluster = await Cluster.start();
  const link = await cluster.link(cluster.server(3));
  const versionFor = async (fields: object): Promise<number> => {
    const answer = await link.admin(cluster.server(3).adminToken, { verb: 'backup', ...fields });
    const { head, chunks } = verbResults.backup.parse('result' in answer && answer.result);
    const ledger = createLedger({ verifyLicense: () => {} });
    await ledger.restore(Readable.from(chunks.map((chunk) => Buffer.from(chunk, 'base64'))));
    expect(ledger.hash()).toBe(head?.stateHash);
    return ledger.summary().ledgerVersion;
  };
  await cluster.run(1_000);
  expect(await versionFor({})).toBe(ledgerVersions.max);
  expect(await versionFor({ ledgerVersionMax: ledgerVersions.max })).toBe(ledgerVersions.max);
  const older = { verb: 'backup', ledgerVersionMax: ledgerVersions.max - 1 } as const;
  expect(await link.admin(cluster.server(3).adminToken, older)).toMatchObject({
    code: 'ADMIN_FAILED',
    details: { reason: 'READER_TOO_OLD' },
  });
});

it('at most two backups are read at a time, and a stalled one is dropped', { tags: 'slow' }, async () => {
  const { cluster, ask, part } = await triad();
  const [{ next }] = [await part(), await part()];
  expect(await ask()).toMatchObject({ code: 'BUSY' });
  await cluster.run(31_000);
  expect(await ask(next ?? '')).toMatchObject({ details: { reason: 'SNAPSHOT_BROKEN_OFF' } });
  expect(await ask()).toMatchObject({ t: 'adminAnswer' });
});

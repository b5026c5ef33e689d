import type { AdminRequest } from '@lic/protocol';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { adding } from './ended-roles.test.fixture.ts';

type Previewable = Extract<
  AdminRequest,
  { verb: 'drain' | 'undrain' | 'transfer' | 'acknowledge' | `admin${'Add' | 'Remove' | 'SignOut'}` }
>;

async function start() {
  const cluster = await Cluster.start();
  const standby = cluster.server(3);
  const link = await cluster.link(standby);
  const ask = (request: AdminRequest) => link.admin(standby.adminToken, request);
  await cluster.run(2_000);

  /** Previews a request and then sends it. Both must have the same result or error. Returns the preview's text. */
  async function previewAndSend(request: Previewable): Promise<string> {
    const actions = await ask({ verb: 'acts' });
    const preview = await ask({ ...request, dryRun: true });
    expect(await ask({ verb: 'acts' })).toEqual({ ...actions, id: expect.any(Number) });
    const answer = await ask(request);
    if (preview.t === 'error') {
      expect(answer).toEqual({ ...preview, id: expect.any(Number) });
      return `Refused: ${preview.message}`;
    }
    if (preview.t !== 'adminAnswer') throw new Error(`Unexpected answer: ${preview.t}`);
    expect(answer).toMatchObject({ result: preview.result });
    return preview.message;
  }
  return { cluster, ask, previewAndSend };
}

it('previews which server leads after a drain, an undrain or a transfer', { tags: 'slow' }, async () => {
  const { cluster, previewAndSend } = await start();
  const steps: readonly (readonly [Previewable, RegExp, number])[] = [
    [{ verb: 'drain', server: '1' }, /secondary-1 will take over, and/, 2],
    [{ verb: 'transfer', to: '1' }, /^Refused: Cannot transfer/, 2],
    [{ verb: 'drain', server: '3' }, /secondary-1 will remain the leader\.$/, 2],
    [{ verb: 'drain', server: '2' }, /remain the leader for now, because no other server/, 2],
    [{ verb: 'undrain', server: '3' }, /secondary-2 will take over, and/, 3],
    [{ verb: 'undrain', server: '1' }, /primary will take over once it has been healthy/, 1],
    [{ verb: 'transfer' }, /^Clients will switch to secondary-2/, 3],
    [{ verb: 'undrain', server: '2' }, /secondary-2 will remain the leader\.$/, 3],
  ];
  for (const [request, text, rank] of steps) {
    expect(await previewAndSend(request)).toMatch(text);
    await cluster.run(text.source.includes('healthy') ? 15_000 : 3_000);
    expect(await cluster.leader(), text.source).toBe(cluster.server(rank));
  }
});

it('fails the preview of a transfer to a server that does not answer', { tags: 'slow' }, async () => {
  const { cluster, ask } = await start();
  cluster.server(2).runtime.pause();
  const preview = await ask({ verb: 'transfer', to: '2', dryRun: true });
  expect(preview).toMatchObject({ t: 'error', message: expect.stringMatching(/did not answer|can't be reached/) });
});

it('previews changes of administrators, and refuses what the change refuses', { tags: 'slow' }, async () => {
  const { previewAndSend } = await start();
  const steps: readonly (readonly [Previewable, RegExp])[] = [
    [await adding('olga', 'admin'), /^olga will have the role admin, without an expiry\.$/],
    [await adding('olga', 'viewer', { secret: 'second' }), /^Refused: olga is the last administrator/],
    [await adding('olga', 'admin', { secret: 'second' }), /The current secret will stop working/],
    [await adding('vera', 'viewer', { secret: 'second' }), /^Refused: Another administrator already uses/],
    [await adding('vera', 'viewer'), /^vera will have the role viewer/],
    [{ verb: 'adminSignOut', name: 'vera' }, /^Refused: vera is not signed in/],
    [{ verb: 'adminRemove', name: 'vera' }, /^The secret for vera will stop working immediately\.$/],
    [{ verb: 'adminRemove', name: 'olga' }, /^Refused: olga is the last administrator/],
    [{ verb: 'acknowledge', notice: 'none' }, /^Refused: There is no notice/],
  ];
  for (const [request, text] of steps) expect(await previewAndSend(request)).toMatch(text);
});

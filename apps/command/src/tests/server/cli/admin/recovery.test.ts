import { readdir } from 'node:fs/promises';
import type { Connection } from '@lic/interfaces';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { InProcessTriad } from '../../../../testing/in-process-triad.ts';
import type { Printed } from '../../../../testing/lic.ts';
import { tamperingRelay } from '../../../../testing/tampering-relay.ts';

/** Formed by `lic1` and `lic2`. `lic3` never starts. */
let triad: InProcessTriad;
let formed: Printed;

beforeAll(async () => {
  triad = await InProcessTriad.configured([{ name: 'compare', version: '12.0', count: 1 }]);
  await Promise.all([triad.start(1), triad.start(2)]);
  formed = await triad.lic('form');
  await triad.until('both servers to apply the license', ({ licenseHash, servers: [first, second] }) => {
    return licenseHash !== null && first?.lastApplied === second?.lastApplied;
  });
});

afterAll(() => triad[Symbol.asyncDispose]());

const refusal = { t: 'error', code: 'ADMIN_FAILED', message: 'No.', retryable: false };

/** Runs a command on `lic1` through a relay, which answers the admin requests itself. */
async function withAnswer(answer: object, ...args: readonly string[]) {
  const requests: unknown[] = [];
  const admin = (client: Connection, message: { readonly id?: number; readonly request?: unknown }): void => {
    requests.push(message.request);
    void client.send(JSON.stringify({ id: message.id, ...answer }));
  };
  await using relay = await tamperingRelay(triad.addresses[0]!, { admin });
  const printed = await triad.lic(
    ...args,
    '--servers',
    relay.address,
    '--token-file',
    triad.at(1, 'data', 'admin.token'),
  );
  return { ...printed, requests };
}

it('lic form says how the missing server rejoins', () => {
  expect(formed).toMatchObject({ code: 0, stderr: expect.stringContaining('lic repair lic3 --join lic1') });
});

describe('lic recover', () => {
  it('without --yes prints the licenses and the wait that the named server reports', async () => {
    const { code, stdout, stderr } = await triad.lic('recover', '2', '--json');
    expect(code).toBe(2);
    expect(JSON.parse(stdout)).toMatchObject({
      code: 'NOT_CONFIRMED',
      licenses: [{ id: expect.any(String) }],
      opening: { othersInMs: expect.any(Number) },
    });
    expect(stderr).toMatch(/^lic2 would continue alone:.*\n\nLicense on lic2:/s);
  });

  it('prints no facts of another server if the named one is silent', async () => {
    const { stdout, stderr } = await triad.lic('recover', 'lic3', '--json');
    expect(JSON.parse(stdout)).not.toHaveProperty('licenses');
    expect(stderr).toContain('because lic3 did not respond');
    expect(stderr).not.toContain('Warning: lic3');
  });

  it('knows no other servers for a name that the license lacks', async () => {
    const { code, stderr } = await triad.lic('recover', 'lic9');
    expect([code, stderr]).toEqual([2, expect.stringContaining('lic9 would continue alone')]);
    expect(stderr).not.toContain('Warning');
  });

  it.each([
    ['UNAUTHORIZED', 'No.', 'a token that lic1 accepts is required'],
    ['INTERNAL', 'No.', 'the request failed with INTERNAL'],
  ])('says why the wait is unknown after %s', async (code, message, why) => {
    const { stderr, requests } = await withAnswer({ t: 'error', code, message, retryable: false }, 'recover', 'lic1');
    expect(stderr).toContain(`because ${why}.`);
    expect(requests).toEqual([{ verb: 'recoveryPreview' }]);
  });

  it('with --yes sends the request', async () => {
    expect((await triad.lic('recover', 'lic1', '--yes')).stderr).toContain('RECOVER_NOT_NEEDED');
  });

  it('--keep names no server if none has two processes', { tags: 'slow' }, async () => {
    expect((await withAnswer(refusal, 'recover', '--keep')).requests).toEqual([{ verb: 'recover', keep: true }]);
  });

  it('--rolled-back asks the leader, and warns of the silent server', async () => {
    const leader = (await triad.status()).servers.find(({ state }) => state === 'in-control');
    const { code, stderr } = await triad.lic('recover', '--rolled-back');
    expect(code).toBe(2);
    expect(stderr).toContain(`License on ${leader?.name}:`);
    expect(stderr).toContain('no response from lic3, which may have newer data');
  });
});

describe('lic repair --join', { tags: 'slow' }, () => {
  /** `lic3` was recovered without the last change, and then `lic1` has started again. */
  let split: InProcessTriad;
  const rejoin = (...more: readonly string[]) => split.lic('repair', 'lic1', '--join', 'lic3', ...more);
  const copies = async () => (await readdir(split.at(1, 'data'))).filter((name) => name.startsWith('log-aside-'));

  beforeAll(async () => {
    split = await InProcessTriad.start([{ name: 'compare', version: '12.0', count: 1 }]);
    await split.stop(3);
    const added = await split.lic('admin', 'add', 'ann', '--role', 'viewer', '-o', split.folder.at('ann'));
    expect(added).toMatchObject({ code: 0 });
    await split.until('the change on both servers', ({ servers: [first, second] }) => {
      return first?.lastApplied === second?.lastApplied;
    });
    await split.stopAll();
    await split.start(3);
    expect(await split.lic('recover', 'lic3', '--yes')).toMatchObject({ code: 0 });
    await split.until('the recovery', () => true);
    await split.start(1);
  });

  afterAll(() => split[Symbol.asyncDispose]());

  it('without --yes prints what would be lost and the next steps, and changes nothing', async () => {
    const stderr = expect.stringMatching(
      /\nChanges to administrators \(1\):\n {2}- ann .*`lic repair lic2 --join lic3`/s,
    );
    expect(await rejoin()).toEqual({ code: 2, stdout: '', stderr });
    expect(await copies()).toEqual([]);
  });

  it('with --yes keeps a copy of the log, and rejoins', async () => {
    const stdout = expect.stringMatching(/^lic1 is joining the instance of lic3.*\nNext steps:\n/s);
    expect(await rejoin('--yes')).toMatchObject({ code: 0, stdout });
    await split.until('lic1 to follow lic3', ({ servers: [first] }) => first?.state === 'standby');
    expect(await copies()).toHaveLength(1);
  });
});

it('lic repair --join asks only for a preview, unless it has --yes', async () => {
  const requestsWith = async (...more: readonly string[]) =>
    (await withAnswer(refusal, 'repair', 'lic1', '--join', 'lic2', ...more)).requests;
  const request = { verb: 'rejoin', server: 'lic1', join: 'lic2' };
  expect(await requestsWith()).toEqual([{ ...request, dryRun: true }]);
  expect(await requestsWith('--yes')).toEqual([request]);
});

it('lic repair takes --yes only with --join', async () => {
  expect((await triad.lic('repair', 'lic1', '--yes')).stderr).toContain('--yes requires --join');
});

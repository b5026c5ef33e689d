import { connect } from '@lic/common/src/remote/requests.ts';
import { transportsWith } from '@lic/common/src/remote/server-list.ts';
import type { Connection } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import { answerAt } from '@lic/setup/src/by-key/replacement/survey.ts';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';
import { olderServer, reportOfOlderRelease } from '../../../testing/older-server.ts';
import { tamperingRelay } from '../../../testing/tampering-relay.ts';

let triad: InProcessTriad;

beforeAll(async () => {
  triad = await InProcessTriad.start([{ name: 'compare', version: '12.0', count: 1 }], {}, { isSingle: true });
});

afterAll(() => triad[Symbol.asyncDispose]());

const at = (...servers: readonly string[]): string[] => [
  ...['--servers', servers.join(), '--vendor-key', triad.vendorKey],
  ...['--token-file', triad.at(1, 'data', 'admin.token')],
];

const notReady = (client: Connection, { id }: { readonly id?: number }): void =>
  void client.send(JSON.stringify({ t: 'error', id, code: 'NOT_READY', message: 'Moving.', retryable: true }));

it.each([
  ['status'],
  ['status', '--all'],
  ['lmstat', '-a'],
  ['admin', 'list'],
  ['drain', 'lic1'],
  ['recover', 'lic1', '--yes'],
  ['report', 'export'],
  ['console', '--no-open'],
])('lic %s sends no request to a server that is too old', async (...command) => {
  const sent: unknown[] = [];
  await using server = await olderServer(triad, {
    report: reportOfOlderRelease,
    admin(client, message) {
      sent.push(message);
      client.abort();
    },
  });
  // The errors of unreachable servers must not hide it.
  const unreachable = `tcp://127.0.0.1:${triad.port(2)}`;
  const { code, stdout, stderr } = await lic(...command, ...at(unreachable, server.address, unreachable));
  expect(stderr).toContain(`The server "lic1" at ${server.address} runs lic 1.0.0`);
  expect(stderr).toContain('(SERVER_TOO_OLD)');
  expect({ code, stdout, sent }).toEqual({ code: 1, stdout: '', sent: [] });
});

it.each(['challenge', 'bookings'])('takes a server whose welcome lacks `%s` for too old', async (field) => {
  await using server = await olderServer(triad, { welcomeLacks: [field] });
  const unreachable = `tcp://127.0.0.1:${triad.port(2)}`;
  for (const command of [['status'], ['backup', triad.folder.at('none.gz')]]) {
    const { stderr } = await lic(...command, ...at(unreachable, server.address));
    expect(stderr).toContain(`The server at ${server.address} runs an older release`);
  }
});

it('does not say that a server which is too old has no sign-in', async () => {
  await using server = await olderServer(triad, { report: reportOfOlderRelease });
  const { stderr } = await lic('login', '--servers', server.address, '--vendor-key', triad.vendorKey);
  expect(stderr).toContain('(SERVER_TOO_OLD)');
});

it('passes over a server that is too old if another one can serve the command', async () => {
  await using server = await olderServer(triad, { report: reportOfOlderRelease });
  for (const command of [['status'], ['admin', 'list']])
    expect(await lic(...command, ...at(server.address, triad.addresses[0]!))).toMatchObject({ code: 0 });
});

it('does not take a server that is too old for one that is busy', async () => {
  await using server = await olderServer(triad, { report: reportOfOlderRelease });
  await expect(answerAt(server.address)).rejects.toMatchObject({ code: 'SERVER_TOO_OLD' });
});

it('believes a welcome that shows a supported release, whatever version the program of the server gives itself', async () => {
  await using server = await tamperingRelay(triad.addresses[0]!, {
    statusAnswer(client, message) {
      const answer = message as typeof message & { readonly report: StatusReport };
      client.send(JSON.stringify({ ...answer, report: reportOfOlderRelease(answer.report) }));
    },
  });
  expect(await lic('status', ...at(server.address))).toMatchObject({ code: 0 });
});

it('checks the release of a supported server only once', async () => {
  let reports = 0;
  const report = (same: StatusReport): StatusReport => {
    reports++;
    return same;
  };
  await using server = await olderServer(triad, { report });
  expect(await lic('admin', 'list', ...at(server.address))).toMatchObject({ code: 0 });
  expect(await lic('policy', 'show', ...at(server.address))).toMatchObject({ code: 0 });
  expect(reports).toBe(1);
});

it('does not say that a change may have been applied if the release could not be checked', async () => {
  await using server = await olderServer(triad, { status: (client) => client.abort() });
  const { code, stderr } = await lic('drain', 'lic1', ...at(server.address));
  expect(code).toBe(1);
  expect(stderr).toContain('closed before the response');
  expect(stderr).not.toContain('may have been applied');
});

it('sends only the requests of a backup to a server that refuses to report, as hosted seats do during a move', async () => {
  await using server = await olderServer(triad, { status: notReady });
  const known = { address: server.address, name: '', rank: undefined, token: undefined };
  await using connection = await connect(known, { vendorKey: triad.vendorKey, transports: transportsWith() });
  await expect(connection.checkReleaseFor({ verb: 'backup' })).resolves.toBeUndefined();
  await expect(connection.checkReleaseFor({ verb: 'admins' })).rejects.toThrow('Moving.');
});

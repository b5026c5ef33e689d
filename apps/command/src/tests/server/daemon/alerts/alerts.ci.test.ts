import { writeFile } from 'node:fs/promises';
import { parseServerConfig } from '@lic/common/src/config/server-config.ts';
import { loadOrMakeCertificate } from '@lic/common/src/keys/certificate.ts';
import { greetingName } from '@lic/server/src/daemon/alerts/email.ts';
import {
  sampleAlert as alert,
  channelsOf,
  startMailServer,
  startWebhook,
} from '@lic/server/src/testing/alert-receivers.ts';
import type { Alert } from '@lic/server-app';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { InProcessTriad } from '../../../../testing/in-process-triad.ts';

const timeout = 90_000;
const addresses = { from: 'lic@example.com', to: ['ann@example.com'] };

it('three servers test their receivers, and send each alert once through refusals and a failover', {
  timeout,
}, async () => {
  using hook = await startWebhook();
  using smtp = await startMailServer();
  const compare = { name: 'compare', version: '12.0', count: 1 };
  const email = { ...addresses, server: smtp.url, to: ['ann@example.com', 'bob@example.com'] };
  await using triad = await InProcessTriad.start([compare], {
    alerts: { webhooks: [{ url: hook.url }], email, after: '900ms' },
  });
  const posted = (code: string) => hook.posts.flatMap(({ alert }) => (alert.code === code ? [alert] : []));
  const mailed = (code: string) => smtp.mails.filter(({ text }) => text.includes(`Notice:   ${code}`));
  const counts = (code: string) => [posted(code).length, mailed(code).length];

  expect(await triad.lic('alerts', 'test')).toMatchObject({ code: 0 });
  expect(new Set(posted('TEST').map(({ sender }) => sender))).toEqual(new Set(InProcessTriad.names));
  expect(counts('TEST')).toEqual([3, 6]);

  hook.statuses.push(503);
  smtp.refused.add('bob@example.com');
  await triad.lic('reload', await triad.sign([{ ...compare, expiresAt: '2020-12-31' }]));
  await expect.poll(() => counts('FEATURE_ENDED'), { timeout }).toEqual([1, 2]);
  expect(mailed('FEATURE_ENDED').map(({ to }) => to)).toEqual(email.to);
  expect(mailed('FEATURE_ENDED')[0]?.text).toMatch(
    /Subject: \[lic acme\] CRITICAL: These.*What to do: Load a new license/s,
  );

  const lost = `lic${(await triad.inSync()).inControl}`;
  const other = lost === 'lic3' ? 'lic2' : 'lic3';
  await triad.stop(lost);
  await triad.reread(other, { alerts: { ...(await triad.config(other)).alerts, diskFreeMiB: 2 ** 40 } });
  await expect.poll(() => posted('SERVER_LOST').at(-1), { timeout }).toMatchObject({ server: lost, state: 'firing' });
  await expect.poll(() => counts('DISK_LOW'), { timeout }).toEqual([1, 2]);
  await triad.until('a quorum', () => true);
  expect(counts('FEATURE_ENDED')).toEqual([1, 2]);

  const { code, stdout } = await triad.lic('alerts', 'test');
  expect([code, stdout]).toEqual([1, expect.stringMatching(`${lost} +- +The server did not respond`)]);
  expect(stdout).not.toContain('secret-path');
});

describe('a channel', { timeout }, () => {
  let directory: TemporaryDirectory;
  let tls: Awaited<ReturnType<typeof loadOrMakeCertificate>>;
  beforeAll(async () => {
    directory = await TemporaryDirectory.make();
    tls = await loadOrMakeCertificate(directory.path, ['127.0.0.1']);
    await writeFile(directory.at('secret'), 'sesame\n');
    await writeFile(directory.at('empty'), '');
  });
  afterAll(() => directory[Symbol.asyncDispose]());

  const read = (alerts: object) => channelsOf(alerts, directory.at('lic.yaml'));

  async function send(alerts: object, changes: Partial<Alert> = {}, signal = new AbortController().signal) {
    for (const channel of await read(alerts)) await channel.send({ ...alert, ...changes }, signal);
  }

  it('posts with its token, only to a trusted server, and follows no redirect', async () => {
    using hook = await startWebhook(tls);
    const webhooks = [{ url: hook.url, tokenFile: 'secret' }];
    await expect(send({ webhooks })).rejects.toThrow(/certificate/);
    hook.statuses.push(307);
    await expect(send({ webhooks, ca: 'tls.pem' })).rejects.toThrow('It answered 307');
    await send({ webhooks, ca: 'tls.pem' });
    expect(hook.posts).toEqual([
      {
        text: '[lic acme] WARNING: Lost.\nStart it.',
        alert,
        headers: expect.objectContaining({ authorization: 'Bearer sesame' }),
      },
    ]);
  });

  it.each([false, true])(
    'mails with its password, only to a trusted server (TLS from the start: %s)',
    async (secure) => {
      using smtp = await startMailServer({
        ...tls,
        secure,
        authOptional: false,
        onAuth: ({ username: user, password }, _session, done) => done(null, password === 'sesame' ? { user } : {}),
      });
      const email = { ...addresses, server: smtp.url, starttls: true, username: 'lic', passwordFile: 'secret' };
      await expect(send({ email })).rejects.toThrow(/certificate/);
      await send({ email, ca: 'tls.pem' }, { state: 'resolved', text: 'Two\r\nlines.' });
      expect(smtp.mails).toMatchObject([
        { isSecure: true, text: expect.stringContaining('RESOLVED: Two\\u000d\\u000alines.') },
      ]);
    },
  );

  it('greets the mail server with a full name, or with `ehlo`', async () => {
    using smtp = await startMailServer();
    await send({ email: { ...addresses, server: smtp.url } });
    await send({ email: { ...addresses, server: smtp.url, ehlo: 'lic1.example.org' } });
    expect(smtp.mails).toMatchObject([
      { ehlo: expect.stringMatching(/^[\w-]+(\.[\w-]+)+$/) },
      { ehlo: 'lic1.example.org' },
    ]);
  });

  it.each([
    ['Lic1.example.org.', '192.0.2.7', 'lic1.example.org'],
    ['lic1', '192.0.2.7', '[192.0.2.7]'],
    ['localhost.localdomain', '::ffff:192.0.2.7', '[192.0.2.7]'],
    ['laptop.local', 'fe80::7%eth0', '[IPv6:fe80::7]'],
    ['LIC1', '127.0.0.1', 'lic1.example.com'],
    ['localhost', '::1', 'lic.example.com'],
    ['my_pc.example.org', '127.0.0.1', 'my.example.com'],
  ])('greets as a machine named %s at %s with %s', (machine, address, name) => {
    expect(greetingName(machine, address, addresses.from)).toBe(name);
  });

  it('mails nothing where TLS is needed and not offered', async () => {
    using smtp = await startMailServer();
    await expect(send({ email: { ...addresses, server: smtp.url, starttls: true } })).rejects.toThrow(/STARTTLS/);
    expect(smtp.mails).toEqual([]);
  });

  it('stops waiting for an unresponsive receiver when aborted', async () => {
    using hook = await startWebhook();
    hook.statuses.push('silence');
    const posting = new AbortController();
    const posted = send({ webhooks: [{ url: hook.url }] }, {}, posting.signal);
    await expect.poll(() => hook.statuses, { timeout }).toEqual([]);
    posting.abort();
    await expect(posted).rejects.toThrow(/abort/);

    const mailing = new AbortController();
    using smtp = await startMailServer({ ...tls, onMailFrom: () => mailing.abort() });
    const email = { ...addresses, server: smtp.url, starttls: true };
    await expect(send({ email, ca: 'tls.pem' }, {}, mailing.signal)).rejects.toThrow(/abort|closed/i);
  });

  const email = { ...addresses, server: 'smtp://mail.example.com' };
  it.each([
    [{ webhooks: [{ url: 'chat.example.com' }] }, 'alerts.webhooks[0].url'],
    [{ webhooks: Array.from({ length: 21 }, () => ({ url: 'https://example.com' })) }, 'at most 20 items'],
    [{ webhooks: [{ url: 'https://example.com', tokenFile: 'empty' }] }, 'it is empty'],
    [{ email: { ...email, server: 'mail.example.com' } }, 'expected smtp://HOST:PORT'],
    [{ email: { ...email, to: ['a@example.com, b@example.com'] } }, 'alerts.email.to[0]'],
    [{ email: { ...email, username: 'lic' } }, 'username and passwordFile together'],
    [{ email: { ...email, username: 'lic', passwordFile: 'none' } }, 'alerts.email.passwordFile'],
    [{ email: { ...email, ehlo: 'a\r\nRSET' } }, 'alerts.email.ehlo'],
    [{ webhooks: [{ url: 'https://example.com', format: 'gchat' }] }, '"google-chat"'],
    [{ webhooks: [{ url: 'https://example.com', format: 'pagerduty' }] }, 'routingKeyFile: missing'],
    [{ webhooks: [{ url: 'https://example.com', routingKeyFile: 'secret' }] }, 'not allowed with other formats'],
    [{ ca: 'secret' }, 'alerts.ca'],
    [{ ignore: ['POOL_EMPTY'] }, 'the code of a notice'],
  ])('refuses an invalid configuration (%#)', async (alerts, words) => {
    await expect(read(alerts)).rejects.toMatchObject({
      code: 'CONFIG_INVALID',
      message: expect.stringContaining(words),
    });
  });

  const secret = 'sesame0123456789abcdef0123456789';
  it.each([
    `alerts: { webhooks: [{ url: chat.example.com/${secret} }] }`,
    `alerts: { webhooks: [https://example.com/${secret}] }`,
    `alerts: { webhooks: [{url:https://example.com/${secret}}] }`,
    `alerts: { webhooks: { url: https://example.com/${secret} } }`,
    `alerts: { webhooks: [{ url: https://example.com, format: pagerduty, routingKey: ${secret} }] }`,
    `alerts: { webhooks: [{ url: https://example.com, format: pagerduty, routingKeyFile: ${secret} }] }`,
    `alerts: { email: { server: "smtp://lic:${secret}@example.com", password: ${secret} } }`,
    `alerts:\nwebhooks: [{ url: https://example.com/${secret} }]`,
    `alerts:\n  webhooks:\n    - url: https://example.com/${secret}\n     format: slack`,
  ])('quotes no secret of an invalid configuration (%#)', (yaml) => {
    const parse = () => parseServerConfig(yaml, 'lic.yaml');
    expect(parse).toThrow(/alerts|webhooks|line 4/);
    expect(parse).not.toThrow(/sesame/);
  });
});

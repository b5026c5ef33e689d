import { expect, it } from 'vitest';
import { type KnownServer, noticesOfServer } from './report-notices.ts';

it.each([
  [['tls://0.0.0.0:7411'], /^Open .*firewall.*IPv4/],
  [['tls://[::]:7411'], /^Open .*firewall(?!.*IPv4)/],
  [['tcp://lic1:7411'], /^Open .*firewall/],
  [['tls://0.0.0.0:7511'], /^Correct `listen`/],
  [['tls://127.0.0.1:7411'], /^Correct `listen`/],
  [undefined, /^Correct `listen`.*firewall/],
])('advises for a closed address of a server that listens on %j: %s', (listen, advice) => {
  const server = { notices: [], closed: ['tls://lic1:7411'], listen } as unknown as KnownServer;
  expect(noticesOfServer(server, null)).toMatchObject([
    { code: 'ADDRESS_UNREACHABLE', advice: expect.stringMatching(advice) },
  ]);
});

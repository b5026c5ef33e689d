import { expect, it } from 'vitest';
import { ConnectionCounts } from './connection-counts.ts';

const link = (remote: string, origin?: string, relayedBy?: string) => ({ remote, origin, relayedBy });

it('counts open connections, those without TLS and those of each page, but no relayed ones', () => {
  const counts = new ConnectionCounts((address) => address.startsWith('ws:'));
  const [plain, page, relayed] = [link('ws://a'), link('wss://b', 'https://cad'), link('ws://c', 'https://cad', 'ash')];
  const rare = link('ws://d', 'https://rare');
  for (const one of [plain, rare, page, page, relayed]) counts.opened(one);
  const origins = [
    { origin: 'https://cad', connections: 2 },
    { origin: 'https://rare', connections: 1 },
  ];
  expect(counts).toMatchObject({ all: 4, plain: 2, origins });

  for (const one of [plain, rare, page, relayed]) counts.closed(one);
  expect(counts).toMatchObject({ all: 1, plain: 0, origins: [{ origin: 'https://cad', connections: 1 }] });
});

import { sleep } from '@lic/support/waiting';
import { expectError, expectThat } from '../runner/expectations.ts';
import type { FakeScenario } from '../runner/scenario.ts';
import { frame, frameHeader, frameKinds } from '../servers/frames.ts';
import { features, merge } from './terms.ts';

const { text, binary, ping } = frameKinds;
/** A message that is valid, apart from the bytes of its note. */
const withNote = (note: Buffer): Buffer =>
  Buffer.concat([
    Buffer.from('{"t":"ended","grants":[{"grant":"g9","reason":"revoked","note":"'),
    note,
    Buffer.from('"}]}'),
  ]);

const oversized = {
  'a length of 4 GiB': frameHeader(text, 2 ** 32 - 1),
  'a length of 2 GiB': frameHeader(text, 2 ** 31),
  'a length just above 16 MiB': frameHeader(text, 2 ** 24 + 1),
};

const malformed = {
  'an unknown kind': frame(7, '{}'),
  'a binary frame': frame(binary, '{}'),
  'an empty text': frame(text),
  'invalid UTF-8': frame(text, withNote(Buffer.from([0xc3, 0x28, 0xff]))),
  'JSON that is cut off': frame(text, '{"t":"ending","grants":[{"grant":"g1"'),
  'JSON that is no object': frame(text, 'null'),
  'arrays nested 200000 deep': frame(text, '['.repeat(200_000)),
  'a field of the wrong type': frame(text, '{"t":"ending","grants":"g1"}'),
  'a grant without fields': frame(text, '{"t":"granted","seq":1,"epoch":1,"grant":{}}'),
};

const unreadable = (kind: string, frames: Record<string, Buffer>): FakeScenario => ({
  name: `${kind} frames end the connection, and the seat continues on the next`,
  async play(player) {
    const survive = async ([what, bytes]: [string, Buffer]): Promise<void> => {
      // Heartbeats are too rare to reveal a connection that is stuck.
      const server = await player.fake({ features, lie: { leaseMs: 3_600_000 }, welcome: { settings: rarely } });
      const seat = await player.checkout(server, 'compare');
      const sockets = [...server.sockets];
      for (const socket of sockets) socket.write(bytes);
      await player.trace.until(`the end of the connection after ${what}`, () => sockets.every((one) => one.destroyed));
      await server.untilHeard('resume');
      await seat.expectKept();
    };
    await Promise.all(Object.entries(frames).map(survive));
  },
});

const rarely = { repeatAfterMs: 5_000, leaseMs: 3_600_000 };

/** What a client makes of the bytes that it receives. */
export const wireScenarios: readonly FakeScenario[] = [
  unreadable('oversized', oversized),
  { ...unreadable('malformed', malformed), isSlow: true },
  {
    name: 'a peer that answers the hello with garbage counts as absent',
    isSlow: true,
    async play(player) {
      const real = await player.fake({ features });
      const garbage = [
        Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n'),
        frame(text, '{"t":"welcome"}'),
        frame(text, '['),
      ];
      const addresses: string[] = [];
      for (const bytes of garbage) {
        const peer = await player.fake({ features });
        peer.write = (socket) => socket.write(bytes);
        addresses.push(peer.address);
      }
      await expectError(
        player.checkout({ vendorKeys: real.vendorKeys, addresses }, 'compare', { controlWaitMs: 1_000 }),
        'NO_SERVER',
      );
      await player.checkout({ vendorKeys: real.vendorKeys, addresses: [...addresses, real.address] }, 'compare');
    },
  },
  {
    name: 'frames may arrive in pieces, between pings, and with unknown fields',
    async play(player) {
      const unknown = { later: { list: [1.5, null, 'é\u0001😀'], '€': 1e21 } };
      const server = await player.fake({ features, welcome: unknown, lie: unknown, adds: unknown });
      let written = Promise.resolve();
      server.write = (socket, message) => {
        const bytes = Buffer.concat([frame(ping), frame(text, message)]);
        const cuts = [0, 3, 7, 12, bytes.length - 1];
        for (const [at, from] of cuts.entries())
          written = written.then(() => sleep(2)).then(() => void socket.write(bytes.subarray(from, cuts[at + 1])));
      };
      const seat = await player.checkout(server, 'compare');
      const pongs = server.pongs;
      written = written.then(() => {
        for (const socket of server.sockets) socket.write(frame(ping));
      });
      await player.trace.until('a pong', () => server.pongs > pongs);
      await seat.expectKept();
    },
  },
  {
    name: 'a license of 1000 features is accepted',
    isSlow: true,
    async play(player) {
      const many = Array.from({ length: 1_000 }, (_, at) => ({ ...merge, name: `module-${at}` }));
      const server = await player.fake({ features: many });
      const { facts } = await player.checkout(server, 'module-999');
      expectThat(facts.feature === 'module-999', 'The seat is of another feature.');
    },
  },
];

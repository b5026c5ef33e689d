import type { Socket } from 'node:net';
import { vendor } from '@lic/support/fake-server';
import { until } from '@lic/support/waiting';
import { expectError, expectFailure, expectThat } from '../../runner/expectations.ts';
import type { Player } from '../../runner/player.ts';
import type { FakeScenario } from '../../runner/scenario.ts';
import { answersWithLineFeeds, listenAsProxy } from '../../servers/http-proxy.ts';
import { listen, tlsTerminator } from '../../servers/listener.ts';
import { signInAdvice } from '../hosted/advice.ts';
import { features } from '../terms.ts';
import { shortWait, usualWait } from './defaults.ts';
import { expectQuitHeard, freedWithinMs } from './quitting.ts';

/** Answers the first bytes as a hotel's gateway does. */
function showLoginPage(socket: Socket): void {
  socket.once('data', () => socket.end('HTTP/1.1 302 Found\r\nLocation: /login\r\nContent-Length: 0\r\n\r\n'));
}

/**
 * A call gets a hotel's page in place of the leader. The standby's connection stays open and quiet,
 * as does one that a change of networks has ended.
 */
async function moveToHotel(player: Player): Promise<void> {
  const leader = await player.fake({ features, welcome: { settings: { repeatAfterMs: 250, leaseMs: 60_000 } } });
  const standby = await player.fake({ features, welcome: { state: 'standby' } });
  const gate = await player.gate(leader.address);
  // The standby has no gate: a client that keeps only one connection must get this one during the second call.
  const target = { addresses: [gate.address, standby.address], vendorKeys: leader.vendorKeys };
  // The standby answers first. The C client would count it as reached if its welcome came during the second call.
  const releaseLeader = leader.holdBack();
  const { write } = standby;
  standby.write = (socket, text) => {
    write(socket, text);
    releaseLeader();
  };
  await player.warmUp();
  // Two handshakes in a row don't fit into a short wait on a machine that keeps stalling.
  const product = await player.open(target, { controlWaitMs: shortWait.controlWaitMs * (1 + player.replays.length) });
  await product.timed(async () => {
    await product.checkout('compare');
    gate.interceptor = showLoginPage;
    gate.roam();
    const { message } = await expectError(product.checkout('merge'), ['NO_SERVER', 'NO_QUORUM']);
    expectThat(message.includes(signInAdvice) && !/quorum/i.test(message), `The advice is wrong: ${message}`);
  });
}

/** Changes networks before a checkout, and again before the quit. */
async function roamWithLateRepeats(player: Player): Promise<void> {
  const server = await player.fake({ features, welcome: { settings: { repeatAfterMs: 2_500, leaseMs: 60_000 } } });
  const gate = await player.gate(server.address);
  const product = await player.open({ addresses: [gate.address], vendorKeys: server.vendorKeys }, usualWait);
  await product.checkout('compare');
  gate.roam();
  await product.checkout('merge');
  gate.roam();
  await expectQuitHeard({
    product,
    quit: () => product.close(),
    expectHeard: () => until("the client's goodbye", () => server.all('goodbye')[0], { boundMs: freedWithinMs }),
  });
}

/** What stands between a client and license servers in other people's networks. */
export const networkScenarios: readonly FakeScenario[] = [
  {
    name: 'ordinary day: calls outlast a change of networks, even if the server asks for late repeats',
    isSlow: true,
    play: roamWithLateRepeats,
  },
  {
    name: "ordinary day: a hotel's page in place of the servers gets the advice to sign in",
    isSlow: true,
    async play(player) {
      const terminator = await tlsTerminator();
      const withTls = (socket: Socket): void => showLoginPage(terminator.accept(socket));
      await player.warmUp();
      for (const gateway of [showLoginPage, withTls]) {
        const { address } = player.own(await listen(gateway));
        const target = { addresses: [address], vendorKeys: [vendor.publicKey] };
        const product = await player.open(target, shortWait);
        await product.timed(() => expectFailure(product.checkout('compare'), 'NO_SERVER', signInAdvice));
      }
    },
  },
  {
    name: "ordinary day: a quiet connection to a standby does not hide a hotel's page",
    isSlow: true,
    play: moveToHotel,
  },
  {
    name: 'ordinary day: servers are reached through a proxy whose answer has bare line feeds',
    isSlow: true,
    async play(player) {
      const server = await player.fake({ features });
      const down = await player.fake({ features });
      down.goDown();
      const credentials = 'ann:harbor';
      for (const answer of answersWithLineFeeds) {
        const proxy = player.own(await listenAsProxy(new URL(down.address).host, server.address, credentials, answer));
        const url = proxy.address.replace('tls://', `http://${credentials}@`);
        await player.checkout(down, 'compare', { proxy: url, ...usualWait });
      }
    },
  },
];

import type { Socket } from 'node:net';
import { vendor } from '@lic/support/fake-server';
import { until } from '@lic/support/waiting';
import { expectError, expectFailure, repeatUntil } from '../../runner/expectations.ts';
import type { Player } from '../../runner/player.ts';
import type { FakeScenario } from '../../runner/scenario.ts';
import { answersWithLineFeeds, listenAsProxy } from '../../servers/http-proxy.ts';
import { listen, tlsTerminator } from '../../servers/listener.ts';
import { signInAdvice } from '../hosted/advice.ts';
import { features } from '../terms.ts';
import { shortWait, usualWait } from './defaults.ts';
import { expectQuitHeard, freedWithinMs, type Quitter } from './quitting.ts';

/** Answers the first bytes as a hotel's gateway does. */
function showLoginPage(socket: Socket): void {
  socket.once('data', () => socket.end('HTTP/1.1 302 Found\r\nLocation: /login\r\nContent-Length: 0\r\n\r\n'));
}

/**
 * The error of a call that gets a hotel's page in place of the leader. The stand-by's connection stays open and quiet,
 * as does one that a change of networks has ended.
 */
async function messageAtHotel(player: Player): Promise<string> {
  const leader = await player.fake({ features, welcome: { settings: { repeatAfterMs: 250, leaseMs: 60_000 } } });
  const standBy = await player.fake({ features, welcome: { state: 'standby' } });
  const gate = await player.gate(leader.address);
  const target = { addresses: [gate.address, standBy.address], vendorKeys: leader.vendorKeys };
  const product = await player.open(target, shortWait);
  await product.checkoutPatiently('compare');
  gate.interceptor = showLoginPage;
  gate.roam();
  return (await expectError(product.checkout('merge'), ['NO_SERVER', 'NO_QUORUM'])).message;
}

/** Changes networks before a checkout, and again before the quit. */
async function roamWithLateRepeats(player: Player): Promise<Quitter> {
  // Hosted servers of 0.7.0 announce this time.
  const server = await player.fake({ features, welcome: { settings: { repeatAfterMs: 2_500, leaseMs: 60_000 } } });
  const gate = await player.gate(server.address);
  const product = await player.open({ addresses: [gate.address], vendorKeys: server.vendorKeys }, usualWait);
  await product.checkout('compare');
  gate.roam();
  await product.checkout('merge');
  gate.roam();
  return {
    quit: () => product.close(),
    expectHeard: () => until("the client's goodbye", () => server.all('goodbye')[0], { boundMs: freedWithinMs }),
  };
}

/** What stands between a client and license servers in other people's networks. */
export const networkScenarios: readonly FakeScenario[] = [
  {
    name: 'ordinary day: calls outlast a change of networks, even if the server asks for late repeats',
    isSlow: true,
    play: (player) => expectQuitHeard(() => roamWithLateRepeats(player)),
  },
  {
    name: "ordinary day: a hotel's page in place of the servers gets the advice to sign in",
    isSlow: true,
    async play(player) {
      const terminator = await tlsTerminator();
      const withTls = (socket: Socket): void => showLoginPage(terminator.accept(socket));
      for (const gateway of [showLoginPage, withTls]) {
        const { address } = player.own(await listen(gateway));
        const target = { addresses: [address], vendorKeys: [vendor.publicKey] };
        const product = await player.open(target, { controlWaitMs: 1_000 });
        await expectFailure(() => product.checkout('compare'), 'NO_SERVER', signInAdvice);
      }
    },
  },
  {
    name: "ordinary day: a quiet connection to a stand-by does not hide a hotel's page",
    isSlow: true,
    async play(player) {
      // On a busy machine, the stand-by may answer so late that a client rightly counts it as reached.
      let message = '';
      const call = async (): Promise<void> => {
        message = await messageAtHotel(player);
      };
      const isTrue = (): boolean => message.includes(signInAdvice) && !/quorum/i.test(message);
      await repeatUntil('the advice to sign in, without a quorum', isTrue, call);
    },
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

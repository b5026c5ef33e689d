import { expectEqual, expectError, expectThat } from '../../runner/expectations.ts';
import type { Player } from '../../runner/player.ts';
import type { HostedScenario } from '../../runner/scenario.ts';
import { Workstation } from '../../runner/workstation.ts';
import type { HostedServer } from '../../servers/hosted-server.ts';
import { listen, tlsTerminator } from '../../servers/listener.ts';
import { breaks, page, ServiceGate } from '../../servers/service-gate.ts';
import { signInAdvice } from '../hosted/advice.ts';
import { usualWait } from './defaults.ts';

/** A job with the key in its variable, and the reverse proxy of the real office. */
interface Job {
  readonly player: Player;
  readonly server: HostedServer;
  readonly service: ServiceGate;
  readonly feature: string;
}

const unavailable = 'ACTIVATION_UNAVAILABLE';

function scenario(name: string, play: (job: Job) => Promise<void>): HostedScenario {
  return {
    name: `ordinary day: ${name}`,
    triad: 'hosted',
    features: { solve: { count: 10 } },
    async play(player, { triad: server, feature }) {
      const service = player.own(await ServiceGate.before(server, player.trace));
      await play({ player, server, service, feature: feature('solve') });
    },
  };
}

/** Short faults of the vendor's service, and a login page in its place. */
export const serviceScenarios: readonly HostedScenario[] = [
  scenario('a job outlasts a 502, a 504 and a 429 of the service', async ({ player, service, feature }) => {
    service.faults = [page(502), page(504), page(429)];
    await player.checkout(service, feature, usualWait);
    expectEqual('the number of requests', service.arrivalsMs.length, 4);
  }),

  scenario('a job waits as long as Retry-After says, but not beyond its own wait', async (job) => {
    const { player, service, feature } = job;
    service.faults = [page(503, { 'retry-after': '1' })];
    await player.checkout(service, feature, usualWait);
    const [firstMs = NaN, secondMs = NaN] = service.arrivalsMs;
    // A timer may fire a few milliseconds early.
    expectThat(secondMs - firstMs > 950, `The client has repeated its request after ${secondMs - firstMs} ms.`);
    service.faults = [page(503, { 'retry-after': '3600' })];
    await expectError(player.checkout(service, feature, usualWait), unavailable);
    expectEqual('the number of requests', service.arrivalsMs.length, 3);
  }),

  scenario('a job outlasts broken connections to the service', async ({ player, service, feature }) => {
    service.faults = [breaks.reset, breaks.beforeAnswer, breaks.withinAnswer];
    await player.checkout(service, feature, usualWait);
  }),

  scenario("a job's second call asks the service again", async ({ player, service, feature }) => {
    const product = await player.open(service, usualWait);
    service.faults = [page(500)];
    await expectError(product.checkout(feature), unavailable, 'a status that is not repeated');
    await product.checkout(feature);
    expectEqual('the number of requests', service.arrivalsMs.length, 2);
  }),

  scenario('activate outlasts a 502 and a broken connection', async ({ player, server, service }) => {
    const laptop = await Workstation.start(player);
    service.faults = [page(502), breaks.reset];
    await (await laptop.open(service, usualWait)).activate(server.key);
  }),

  scenario("a hotel's page in place of the service gets the advice to sign in", async (job) => {
    const { player, service, feature } = job;
    const terminator = await tlsTerminator();
    const { address } = player.own(await listen((socket) => terminator.accept(socket).resume()));
    const withOwnCertificate = { activation: address.replace('tls:', 'https:'), vendorKeys: service.vendorKeys };
    service.faults = [page(302, { location: `${service.activation}/login` })];
    for (const target of [service, withOwnCertificate]) {
      const { message } = await expectError(player.checkout(target, feature, usualWait), unavailable);
      expectThat(message.includes(signInAdvice), `The message lacks the advice to sign in: ${message}`);
    }
    expectEqual('the number of requests', service.arrivalsMs.length, 1);
  }),
];

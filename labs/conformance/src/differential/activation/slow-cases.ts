// Cases that wait for the clients' real timers, or start many processes.
import { dayMs } from '@lic/runtime/internal/durations';
import { sleep, until } from '@lic/support/waiting';
import { expectEqual, expectFields } from '../../runner/expectations.ts';
import { activationCases, as, crowd, expectBounded, waitMs } from './customer.ts';
import { hosts, Network } from './network.ts';
import { down } from './vendor-site.ts';

export const slowActivationCases = activationCases(
  {
    async 'a vendor that is over 5 s away'(ann) {
      await ann.activate();
      ann.site.delay = () => sleep(waitMs + 1500);
      ann.pass(35);
      await ann.checkout();
      ann.expectRefreshes(1, 'for a denied call');
    },

    async 'many processes start together'(ann) {
      await ann.activate();
      const products = await Promise.all(crowd.map((process) => ann.open({}, process)));
      await ann.site.order({ add: { cad: crowd.length } });
      ann.site.delay = () => sleep(waitMs + 1500);
      ann.pass(35);
      await Promise.all(products.map((product) => product.checkout('cad')));
      ann.expectRefreshes(1, 'for all processes');
      for (const process of crowd) await ann.desk.processes.kill(process);
    },

    async 'a silent vendor does not delay the list of features beside another source'(ann) {
      await ann.activate();
      ann.desk.machine.write(`${ann.directory()}/other.lic`, await ann.desk.sign('OTHER'));
      ann.site.fault = () => {};
      ann.pass(35);
      for (const process of [as.ann, as.annAgain, as.ann]) await ann.run((one) => one.features(), {}, process);
      ann.expectRefreshes(1, 'for three starts');
    },

    async 'a silent proxy leaves time to try directly'(ann) {
      await using network = await Network.open(ann.site);
      await ann.activate();
      network.states.variable = 'silent';
      ann.pass(35);
      await ann.checkout({ activation: ann.site.urlAt(hosts.known) }, as.behindProxy);
      expectEqual('the connections', network.connections, ['variable', 'direct']);
    },

    async 'a slow tunnel or TLS handshake keeps its connection'(ann) {
      await using network = await Network.open(ann.site);
      await ann.activate();
      network.delay = () => sleep(waitMs + 1500);
      for (const process of [as.behindProxy, as.ann]) {
        ann.pass(35);
        await ann.checkout({ activation: ann.site.urlAt(hosts.known) }, process);
      }
      expectEqual('the connections', network.connections, ['variable', 'direct']);
    },

    async 'retake brings a seat back after a sleep, until a refund'(ann) {
      await ann.activate();
      const seat = await (await ann.open({ retake: true })).checkout('cad');
      ann.site.fault = down;
      await ann.sleep(35);
      await until('a failed refresh', () => ann.site.requests.length > 1 || seat.hasEnded);
      ann.site.fault = undefined;
      await seat.untilHolds(true);
      await ann.site.order({ cancel: true });
      await ann.sleep(35);
      await seat.expectEnd('expired');
    },

    async 'a killed process leaves the request to a denied one'(ann) {
      const { fileEndsAtMs } = await ann.activate();
      ann.site.fault = () => {};
      ann.pass(35);
      // The killed process never answers.
      void (await ann.open({}, as.annAgain)).features().catch(() => {});
      await until('the refresh', () => ann.site.requests.length > 1);
      ann.site.fault = undefined;
      const seat = ann.checkout();
      await ann.desk.processes.kill(as.annAgain);
      await expectBounded('The checkout', seat);
      expectFields('the seat', await seat, { expiresAtMs: fileEndsAtMs! + 35 * dayMs });
    },
  },
  'activation, slow',
);

// Sites whose way to the vendor leads through a proxy.
import { expectEqual, expectError, expectThat } from '../../runner/expectations.ts';
import { activationCases, as, expectMessage } from './customer.ts';
import { hosts, Network, proxyUrl } from './network.ts';

const unavailable = 'ACTIVATION_UNAVAILABLE';

export const proxyCases = activationCases({
  async 'only the proxy of HTTPS_PROXY knows the service'(ann) {
    await using network = await Network.open(ann.site);
    const options = { activation: ann.site.urlAt(hosts.hidden) };
    await ann.activate(options, as.behindProxy);
    ann.pass(35);
    await ann.checkout(options, as.behindProxy);
    expectEqual('the connections', network.connections.splice(0), ['variable', 'variable']);
    await ann.run((one) => one.refresh(), {}, as.behindProxy);
    expectEqual('the connections for a service on loopback', network.connections, []);
  },

  async "a variable's proxy has a fallback, and an option's has none"(ann) {
    await using network = await Network.open(ann.site);
    const activation = ann.site.urlAt(hosts.known);
    const activate = (options = {}) => ann.activate({ activation, ...options }, as.behindProxy);
    for (const state of ['dead', 'refusing'] as const) {
      network.states.variable = state;
      await activate();
      expectEqual(
        `the routes with a ${state} proxy`,
        [...new Set(network.connections.splice(0))],
        ['variable', 'direct'],
      );
    }
    network.states.direct = 'dead';
    const error = await expectError(activate(), unavailable);
    expectThat(/through the proxy of HTTPS_PROXY, .*403.*; directly, ./s.test(error.message), error.message);
    expectThat(!error.message.includes('secret'), `The message has the password. ${error.message}`);

    Object.assign(network.states, { direct: 'open', variable: 'open' });
    network.reset();
    await activate({ proxy: proxyUrl('option') });
    await activate({ proxy: proxyUrl('variable'), activationProxy: proxyUrl('option') });
    network.states.option = 'refusing';
    expectMessage(await expectError(activate({ activationProxy: proxyUrl('option') }), unavailable), '403');
    expectEqual('the routes with an option', [...new Set(network.connections)], ['option']);
  },

  async 'license servers do not use the proxy for the service'(ann) {
    await using network = await Network.open(ann.site);
    const servers = [(await ann.desk.serve()).address.replace('127.0.0.1', hosts.known)];
    await ann.checkout({ servers, activationProxy: proxyUrl('option') }, as.behindProxy);
    expectEqual('the connections', network.connections, []);
  },
});

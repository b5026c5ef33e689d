// Sites whose way to the vendor leads through a proxy.
import { expectEqual, expectError, expectThat } from '../../runner/expectations.ts';
import { activationCases, as, expectMessage, patient } from './customer.ts';
import { hosts, Network, proxyAdvice, proxyUrl } from './network.ts';

import { down } from './vendor-site.ts';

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

  async 'a request without a proxy says what would name one'(ann) {
    await using network = await Network.open(ann.site);
    const messageOf = async (activation: string, process: number): Promise<string> =>
      (await expectError(ann.activate({ activation }, process), unavailable)).message;
    const hidden = ann.site.urlAt(hosts.hidden);
    const unset = await messageOf(hidden, as.ann);
    expectThat(unset.endsWith(proxyAdvice), `The message lacks the advice. ${unset}`);
    const unusable = await messageOf(hidden, as.withUnusableProxy);
    const cause = 'https_proxy is ignored: only http:// proxies are supported.';
    expectThat(unusable.endsWith(cause) && !unusable.includes('secret'), `The message is wrong. ${unusable}`);
    expectEqual('the connections', network.connections, []);

    ann.site.fault = down;
    for (const activation of [ann.site.urlAt(hosts.known), 'http://127.0.0.1:1']) {
      const message = await messageOf(activation, as.ann);
      expectThat(!message.includes('HTTPS_PROXY'), `No proxy would help with ${activation}. ${message}`);
    }
  },

  async "a proxy's odd password is in no error, log or attempt"(ann) {
    await using network = await Network.open(ann.site);
    const product = await ann.open({ activation: ann.site.urlAt(hosts.hidden) }, as.behindProxy);
    await product.activate(ann.key);
    const parts = ['secret', '1@100', '1%40100'];
    for (const state of ['dead', 'refusing'] as const) {
      network.states.variable = state;
      const { message } = await expectError(product.refresh(), unavailable);
      expectThat(!parts.some((part) => message.includes(part)), `The message has the password. ${message}`);
      ann.expectUnwritten(parts);
    }
  },

  async 'license servers do not use the proxy for the service'(ann) {
    await using network = await Network.open(ann.site);
    const servers = [(await ann.desk.serve()).address.replace('127.0.0.1', hosts.known)];
    await ann.checkout({ servers, activationProxy: proxyUrl('option'), ...patient }, as.behindProxy);
    expectEqual('the connections', network.connections, []);
  },
});

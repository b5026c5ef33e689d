import { expectEqual, expectFailure } from '../runner/expectations.ts';
import type { Player, ProductOptions } from '../runner/player.ts';
import type { FakeScenario } from '../runner/scenario.ts';
import { Workstation } from '../runner/workstation.ts';
import { impatient, inspectionAdvice } from '../scenarios/hosted/advice.ts';
import {
  type Company,
  lineFeedCredentials,
  proxyHost,
  seatsDomain,
  withDeadAddresses,
  withDirectWay,
} from './company.ts';
import { accounts, squidPorts } from './squid.ts';

const unavailable = 'ACTIVATION_UNAVAILABLE';
/** Nothing listens on it in the company's network. */
const deadPort = 8089;

const proxyAt = (port: number): string => `http://${proxyHost}:${port}`;
const proxyFor = (user: string, password: string): string =>
  `http://${user}:${password}@${proxyHost}:${squidPorts.password}`;

/** A password as it may leak: as it is, in a URL, and in a header. */
function spellingsOf(user: string, password: string): string[] {
  return [password, encodeURIComponent(password), btoa(`${user}:${password}`)];
}

/** Activates the key, and takes a hosted seat. */
async function work(company: Company, laptop: Workstation, options?: ProductOptions): Promise<void> {
  const product = await laptop.open(company, options);
  await product.activate(company.key);
  await product.checkout('solve');
  await product.close();
}

async function expectActivationError(company: Company, laptop: Workstation, options: ProductOptions, text: string) {
  const product = await laptop.open(company, options);
  await expectFailure(product.activate(company.key), unavailable, text);
}

function passwordScenario(company: Company, { user, password }: (typeof accounts)[number]): FakeScenario {
  return {
    name: `${user}:${password} in https_proxy passes Squid, and no failure shows the password`,
    async play(player) {
      const laptop = await Workstation.start(player, { https_proxy: proxyFor(user, password) });
      await work(company, laptop);

      const forbidden = await laptop.open({
        activation: 'https://forbidden.acme.test',
        vendorKeys: company.vendorKeys,
      });
      await expectFailure(forbidden.refresh(), unavailable, '403');
      expectEqual('the number of .attempt files', (await laptop.files(/\.attempt$/)).length, 1);

      const mistyped = `${password}x`;
      const activationProxy = proxyFor(user, mistyped);
      await expectActivationError(company, laptop, { activationProxy }, '407');
      const product = await laptop.open(company, { activationProxy, ...impatient });
      await product.timed(() => expectFailure(product.checkout('solve'), 'NO_SERVER', '407'));
      await laptop.expectKeptSecret([company.key, ...spellingsOf(user, password), ...spellingsOf(user, mistyped)]);
    },
  };
}

/** What each client has to do in a company's network. The scenarios that wait longest come first. */
export function companyScenarios(company: Company): readonly FakeScenario[] {
  const withBothWays = (player: Player, port: number) =>
    Workstation.start(player, { HTTPS_PROXY: proxyAt(port), ...withDirectWay });
  return [
    {
      name: "if the variable's proxy is silent, the client connects directly",
      play: async (player) => work(company, await withBothWays(player, company.silentPort)),
    },
    {
      name: "if the variable's proxy inspects TLS, hosted seats take the direct way",
      play: async (player) => work(company, await withBothWays(player, squidPorts.inspecting)),
    },
    {
      name: 'activation passes inspection, and hosted seats do once the domain that the error names is exempt',
      async play(player) {
        const laptop = await Workstation.start(player, { HTTPS_PROXY: proxyAt(squidPorts.inspecting) });
        const product = await laptop.open(company, impatient);
        await product.activate(company.key);
        await product.timed(() => expectFailure(product.checkout('solve'), 'NO_SERVER', inspectionAdvice(seatsDomain)));
        await work(company, laptop, { activationProxy: proxyAt(squidPorts.exempting) });
      },
    },
    {
      name: "if the variable's proxy is dead, the client connects directly, but not if an option's is",
      async play(player) {
        const laptop = await withBothWays(player, deadPort);
        await work(company, laptop);
        const activationProxy = proxyAt(deadPort);
        await expectActivationError(company, laptop, { activationProxy }, company.activation);
        const product = await laptop.open(company, { activationProxy, ...impatient });
        await product.timed(() =>
          expectFailure(product.checkout('solve'), 'NO_SERVER', 'The hosted seats are unreachable.'),
        );
      },
    },
    {
      name: "ordinary day: the client passes over dead addresses of the service's name and of a proxy's",
      async play(player) {
        const laptop = await Workstation.start(player, withDeadAddresses);
        await (await laptop.open(company)).activate(company.key);
        await work(company, laptop, { activationProxy: proxyAt(squidPorts.userAgent) });
      },
    },
    {
      name: 'ordinary day: the service is reached through a proxy whose answer has bare line feeds',
      async play(player) {
        const laptop = await Workstation.start(player);
        for (const port of company.lineFeedPorts) {
          const activationProxy = `http://${lineFeedCredentials}@${proxyHost}:${port}`;
          await (await laptop.open(company, { activationProxy })).activate(company.key);
        }
      },
    },
    ...accounts.map((account) => passwordScenario(company, account)),
    {
      name: 'a proxy that demands a User-Agent lets the client pass, and without a proxy the error names the variable',
      async play(player) {
        const laptop = await Workstation.start(player);
        const advice = 'If this network requires a proxy, set HTTPS_PROXY.';
        await expectActivationError(company, laptop, {}, advice);
        await work(company, laptop, { activationProxy: proxyAt(squidPorts.userAgent) });
        const product = await laptop.open(company, impatient);
        await product.timed(() => expectFailure(product.checkout('solve'), 'NO_SERVER', advice));
      },
    },
    {
      name: 'a variable with https:// is named in the error, without its value',
      async play(player) {
        const { user, password } = accounts[0];
        const value = proxyFor(user, password).replace('http:', 'https:');
        const laptop = await Workstation.start(player, { https_proxy: value, ACME_LICENSE_KEY: company.key });
        const advice = 'https_proxy is ignored: only http:// proxies are supported.';
        await expectActivationError(company, laptop, {}, advice);
        const job = await laptop.open(company);
        await expectFailure(job.checkout('solve'), unavailable, advice);
        await laptop.expectKeptSecret([company.key, proxyHost, ...spellingsOf(user, password)]);
      },
    },
  ];
}

/** What only Java has to do. */
export function jvmScenarios(company: Company): readonly FakeScenario[] {
  const properties = (port: number) => ({
    JDK_JAVA_OPTIONS: `-Dhttps.proxyHost=${proxyHost} -Dhttps.proxyPort=${port}`,
  });
  return [
    {
      name: '-Dhttps.proxyHost names the proxy of the service and of hosted seats',
      play: async (player) => work(company, await Workstation.start(player, properties(squidPorts.userAgent))),
    },
    {
      name: "if the JVM's proxy is dead, the client connects directly",
      play: async (player) =>
        work(company, await Workstation.start(player, { ...properties(deadPort), ...withDirectWay })),
    },
  ];
}

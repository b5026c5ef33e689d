import type { SignatureScheme } from '@lic/interfaces';
import { declareSuites, namingRunner } from './declared-suites.ts';
import { RemoteAcceptor } from './remote-acceptor.ts';

/** Provided by the test process: calls a signature scheme on node:crypto. */
declare const callScheme: (alg: string, method: string, parameters: readonly unknown[]) => Promise<never>;

/** The page's own address. */
declare const location: { readonly search: string };

const settings = new URLSearchParams(location.search);
const channel = new WebSocket(settings.get('channel') as string);
const acceptor = new RemoteAcceptor(channel);
const cases = new Map<string, () => Promise<void>>();

const remoteScheme = (alg: SignatureScheme['alg']): SignatureScheme => ({
  alg,
  generate: (...parameters) => callScheme(alg, 'generate', parameters),
  publicKeyOf: (...parameters) => callScheme(alg, 'publicKeyOf', parameters),
  sign: (...parameters) => callScheme(alg, 'sign', parameters),
  verify: (...parameters) => callScheme(alg, 'verify', parameters),
});

declareSuites(
  namingRunner(
    (_name, body) => body(),
    (_name, fullName, body) => void cases.set(fullName, body),
  ),
  {
    listen: (limits) => acceptor.listen(limits),
    hangingAddress: settings.get('hanging') as string,
    scheme: remoteScheme,
  },
);

channel.addEventListener('open', () =>
  Object.assign(globalThis, {
    runCase: (fullName: string) => cases.get(fullName)?.() ?? Promise.reject(new Error('no such case')),
  }),
);

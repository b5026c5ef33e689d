import { schemeFor } from '@lic/core';
import type { SignatureScheme, Transport, TransportFactory } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import {
  realTransportWorld,
  type SuiteRunner,
  type TransportLimits,
  testRuntime,
  testSignatureScheme,
  testTransport,
} from '@lic/testkit';
import { ws } from '@lic/transport-ws';

/** The services that the test process provides to the page. */
export interface NodeSide {
  listen(limits: Partial<TransportLimits>): Transport['listen'];
  /** The address of a server that accepts connections and stays silent. */
  readonly hangingAddress: string;
  /** Returns the node:crypto implementation of an algorithm. */
  scheme(alg: SignatureScheme['alg']): SignatureScheme;
}

/**
 * The suites that Chromium passes. They are declared twice: in the page, where they run, and in the test process, which
 * learns the names of the cases from them.
 */
export function declareSuites(runner: SuiteRunner, node: NodeSide): void {
  testTransport(runner, {
    name: "ws on Chromium's WebSocket, dialling ws on Node",
    capabilities: {
      canAbort: true,
      seesOrderlyEnd: true,
      hasPorts: true,
      canHalfOpen: false,
      seesRefusal: false,
      canHangDial: true,
      showsCertificate: false,
    },
    makeWorld: () =>
      Promise.resolve(
        realTransportWorld({
          runtime,
          freeAddress: () => 'ws://127.0.0.1:0',
          make:
            (limits): TransportFactory =>
            (context) => ({ ...ws(limits)(context), listen: node.listen(limits) }),
          hangingAddress: () => Promise.resolve(node.hangingAddress),
        }),
      ),
  });
  testRuntime(runner, {
    name: 'a page in Chromium',
    capabilities: { canStepWall: false, isRepeatable: false, canKeepAlive: false },
    makeWorld: () => Promise.resolve({ runtime, run: (promise) => promise }),
  });
  for (const alg of ['Ed25519', 'RSA-PSS'] as const)
    testSignatureScheme(runner, {
      name: `${alg} on Chromium's Web Crypto, beside node:crypto`,
      capabilities: { settlesAtOnce: false },
      makeScheme: () => schemeFor(alg),
      makeReference: () => node.scheme(alg),
    });
}

/** A runner that passes each case, with its full name, to a callback. */
export function namingRunner(
  describe: (name: string, body: () => void) => void,
  it: (name: string, fullName: string, body: () => Promise<void>) => void,
): SuiteRunner {
  let path: readonly string[] = [];
  return {
    describe(name, body) {
      const inner = [...path, name];
      describe(name, () => {
        const outer = path;
        path = inner;
        body();
        path = outer;
      });
    },
    it: (name, body) => it(name, [...path, name].join(' > '), body),
  };
}

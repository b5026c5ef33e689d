import { testConsensus } from '../../consensus-suite/consensus-suite.ts';
import { testLogStore } from '../../log-store-suite/log-store-suite.ts';
import { testRuntime } from '../../runtime-suite/runtime-suite.ts';
import { testSignatureScheme } from '../../signature-suite/signature-suite.ts';
import { testTransport } from '../../transport-suite/transport-suite.ts';
import type { CapabilityManifest } from '../manifest.ts';
import type { SuiteRunner } from '../suite-runner.ts';

/** A suite with all of its cases, for inspection only. */
interface SuiteToRead {
  /** The files of `@lic/interfaces` that have the contract. */
  readonly contract: readonly string[];
  readonly capabilities: CapabilityManifest;
  declare(runner: SuiteRunner): void;
}

const neverRun = () => Promise.reject(new Error('These cases are read, not run.'));
const name = 'read';

const transport = {
  canAbort: true,
  seesOrderlyEnd: true,
  hasPorts: true,
  canHalfOpen: true,
  seesRefusal: true,
  canHangDial: true,
  showsCertificate: true,
  canInjectFaults: true,
  keepsProcessAlive: true,
};
const consensus = {
  isShared: true,
  canCutOff: true,
  canPause: true,
  canDelay: true,
  canRestore: true,
  canBreak: true,
  canRestart: true,
  canCrash: true,
  canStepWall: true,
  canCountConnections: true,
};
const logStore = { crash: true, faults: true, damage: true };
const signatureScheme = { settlesAtOnce: true };
const runtime = { canKeepAlive: true, canStepWall: true, isRepeatable: true };

/** Every suite by its name. */
export const everySuite: Readonly<Record<string, SuiteToRead>> = {
  testTransport: {
    contract: ['transport.ts'],
    capabilities: transport,
    declare: (runner) => testTransport(runner, { name, capabilities: transport, makeWorld: neverRun }),
  },
  testConsensus: {
    contract: ['consensus.ts', 'state-machine.ts'],
    capabilities: consensus,
    declare(runner) {
      for (const isShared of [true, false])
        testConsensus(runner, { name, capabilities: { ...consensus, isShared }, makeWorld: neverRun });
    },
  },
  testLogStore: {
    contract: ['log-store.ts'],
    capabilities: logStore,
    declare: (runner) => testLogStore(runner, { name, capabilities: logStore, makeSubject: neverRun }),
  },
  testSignatureScheme: {
    contract: ['signature-scheme.ts'],
    capabilities: signatureScheme,
    declare(runner) {
      for (const alg of ['Ed25519', 'RSA-PSS'] as const) {
        const makeScheme = () => ({ alg, generate: neverRun, publicKeyOf: neverRun, sign: neverRun, verify: neverRun });
        const capabilities = signatureScheme;
        testSignatureScheme(runner, { name, capabilities, makeScheme, makeReference: makeScheme });
      }
    },
  },
  testRuntime: {
    contract: ['runtime.ts'],
    capabilities: runtime,
    declare: (runner) => testRuntime(runner, { name, capabilities: runtime, makeWorld: neverRun }),
  },
};

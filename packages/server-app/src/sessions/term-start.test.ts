import { defaultSettings } from '@lic/core/internal';
import {
  createLedger,
  encodeCommand,
  lastingYieldVersion,
  ledgerVersions,
  recoverVersion,
} from '@lic/core/internal/ledger';
import { errorCode, silentLogger } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { ownBehaviour } from '../lifecycle/composition/own-behaviour.ts';
import { LeadershipTerm, type LeadershipTermParts } from './leadership-term.ts';
import { licenseText } from './testing/licenses.ts';

const commitMs = 100;
const holdMs = 73_000;
const text = await licenseText({
  features: [
    { name: 'cad', count: 1, leaseSeconds: 60 },
    { name: 'quick', count: 1 },
  ],
});

type Sessions = { isStopped: boolean; stop(): void };
type Parts = LeadershipTermParts<Sessions>;

/** A server with an empty ledger, on which a commit takes `commitMs`. `log` has the kinds of the applied commands. */
function newServer(change: (parts: Parts) => Partial<Parts> = () => ({})) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('leader');
  const ledger = createLedger({ verifyLicense: () => undefined });
  const log: string[] = [];
  const failures: string[] = [];
  /** What the status has announced, and the state of the ledger whenever sessions began to be served. */
  const announced: boolean[] = [];
  const servedAfter: string[][] = [];
  const own = ownBehaviour.termHooks();
  const status = { isServing: false, changed: () => void announced.push(status.isServing) };
  const parts: Parts = {
    runtime,
    logger: silentLogger,
    ledger,
    options: { settings: { ...defaultSettings, leaseMs: 10_000 } },
    license: { initial: { texts: [text], hash: '0'.repeat(64) } },
    clock: { stampMs: () => runtime.now() },
    status,
    isNew: true,
    recovery: { isDue: () => false, done: async () => {} },
    hooks: {
      ...own,
      onFailed(error, retry) {
        failures.push(errorCode(error));
        own.onFailed(error, retry);
      },
    },
    rivals: { lead: () => undefined, stop() {}, isYielding: false, yieldingEnded() {}, recoveredMs: undefined },
    versionKnownByAll: async () => ledgerVersions.max,
    createSessions() {
      servedAfter.push([...log]);
      return {
        isStopped: false,
        stop() {
          this.isStopped = true;
        },
      };
    },
    async propose(command) {
      await sleep(runtime, commitMs);
      return ledger.apply(log.push(command.kind), encodeCommand({ ...command, at: runtime.now() }));
    },
  };
  const changed = { ...parts, ...change(parts) };
  const pass = (forMs = 2_000) => world.run({ forMs });
  return { ...changed, term: new LeadershipTerm(changed), log, failures, announced, servedAfter, pass };
}

describe('the first term', () => {
  it('initializes the ledger before it serves, and later terms have their own sessions', async () => {
    const { term, log, servedAfter, announced, pass } = newServer();
    term.gained(1);
    await pass();
    const first = term.sessions;
    term.lost(1);
    expect([first?.isStopped, term.sessions]).toEqual([true, undefined]);
    term.gained(2);
    await pass(2 * holdMs);
    expect(servedAfter).toEqual([['open'], ['open']]);
    expect(announced).toEqual([true, false, true]);
    expect(log).toEqual(['open']);
  });

  it('waits until the servers have agreed on the time', async () => {
    let nowMs = 0;
    const { term, log, failures, pass } = newServer(() => ({ clock: { stampMs: () => nowMs } }));
    term.gained(1);
    await pass();
    expect([log, new Set(failures)]).toEqual([[], new Set(['CLOCKS_DISAGREE'])]);
    nowMs = 1;
    await pass();
    expect(term.sessions).toBeDefined();
  });

  it.each([
    [4, 7],
    [5, 1],
  ])('whose peers miss %i questions for their version begins with version %i', async (missed, ledgerVersion) => {
    let questions = 0;
    const { term, ledger, pass } = newServer(() => ({
      versionKnownByAll: async () => (++questions > missed ? 7 : null),
    }));
    term.gained(1);
    await pass();
    expect(ledger.summary()).toMatchObject({ ledgerVersion });
  });

  it('serves nothing if the ledger rejects its first entry', async () => {
    const { term, failures, pass } = newServer(() => ({ versionKnownByAll: async () => ledgerVersions.max + 1 }));
    term.gained(1);
    await pass();
    expect([term.sessions, failures[0]]).toEqual([undefined, 'NOT_OPENED']);
  });
});

describe('a term that ends before it serves', () => {
  const slowly = <Value>({ runtime }: Parts, value: Value) => sleep(runtime, 1_000).then(() => value);
  const noLoss = { beforeProposing: () => undefined, recovered() {} };

  it.each<[string, (parts: Parts) => Partial<Parts>, string[]]>([
    ['checks for lost entries', (parts) => ({ losses: { ...noLoss, beforeServing: () => slowly(parts, true) } }), []],
    ['catches up', (parts) => ({ hooks: { ...parts.hooks, catchUp: () => slowly(parts, undefined) } }), ['open']],
    ['meets a rival', (parts) => ({ rivals: { ...parts.rivals, lead: () => slowly(parts, undefined) } }), ['open']],
    [
      'fails',
      (parts) => ({ propose: () => slowly(parts, new Error('Busy.')).then((error) => Promise.reject(error)) }),
      [],
    ],
  ])('while it %s serves nothing and tries nothing more', async (_what, change, commands) => {
    const { term, log, failures, servedAfter, pass } = newServer(change);
    term.gained(1);
    await pass(500);
    term.lost(1);
    await pass(5_000);
    expect({ log, failures, servedAfter }).toEqual({ log: commands, failures: [], servedAfter: [] });
  });

  it('leaves the watch of rivals stopped', async () => {
    let isLeading = false;
    const lead = (): undefined => {
      isLeading = true;
    };
    const stop = (): void => {
      isLeading = false;
    };
    const { term, pass } = newServer(({ rivals }) => ({ rivals: { ...rivals, lead, stop } }));
    term.gained(1);
    await pass(commitMs / 2);
    term.lost(1);
    await pass();
    expect(isLeading).toBe(false);
    term.gained(2);
    await pass();
    expect(isLeading).toBe(true);
    term.lost(2);
    expect(isLeading).toBe(false);
  });
});

describe('a recovery', () => {
  it.each(['an operator', 'lost entries'])('for %s closes checkouts before anything is served', async (cause) => {
    let isDue = true;
    const done = async (): Promise<void> => {
      isDue = false;
    };
    const losses = { beforeServing: async () => isDue, beforeProposing: () => undefined, recovered: () => void done() };
    const { term, ledger, rivals, servedAfter, pass } = newServer(() =>
      cause === 'an operator' ? { recovery: { isDue: () => isDue, done } } : { losses },
    );
    term.gained(1);
    await pass(holdMs);
    expect([servedAfter, isDue, ledger.summary().isOpen]).toEqual([[['open', 'recover']], false, false]);
    expect(rivals.recoveredMs).toBeDefined();
    await pass();
    expect(ledger.summary().isOpen).toBe(true);
  });

  it.each([
    [recoverVersion - 1, ['open', 'raiseVersion', 'recover']],
    [recoverVersion, ['open', 'recover']],
  ])('under ledger version %i commits %j', async (version, commands) => {
    const { term, servedAfter, pass } = newServer(({ recovery }) => ({
      versionKnownByAll: async () => version,
      recovery: { ...recovery, isDue: () => true },
    }));
    term.gained(1);
    await pass();
    expect(servedAfter).toEqual([commands]);
  });

  it.each([
    [lastingYieldVersion - 1, 'requested', ['recover', 'yield'], true],
    [lastingYieldVersion - 1, 'rivalGone', ['recover'], false],
    [lastingYieldVersion, 'rollback', ['recover'], true],
    [lastingYieldVersion, 'rivalGone', ['recover'], false],
  ] as const)('of a yielding ledger of version %i (%s) commits %j', async (version, cause, commands, yields) => {
    let hasLost = true;
    const yieldingEnded = (): void => {
      hasLost = false;
    };
    const { term, ledger, propose, log, pass } = newServer(({ rivals }) => ({
      versionKnownByAll: async () => version,
      rivals: { ...rivals, yieldingEnded },
    }));
    term.gained(1);
    await pass();
    await Promise.all([propose({ kind: 'yield', on: true }), pass()]);
    await Promise.all([term.recover(cause), pass()]);
    expect([log.slice(2), ledger.summary().isYielding, hasLost]).toEqual([commands, yields, yields]);
  });

  it('that the ledger rejects lets nothing be served', async () => {
    const { term, pass } = newServer(({ recovery, propose }) => ({
      versionKnownByAll: async () => recoverVersion - 1,
      recovery: { ...recovery, isDue: () => true },
      propose: (command) => propose(command.kind === 'raiseVersion' ? { kind: 'tick' } : command),
    }));
    term.gained(1);
    await pass();
    expect(term.sessions).toBeUndefined();
  });

  it('is not proposed if the raise of the ledger version has failed', async () => {
    const { term, log, pass } = newServer(({ recovery, propose }) => ({
      versionKnownByAll: async () => recoverVersion - 1,
      recovery: { ...recovery, isDue: () => true },
      propose: (command) => (command.kind === 'raiseVersion' ? Promise.reject(new Error('Busy.')) : propose(command)),
    }));
    term.gained(1);
    await pass();
    expect([log, term.sessions]).toEqual([['open'], undefined]);
  });

  it('is refused by a server that does not serve', async () => {
    const { term, log, pass } = newServer();
    const refusal = { code: 'NOT_IN_CONTROL', retryable: true };
    await expect(term.recover()).rejects.toMatchObject(refusal);
    term.gained(1);
    await Promise.all([expect(term.recover()).rejects.toMatchObject(refusal), pass()]);
    expect(log).toEqual(['open']);
  });
});

describe('the wait after forming', () => {
  it('is not timed by a server that is no longer the leader', async () => {
    const { term, log, pass } = newServer(() => ({ isNew: false }));
    term.gained(1);
    await pass();
    term.lost(1);
    await pass(2 * holdMs);
    expect([log, term.notices(), term.openFeatures()]).toEqual([['open'], [], []]);
  });

  it.each([
    [0, ['open', 'opened']],
    [1_000, ['open', 'waited']],
    [holdMs - 13_000, ['open', 'waited']],
    [holdMs, ['open']],
  ])('of which the hooks leave %i ms is in the log as %j before anything is served', async (leftMs, commands) => {
    let isOpened = false;
    const onOpened = (): void => {
      isOpened = true;
    };
    const { term, servedAfter, pass } = newServer(({ hooks }) => ({
      isNew: false,
      hooks: { ...hooks, openingWaitMs: () => leftMs, onOpened },
    }));
    term.gained(1);
    await pass(leftMs + 500);
    expect([servedAfter, isOpened]).toEqual([[commands], true]);
  });

  it('is not ended again by a server that wakes with open checkouts', async () => {
    const { term, log, pass } = newServer(({ hooks }) => ({ hooks: { ...hooks, openingWaitMs: () => 0 } }));
    term.gained(1);
    await pass();
    expect(log).toEqual(['open']);
  });

  it('lists the features that are open while others wait', async () => {
    const { term, pass } = newServer(() => ({ isNew: false }));
    term.gained(1);
    const lists = [];
    for (const forMs of [10_000, 10_000, holdMs]) {
      await pass(forMs);
      lists.push(term.openFeatures());
    }
    expect(lists).toEqual([[], ['quick'], []]);
  });
});

it('an instance that yields promises no time, although the wait after forming is running', async () => {
  const { term, pass } = newServer(({ rivals }) => ({ isNew: false, rivals: { ...rivals, isYielding: true } }));
  term.gained(1);
  await pass(commitMs + 20_000);
  expect([term.openFeatures(), term.notices()]).toEqual([[], []]);
});

import { readFileSync } from 'node:fs';
import type { HostingPullAnswer } from '@lic/vendor/internal/hosting';
import { describe, expect, it } from 'vitest';
import { type CustomerRecord, withAnswer } from './customer-record.ts';
import {
  type Caller,
  type CustomerState,
  decideService,
  initialState,
  nextState,
  type SaleState,
  type ServerEvent,
  type ServerState,
} from './customer-state.ts';

const present = { monotonicMs: 0, lossNoticedAtMs: 7 };
const client: Caller = { kind: 'client', accessId: 'listed' };
const callers: Caller[] = [
  client,
  { kind: 'person', publicKey: 'issued' },
  { kind: 'command', accessId: 'listed' },
  { kind: 'console' },
  { kind: 'vendor' },
];
const fence = { kind: 'fence', moveId: 'first' } as const;

const running: HostingPullAnswer = {
  revision: 1,
  file: 1,
  license: 'text',
  vendorKeys: [],
  accessIds: ['listed'],
  hasEnded: false,
  isFirstStart: false,
};
const ended = { ...running, hasEnded: true };
const accepted = { ...running, move: { id: 'first', isSigned: false } };
const acceptedAgain = { ...running, move: { id: 'second', isSigned: false } };
const signed = { ...running, move: { id: 'first', isSigned: true } };
const answers = [running, ended, accepted, acceptedAgain, signed];

const recordAfter = (answer: HostingPullAnswer, before: CustomerRecord = {}): CustomerRecord =>
  withAnswer(before, answer, present.lossNoticedAtMs);
const stateWith = (record: CustomerRecord, before = initialState, isErased = false): CustomerState =>
  nextState(before, { kind: 'record', record, isErased, hasForeignFile: false });

const records: Record<SaleState['name'], CustomerRecord> = {
  unknown: {},
  active: recordAfter(running),
  lapsed: recordAfter(ended),
  ended: recordAfter(ended),
  fencing: recordAfter(accepted),
  moving: recordAfter(accepted),
  closed: { sale: { ...running, license: { file: 1, text: 'text' }, askedAfterLossMs: 7, isClosed: true } },
  movedOut: recordAfter(signed),
};
const servers: Record<ServerState['name'], ServerState> = {
  asleep: { name: 'asleep' },
  waking: { name: 'waking' },
  serving: { name: 'serving', moveId: undefined },
  failed: { name: 'failed', retryAtMs: 1 },
  retired: { name: 'retired' },
};
const events: Record<ServerEvent['kind'], ServerEvent> = {
  wake: { kind: 'wake' },
  serve: { kind: 'serve', moveId: undefined },
  stop: { kind: 'stop' },
  fail: { kind: 'fail', retryAtMs: 1 },
  repair: { kind: 'repair' },
  retire: { kind: 'retire' },
};
const active = stateWith(records.active);

/** The README's table with this first heading. Each cell is reduced to its words in backquotes. */
function documented(heading: string) {
  const blocks = readFileSync(new URL('../../README.md', import.meta.url), 'utf8').split('\n\n');
  const lines = blocks.filter((block) => block.startsWith(`| ${heading} |`)).flatMap((block) => block.split('\n'));
  const namesIn = (cell: string): string[] => cell.match(/(?<=`)\w+(?=`)/g) ?? [];
  const rows = lines.map((line) => line.split('|').slice(1, -1).map(namesIn));
  return { headings: rows[0]?.flat(), rows: rows.slice(2) };
}

const changesFrom = (name: string, names: string[]): string[] => [...new Set(names)].filter((next) => next !== name);

describe('the README', () => {
  it('has each state of a sale, whom it admits, and its transitions', () => {
    const rows = Object.entries(records).map(([name, record]) => {
      const read = stateWith(record, initialState, name === 'ended');
      const state = name === 'moving' ? nextState(read, fence) : read;
      const admitted = callers.filter((caller) => decideService(state, caller, present) === 'wake');
      const answered = answers.flatMap((answer) =>
        [false, true].map((isErased) => stateWith(recordAfter(answer, record), state, isErased).sale.name),
      );
      const fenced = nextState(state, fence).sale.name;
      return [
        [state.sale.name],
        [],
        admitted.map(({ kind }) => kind),
        changesFrom(name, answered),
        changesFrom(name, [fenced]),
      ];
    });
    expect(documented('Sale').rows).toEqual(rows);
  });

  it('has each state of a server, its verdict, and its transitions', () => {
    const rows = Object.values(servers).map((server) => {
      const state = { ...active, server };
      const cells = Object.values(events).map((event) =>
        changesFrom(server.name, [nextState(state, event).server.name]),
      );
      return [[server.name], [decideService(state, client, present)], ...cells];
    });
    expect(documented('Server')).toEqual({ headings: Object.keys(events), rows });
  });
});

describe('a verdict', () => {
  it('refuses an access id that the office does not list, also while the server runs', () => {
    const state = { ...active, server: servers.serving };
    expect(decideService(state, { kind: 'client', accessId: 'replaced' }, present)).toBe('access');
  });

  it('lets a failed server wake after its rest', () => {
    expect(decideService({ ...active, server: servers.failed }, client, { ...present, monotonicMs: 1 })).toBe('wake');
  });

  it('needs the office for a missing file, for a foreign one, and after a restore', () => {
    const missing = stateWith(recordAfter({ ...running, license: undefined }));
    const foreign = nextState(active, { kind: 'record', record: records.active, hasForeignFile: true });
    expect(decideService(missing, client, present)).toBe('office');
    expect(decideService(foreign, client, present)).toBe('office');
    expect(decideService(active, client, { ...present, lossNoticedAtMs: 8 })).toBe('office');
  });

  it('refuses the command of a replaced key after a lapse, and waits for no file that the office will not issue', () => {
    expect(decideService(stateWith(records.lapsed), { kind: 'command', accessId: 'replaced' }, present)).toBe('access');
    const foreign = nextState(active, { kind: 'record', record: records.lapsed, hasForeignFile: true });
    expect(decideService(foreign, { kind: 'console' }, present)).toBe('access');
  });

  it('restarts a server when a move begins or ends', () => {
    const begun = { ...stateWith(records.fencing), server: servers.serving };
    const calledOff: CustomerState = { ...active, server: { name: 'serving', moveId: 'first' } };
    expect([begun, calledOff].map((state) => decideService(state, client, present))).toEqual(['restart', 'restart']);
  });
});

it('counts a fence only for its own move, and only until a call-off', () => {
  const moving = nextState(stateWith(records.fencing), fence);
  expect(stateWith(records.fencing, moving).sale.name).toBe('moving');
  expect(stateWith(records.fencing, stateWith(records.active, moving)).sale.name).toBe('fencing');
  expect(nextState(stateWith(recordAfter(acceptedAgain)), fence).sale.name).toBe('fencing');
});

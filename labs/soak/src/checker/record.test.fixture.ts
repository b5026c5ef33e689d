import { minuteMs } from '@lic/runtime/internal/durations';
import type { Part, SoakLine } from '../soak-record.ts';

const everyMs = minuteMs / 6;
const machine = {
  processors: 2,
  model: 'Any',
  memoryGiB: 24,
  kernel: '6.1',
  fileSystem: 'ext4',
  node: 'v20',
  etcd: '3.4',
  loadBefore: 1,
};

/** The leaks of a synthetic soak, as growth for each sample. */
export interface Leaks {
  readonly heapBytes?: number;
  readonly residentBytes?: number;
  readonly handles?: number;
  readonly logBytes?: number;
  readonly snapshotBytes?: number;
  readonly usageBytes?: number;
  readonly sessions?: number;
  readonly clientHeapBytes?: number;
  readonly clientDescriptors?: number;
}

/** A synthetic record of half an hour, with no problems except `leaks`. */
export function madeUpRecord(leaks: Leaks = {}): readonly SoakLine[] {
  const parts: readonly (readonly [number, Part])[] = [
    [0, 'storm'],
    [5, 'lasting'],
    [25, 'last storm'],
    [30, 'recovery'],
  ];
  const lines: SoakLine[] = [
    {
      atMs: 0,
      kind: 'start',
      seed: 1,
      hours: 0.5,
      clients: 100,
      commit: 'abc',
      machine,
      startedAt: '2026-12-17T08:00:00.000Z',
    },
    ...parts.map(([minute, part]): SoakLine => ({ atMs: minute * minuteMs, kind: 'part', part })),
    { atMs: 31 * minuteMs, kind: 'end', stateHash: 'ab', faults: { kill: 2 } },
  ];
  for (let at = 0; at < 180; at++) lines.push(...sampleAt(at, leaks));
  return lines.toSorted((a, b) => a.atMs - b.atMs);
}

function sampleAt(at: number, leaks: Leaks): readonly SoakLine[] {
  const grown = (base: number, leak = 0): number => base + at * leak;
  const server = {
    pid: 1,
    heapBytes: grown(40e6, leaks.heapBytes),
    residentBytes: grown(120e6, leaks.residentBytes),
    handles: grown(700, leaks.handles),
    processorMs: at,
    logBytes: grown(at % 5 === 0 ? 48e6 : 32e6, leaks.logBytes),
    snapshotBytes: grown(400_000, leaks.snapshotBytes),
    usageBytes: grown(0, leaks.usageBytes),
  };
  const desk = {
    pid: 2,
    heapBytes: grown(50e6, leaks.clientHeapBytes),
    residentBytes: 150e6,
    handles: grown(700, leaks.clientDescriptors),
    processorMs: at,
  };
  const sessions = grown(2_000, leaks.sessions);
  const ledger = {
    index: at * 1_000,
    snapshotBytes: sessions * 100,
    sessions,
    grants: 1_500,
    queued: 3,
    entryBytes: 250,
  };
  const atMs = at * everyMs;
  return [
    {
      atMs,
      kind: 'sample',
      servers: { primary: server, 'secondary-1': server, 'secondary-2': server },
      desks: { 'desk-1': desk },
      ledger,
      load: 3,
    },
    {
      atMs,
      kind: 'tally',
      desk: 'desk-1',
      granted: 100,
      denied: 2,
      unanswered: {},
      latencies: { 40: 90, 80: 10 },
      unexpected: [],
    },
  ];
}

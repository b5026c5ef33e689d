import { type HostFactKind, type HostFacts, hostFactHashes, hostIdOf } from '@lic/core';
import { print, printTable } from '../../output/print.ts';

const titles: Readonly<Record<HostFactKind, string>> = {
  machine: 'machine id',
  product: 'product UUID',
  cards: 'network cards',
  disks: 'disks',
};

/** Prints the machine facts that make up the host id, and the single-fact host id that version 0.0.0 needs. */
export function explainHost(facts: HostFacts): void {
  const known = Object.entries(hostFactHashes(facts)) as readonly [HostFactKind, readonly string[]][];
  print('');
  printTable(
    ['FACT', 'COUNTS', 'HASH'],
    known.map(([kind, hashes]) => [titles[kind], hashes.length > 0 ? 'yes' : unknownText(kind), hashes.join(' ')]),
  );
  if (facts.unreadable !== undefined || known.every(([, hashes]) => hashes.length === 0)) return;
  print('');
  print('A license bound to this hostId stays valid while more than half of the readable machine facts are unchanged.');
  const older = singleFactIdOf(facts);
  if (older !== undefined) print(`Older servers need a host id of one fact: ${older}`);
}

function unknownText(kind: HostFactKind): string {
  const needsRoot = kind === 'product' && process.platform === 'linux' && process.getuid?.() !== 0;
  return needsRoot ? 'no: only root can read it' : 'no: unknown';
}

function singleFactIdOf(facts: HostFacts): string | undefined {
  try {
    return hostIdOf(facts);
  } catch {
    return undefined;
  }
}

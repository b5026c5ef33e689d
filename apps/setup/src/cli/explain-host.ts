import { print, printTable } from '@lic/common/src/output/print.ts';
import type { HostFacts } from '@lic/core';
import { builtInFacts, type HostFactKind, hostFactHashes } from '@lic/core/internal';

const titles: Readonly<Record<HostFactKind, string>> = {
  machine: 'machine id',
  product: 'product UUID',
  cards: 'network cards',
  disks: 'disks',
};

/** The hashes of the cards and disks that enter no new host id. */
export function removableHashes(facts: HostFacts): string[] {
  const builtIn = Object.values(hostFactHashes(builtInFacts(facts))).flat();
  return Object.values(hostFactHashes(facts)).flatMap((hashes) => hashes.filter((hash) => !builtIn.includes(hash)));
}

/** Prints the machine facts that make up the host id. */
export function explainHost(facts: HostFacts): void {
  const known = Object.entries(hostFactHashes(facts)) as readonly [HostFactKind, readonly string[]][];
  const removable = removableHashes(facts);
  const marked = (hash: string): string => (removable.includes(hash) ? `${hash} (removable)` : hash);
  const counts = (kind: HostFactKind, hashes: readonly string[]): string => {
    if (hashes.length === 0) return unknownText(kind);
    return hashes.every((hash) => removable.includes(hash)) ? 'no: removable' : 'yes';
  };
  print('');
  printTable(
    ['FACT', 'COUNTS', 'HASH'],
    known.map(([kind, hashes]) => [titles[kind], counts(kind, hashes), hashes.map(marked).join(' ')]),
  );
  if (removable.length > 0)
    print(
      'Removable devices are ignored when generating a host id, but are still used when verifying an existing one.',
    );
  if (facts.unreadable !== undefined || known.every(([, hashes]) => hashes.length === 0)) return;
  print('');
  print(
    'A license bound to this host id stays valid as long as more than half of the readable machine attributes still match.',
  );
}

function unknownText(kind: HostFactKind): string {
  const needsRoot = kind === 'product' && process.platform === 'linux' && process.getuid?.() !== 0;
  return needsRoot ? 'no: only root can read it' : 'no: unknown';
}

// Compares the stored members of the policy's directory groups with what this release reads from the directory.
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { foldCase, isMemberName } from '@lic/core/internal/policy';
import { errorMessage, type GroupReading } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { readLdapSettings } from '../../daemon/read-directory.ts';
import type { StoredLedger } from '../check-data-version.ts';
import { changed, type Finding, warning } from '../finding.ts';
import { examples } from './examples.ts';

type Effect = 'excludesEverybody' | 'incomplete' | 'failed' | 'gainsMembers';

interface GroupChange {
  readonly effect: Effect;
  /** An entry, a reason or a user that shows the effect. */
  readonly example: string;
}

const texts: Readonly<Record<Effect, (groups: string) => string>> = {
  excludesEverybody: (groups) =>
    `The exclusions of a group now apply to everybody if none of its entries can be read: ${groups}. Before the upgrade, remove these entries, or let the bind account read them.`,
  incomplete: (groups) =>
    `A group with unreadable entries now raises DIRECTORY_INCOMPLETE, and its exclusions cover the users behind them: ${groups}. Remove these entries, or let the bind account read them.`,
  failed: (groups) =>
    `This release can't read these groups, so their members would not be updated: ${groups}. Give the bind account access, also for the search of a \`memberURL\`.`,
  gainsMembers: (groups) =>
    `Dynamic groups now get their members. These groups gain members at the next sync: ${groups}. Check their rules with \`lic policy show\`.`,
};

export async function directoryChanges({ directory }: ServerConfig, ledger: StoredLedger): Promise<readonly Finding[]> {
  const groups = [...new Set(ledger.directoryLinks().map(([, group]) => group))];
  if (directory === undefined || groups.length === 0) return [];
  const { ldapDirectory } = await import('@lic/directory-ldap');
  let readings: readonly GroupReading[];
  try {
    const source = ldapDirectory({ ...(await readLdapSettings(directory)), runtime });
    readings = await source.read(groups, new AbortController().signal);
  } catch (error) {
    return [warning('directory', `The groups of the policy could not be checked: ${errorMessage(error)}`)];
  }
  const changes = groups.map((group, at) => ({ group, change: changeOf(group, readings[at]!, ledger) }));
  return Object.entries(texts).flatMap(([effect, textOf]) => {
    const affected = changes.flatMap(({ group, change }) =>
      change?.effect === effect ? `${group} (${change.example})` : [],
    );
    return affected.length === 0 ? [] : changed('directory', textOf(examples(affected)));
  });
}

function changeOf(group: string, reading: GroupReading, ledger: StoredLedger): GroupChange | undefined {
  if (reading.kind === 'missing') return undefined;
  if (reading.kind === 'failed') return { effect: 'failed', example: reading.reason };
  const stored = ledger.directoryGroup(group)?.members;
  const members = reading.members.filter(({ user }) => isMemberName(user));
  if (reading.unreadable !== undefined) {
    const isUnknown = reading.unreadable.mayHideUsers && members.length === 0 && (stored?.size ?? 0) === 0;
    const effect = isUnknown && hasExclusions(group, ledger) ? 'excludesEverybody' : 'incomplete';
    return { effect, example: reading.unreadable.examples[0] ?? '' };
  }
  const gained = members.filter(({ user }) => stored?.has(foldCase(user)) !== true).map(({ user }) => user);
  return gained.length === 0 ? undefined : { effect: 'gainsMembers', example: examples(gained) };
}

function hasExclusions(group: string, ledger: StoredLedger): boolean {
  const names = ledger.directoryLinks().flatMap(([name, linked]) => (linked === group ? name : []));
  return (ledger.policy()?.document.rules ?? []).some(
    ({ kind, by, name = '' }) =>
      (kind === 'exclude' || kind === 'excludeBorrow') && by === 'group' && names.includes(name),
  );
}

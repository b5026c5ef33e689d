import { type HostFactKind, hostFactKinds } from '@lic/core/internal';

const kinds = Object.keys(hostFactKinds) as readonly HostFactKind[];

/** The facts of one kind in a host id that `hostBindingOf` returned. */
const partsOf = (hostId: string, kind: HostFactKind): readonly string[] =>
  (hostId.startsWith('host:') ? hostId.slice('host:'.length).split('.') : []).filter((part) =>
    part.startsWith(hostFactKinds[kind]),
  );

/**
 * Like `isHost`, for a machine that is known only by its own host id. `cardsVary` says that this id lists the network
 * interfaces that were up, so different cards do not count against the machine.
 */
export const isSameHost = (
  hostId: string,
  machine: { readonly hostId: string; readonly cardsVary?: boolean | undefined },
): boolean => {
  const lead = (kind: HostFactKind): number => {
    const named = partsOf(hostId, kind);
    const known = partsOf(machine.hostId, kind);
    if (named.length === 0 || known.length === 0) return 0;
    if (named.some((part) => known.includes(part))) return 1;
    return kind === 'cards' && machine.cardsVary === true ? 0 : -1;
  };
  return hostId === machine.hostId || kinds.reduce((sum, kind) => sum + lead(kind), 0) > 0;
};

/** Reduces a host id to one fact of each kind. Otherwise an id with the cards of four machines would match all four. */
export const reducedHostId = (hostId: string): string =>
  hostId.startsWith('host:') ? `host:${kinds.flatMap((kind) => partsOf(hostId, kind).slice(0, 1)).join('.')}` : hostId;

import { type AdminRole, adminRoles } from '../contract/admin-roles.ts';
import type { Acknowledgement, Administrator, SignIn } from '../contract/views.ts';
import { type FieldStream, streamPairs } from './field-stream.ts';

/** Administrators by name. */
type Administrators = Map<string, Administrator>;

/** Administrators sorted by name, including those whose role has expired. */
export function sortedAdministrators(administrators: Administrators): readonly Administrator[] {
  return [...administrators.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Streams all administrators. From `administratorsVersion` on they are part of the global state. */
export function streamAdministrators(stream: FieldStream, administrators: Administrators): void {
  const known = sortedAdministrators(administrators);
  for (let at = 0, count = stream.uint(known.length); at < count; at++) {
    const one = known[at];
    const name = stream.text(one?.name ?? '');
    const key = stream.text(one?.key ?? '');
    const role = streamRole(stream, one?.role);
    // 0: the role never expires.
    const untilMs = stream.uint(one?.untilMs ?? 0);
    administrators.set(name, { name, key, role, ...(untilMs === 0 ? {} : { untilMs }) });
  }
}

/** Streams the sign-ins and their used tokens, in the order of the maps. */
export function streamSignIns(
  stream: FieldStream,
  signIns: Map<string, SignIn>,
  usedTokens: Map<string, number>,
): void {
  const known = [...signIns.values()];
  for (let at = 0, count = stream.uint(known.length); at < count; at++) {
    const one = known[at];
    const name = stream.text(one?.name ?? '');
    const key = stream.text(one?.key ?? '');
    const subject = stream.text(one?.subject ?? '');
    const role = streamRole(stream, one?.role);
    signIns.set(key, { key, name, subject, role, untilMs: stream.uint(one?.untilMs ?? 0) });
  }
  const tokens = [...usedTokens];
  for (let at = 0, count = stream.uint(tokens.length); at < count; at++) {
    const [token = '', untilMs = 0] = tokens[at] ?? [];
    usedTokens.set(stream.text(token), stream.uint(untilMs));
  }
}

/** Streams when each expiry was set, or 0, for the administrators and then the sign-ins. Forgets all other keys. */
export function streamRoleTimes(
  stream: FieldStream,
  roles: { administrators: Administrators; signIns: Map<string, SignIn>; roleSinceMs: Map<string, number> },
): void {
  const { administrators, signIns, roleSinceMs } = roles;
  const times = [...sortedAdministrators(administrators), ...signIns.values()]
    .filter(({ untilMs }) => untilMs !== undefined)
    .map(({ key }) => [key, stream.uint(roleSinceMs.get(key) ?? 0)] as const);
  roleSinceMs.clear();
  for (const [key, sinceMs] of times) if (sinceMs > 0) roleSinceMs.set(key, sinceMs);
}

function streamRole(stream: FieldStream, known: AdminRole | undefined): AdminRole {
  const role = adminRoles[stream.uint(known === undefined ? 0 : adminRoles.indexOf(known))];
  if (role === undefined) throw new RangeError('an administrator of an unknown role');
  return role;
}

/** Streams the id of the last administrative action that each server carried out itself. */
export function streamOwnActions(stream: FieldStream, ownActions: Map<string, string>): void {
  const known = [...ownActions].sort(([a], [b]) => (a < b ? -1 : 1));
  streamPairs(stream, ownActions, known);
}

/** Streams the acknowledgements of notices, in the order of the map. */
export function streamAcknowledgements(stream: FieldStream, acknowledgements: Map<string, Acknowledgement>): void {
  const known = [...acknowledgements.values()];
  for (let at = 0, count = stream.uint(known.length); at < count; at++) {
    const one = known[at];
    const id = stream.text(one?.id ?? '');
    const cause = stream.text(one?.cause ?? '');
    const by = stream.text(one?.by ?? '');
    const note = stream.text(one?.note ?? '');
    acknowledgements.set(id, { id, cause, note, by, atMs: stream.uint(one?.atMs ?? 0) });
  }
}

// The choice of a store, and "A transaction" of clients/README.md, for checkouts of one seat from one pool.
import { homeOf, type User } from '../machine/login.ts';
import type { Disk, DiskState } from '../machine/machine.ts';
import { day, type Edition, type History, type Outcome, processOf } from './history.ts';
import { expiryOf, readTime, type Times } from './time-model.ts';

interface Holder {
  readonly key: number;
  readonly process: number;
  readonly seats: number;
  readonly seen: number;
}

/** A store's directory, or the memory of a process. */
interface Store {
  record?: { readonly times: Times; holders: readonly Holder[] } | undefined;
  isDamaged?: boolean;
  owner?: User;
}

/** A running program. */
export interface Program {
  readonly number: number;
  /** Differs for each start. */
  readonly key: number;
  edition: Edition;
  /** For each seat that it has not checked in, whether it still has it. */
  seats: boolean[];
  own?: Times | undefined;
}

/** All that the model knows. */
export interface World {
  wall: number;
  wrongBy: number;
  readonly drift: number;
  readonly disks: Record<Disk, DiskState>;
  /** By the path of the directory, or the number of the process. */
  readonly stores: Record<string, Store>;
  programs: Program[];
  stoppedProcesses: number[];
  readonly renewedPrograms: number[];
}

/** How far a transaction gets in a store. */
interface Access {
  readonly path: string | number;
  readonly store: Store;
  readonly canLock: boolean;
  readonly canWrite: boolean;
}

/** How many seats a program has. */
export const heldBy = ({ seats }: Pick<Program, 'seats'>): number => seats.filter(Boolean).length;

function filesOf({ logins, mode }: History, { stores, disks }: World, process: number): readonly Access[] {
  const login = logins[process]!;
  const isRoot = login.user === 'root';
  const access = (path: string, disk: DiskState, mayLock = true, mayReplace = true): Access => {
    const canLock = mayLock && disk !== 'read-only';
    return { path, store: stores[path] ?? {}, canLock, canWrite: canLock && mayReplace && disk === 'ok' };
  };
  const mayReplace = isRoot || mode !== '1777' || (stores['/var/lib']?.owner ?? login.user) === login.user;
  const shared =
    mode === undefined ? [] : [access('/var/lib', disks['/var/lib'], isRoot || mode !== '755', mayReplace)];
  const wanted = login.variables['XDG_STATE_HOME'] || homeOf(login);
  const isOwn = homeOf(login) === `/home/${login.user}`;
  if (!isOwn && !isRoot) return shared;
  return [...shared, access(isOwn || wanted in stores ? wanted : '/home/root', disks['/home'])];
}

/** Carries out a transaction of a program. Only that of a checkout has a meaningful outcome. */
export function transact(history: History, world: World, program: Program, isCheckout: boolean): Outcome {
  const process = processOf(program.number);
  const memory = world.stores[process] ?? {};
  const places = [...filesOf(history, world, process), { path: process, store: memory, canLock: true, canWrite: true }];
  const other = places.find(({ store }) => store.record)?.store.record;
  const owner = history.logins[process]?.user;
  let isPastDamage = false;
  for (const { path, store, canLock, canWrite } of places) {
    isPastDamage ||= canLock && store.isDamaged === true;
    if (!canLock || store.isDamaged) continue;
    // A user's directory exists from the first transaction that gets this far.
    world.stores[path] = store;
    const stored = completed(process, { own: store.record, other, memory: memory.record });
    const { outcome, record, seats } = decide(world, program, stored, isCheckout);
    if (outcome.code === 'CLOCK_SET_BACK') return outcome;
    if (outcome.code === 'seat' && program.edition.days !== undefined && (isPastDamage || store === memory)) break;
    const isIdle = isCheckout && heldBy(program) === 0 && outcome.code !== 'seat';
    if (isIdle && canWrite && stored && record.times.ended > stored.times.ended)
      Object.assign(store, { record: { ...stored, times: record.times }, owner });
    if (isIdle) return outcome;
    if (!canWrite) continue;
    memory.record = undefined;
    Object.assign(store, { record, owner });
    Object.assign(program, { seats, own: record.times });
    return outcome;
  }
  return { code: isPastDamage ? 'LICENSE_STORE_INVALID' : 'STORE_FAILED' };
}

/** A store starts from another one's record, and the memory knows the holders of its process best. */
function completed(process: number, { own, other, memory }: Record<string, Store['record']>): Store['record'] {
  const known = own ?? other;
  if (known === undefined || (own !== undefined && memory === undefined)) return known;
  const ours = (memory ?? known).holders.filter((holder) => holder.process === process);
  return { ...known, holders: [...ours, ...(own?.holders ?? []).filter((holder) => holder.process !== process)] };
}

function decide({ wall, drift }: World, program: Program, stored: Store['record'], isCheckout: boolean) {
  const { edition, key, own } = program;
  const { now, isOver, times } = readTime(edition, { wall, drift, own, stored: stored?.times });
  const expiry = expiryOf(edition, times.firstUse);
  const count = edition.count === 'uncounted' ? Infinity : edition.count;
  const roomBeside = (some: readonly Holder[]): number => some.reduce((room, { seats }) => room - seats, count);
  const all = (stored?.holders ?? []).map((holder) => ({ ...holder, seen: Math.min(holder.seen, now) }));
  let holders = all.filter((holder) => holder.key !== key);
  let room = holders.length < all.length ? Infinity : roomBeside(holders);
  const seats = program.seats.map((isHeld) => isHeld && !isOver && room-- > 0);
  const fitsBeside = (some: readonly Holder[]): boolean => roomBeside(some) > heldBy({ seats });
  const needed = holders.filter(({ seen }) => seen === now);
  const isGranted = isCheckout && !isOver && fitsBeside(needed);
  if (isGranted) {
    for (const silent of holders.filter(({ seen }) => seen < now).sort((a, b) => b.seen - a.seen))
      if (fitsBeside([...needed, silent])) needed.push(silent);
    holders = needed;
    seats.push(true);
  }
  const held = heldBy({ seats });
  // Of the holders that were seen in one minute, the last one comes first.
  if (held > 0) holders.unshift({ key, process: processOf(program.number), seats: held, seen: now });
  const decision: Outcome = isGranted
    ? { code: 'seat', ...(expiry < Infinity && { expiresAt: expiry }), held }
    : { code: isOver ? 'EXPIRED' : 'NO_SEATS', held };
  const isSetBack = isCheckout && !isOver && expiry < Infinity && now > wall + day;
  return { outcome: isSetBack ? { code: 'CLOCK_SET_BACK' } : decision, record: { times, holders }, seats };
}

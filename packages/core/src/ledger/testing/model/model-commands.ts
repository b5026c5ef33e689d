import type { LedgerCommand, LedgerSettings, SessionOpening, SessionRequest } from '../../commands/commands.ts';
import { ledgerVersions } from '../../contract/ledger-versions.ts';
import { clockSteps } from '../../contract/time-views.ts';
import type { Ledger } from '../../ledger.ts';
import { anyHash, initializeCommand, licenseText, secretHash, serverKeys, sessionId } from '../ledger-fixture.ts';
import { administratorCommandOf } from './model-administrator-commands.ts';
import { credentialOf, keyCommandOf } from './model-key-commands.ts';
import { licenses, more, policies } from './model-licenses.ts';
import { keyOf } from './model-replies.ts';
import { names, type Step } from './model-steps.ts';
import type { ReferenceModel } from './reference-model.ts';

/** The current state of a random run. */
export interface Whereabouts {
  readonly model: ReferenceModel;
  readonly ledger: Pick<Ledger, 'usage'>;
  readonly atMs: number;
  /** The index of the newest entry. */
  readonly index: number;
}

/** Builds the command for a step from the current state. Grants and queue entries are named by key. */
export function commandOf(step: Step, whereabouts: Whereabouts): LedgerCommand {
  const { model, atMs: at, index } = whereabouts;
  const session = sessionId(names[step.who]!);
  const client = model.clients.get(session);
  const held = model.held.map(({ key }) => key);
  const grants = held.filter((_, i) => i % 3 === step.pick % 3);
  const epoch = epochOf(step, client?.epoch ?? 0);
  const { attempt } = step.isProper ? { attempt: 1 } : step.defect;
  switch (step.kind) {
    case 'checkout': {
      const { feature, version, releasedAt, display, shareKey, address, count, countMin, more, pastQueue } = step;
      // A checkout of several features can't be queued, but occasionally one asks for it anyway.
      const waitMs = more.length > 0 && step.pick > 2 && step.booking !== 'book' ? 0 : step.waitMs;
      const request = requestOf(step, whereabouts);
      const opening = openingOf(step);
      const wanted = {
        ...credentialOf(step, model),
        ...step.holder,
        feature,
        count,
        waitMs,
        pastQueue,
        ...(countMin === undefined ? {} : { countMin }),
        ...(more.length === 0
          ? {}
          : { more: more.map((name) => ({ feature: name, count, ...(countMin === 1 ? { countMin } : {}) })) }),
        ...(version === undefined ? {} : { version }),
        ...(releasedAt === undefined ? {} : { releasedAt }),
        ...(display === undefined ? {} : { display }),
        ...(shareKey === undefined ? {} : { shareKey }),
        ...(address === undefined ? {} : { address }),
        ...(step.booking === undefined ? {} : { booking: secretHash(step.pick % 7 === 0 ? 'other' : 'job') }),
        ...(step.booking === 'book' ? { book: true, takeOver: step.pick % 2 === 0 } : {}),
      };
      return { kind: 'checkout', ...request, ...wanted, ...(request.seq === 1 && step.pick !== 1 ? { opening } : {}) };
    }
    case 'checkin': {
      const own = model.held.filter((grant) => grant.session === session).map(({ key }) => key);
      const grant =
        step.pick % 4 === 0
          ? keyOf(session, 1 + (step.pick % 5))
          : (own[step.pick % (own.length || 1)] ?? held[0] ?? 'g7');
      return { kind: 'checkin', ...requestOf(step, whereabouts), grant };
    }
    case 'cancel': {
      const own = model.entries().filter((entry) => entry.session === session);
      return { kind: 'cancel', ...requestOf(step, whereabouts), checkoutSeq: own[0]?.seq ?? 1 + (step.pick % 4) };
    }
    case 'acknowledge':
      return {
        kind: 'acknowledge',
        ...requestOf(step, whereabouts),
        grants: [...grants, keyOf(session, 1 + (step.pick % 5))],
      };
    case 'goodbye':
      return { kind: 'goodbye', ...requestOf(step, whereabouts) };
    case 'resume': {
      const last = client?.resume?.request ?? sessionId('r');
      const secret = secretHash(step.pick === 0 ? 'other' : session);
      return {
        kind: 'resume',
        at,
        session,
        secretHash: secret,
        epoch,
        request: !step.isProper && step.pick % 3 > 0 ? last : sessionId(`r${index}`),
        attempt,
      };
    }
    case 'assign': {
      const waiting = model.entries();
      const entry = waiting[step.pick % (waiting.length || 1)];
      return {
        kind: 'assign',
        at,
        entry: entry?.key ?? 'q5',
        epoch: epochOf(step, model.clients.get(entry?.session ?? '')?.epoch ?? 0),
      };
    }
    case 'reclaim':
      return { kind: 'reclaim', at, session, silentMs: step.silentMs };
    case 'disconnect':
      return { kind: 'disconnect', at, session, epoch };
    case 'revoke':
      return {
        kind: 'revoke',
        at,
        grants,
        ...(step.as === undefined ? { reason: 'needed elsewhere' } : { reason: '', as: step.as }),
      };
    case 'settle':
      return { kind: 'settle', at, grants };
    case 'install': {
      const license = licenseText(licenses[step.pick % licenses.length]!);
      const others = more.slice(0, step.pick % 4);
      return { kind: 'install', at, license, others, licenseHash: anyHash };
    }
    case 'policy':
      return {
        kind: 'policy',
        at,
        text: `policy ${step.pick}`,
        document: step.policy ?? policies[step.pick % policies.length]!,
      };
    case 'policyPart': {
      const document = policies[step.pick % policies.length]!;
      const part = { kind: 'policyPart', at, revision: `r${step.pick % policies.length}` } as const;
      const json = JSON.stringify(document);
      if (step.pick % 3 === 0) return { ...part, part: 0, data: 'text' };
      if (step.pick % 3 === 1) return { ...part, part: 1, data: json, textChars: 4 };
      return { ...part, part: 0, data: `text${json}`, textChars: 4 };
    }
    case 'name': {
      const { feature, version, pick } = step;
      const some = (at: number) => `user-${Math.floor(pick / at) % 3}`;
      const whom = [{ user: some(1) }, { free: some(1) }, { free: some(1), user: some(3) }][pick % 3];
      return { kind: 'name', at, feature, ...(version === '2.0' ? { version } : {}), ...whom };
    }
    case 'borrow': {
      const { feature, version, releasedAt, display, address, count, pastQueue } = step;
      const request = requestOf(step, whereabouts);
      return {
        kind: 'borrow',
        ...request,
        ...credentialOf(step, model),
        ...(request.seq === 1 && step.pick !== 1 ? { opening: openingOf(step) } : {}),
        borrow: sessionId(`borrow-${step.pick % 6}`),
        feature,
        count,
        ...(version === undefined ? {} : { version }),
        ...(releasedAt === undefined ? {} : { releasedAt }),
        ...(display === undefined ? {} : { display }),
        ...(address === undefined ? {} : { address }),
        untilMs: Math.max(0, at + step.silentMs - 10_000),
        pastQueue,
      };
    }
    case 'consume': {
      const { feature, version, releasedAt, address, count, countMin } = step;
      const request = requestOf(step, whereabouts);
      return {
        kind: 'consume',
        ...request,
        ...credentialOf(step, model),
        ...(request.seq === 1 && step.pick !== 1 ? { opening: openingOf(step) } : {}),
        ...step.holder,
        consumption: sessionId(`consumption-${step.pick}`),
        // Most other features have seats.
        feature: step.pick % 4 === 0 ? feature : 'm',
        count,
        ...(countMin === undefined ? {} : { countMin }),
        ...(version === undefined ? {} : { version }),
        ...(releasedAt === undefined ? {} : { releasedAt }),
        ...(address === undefined ? {} : { address }),
      };
    }
    case 'return':
      if (step.pick % 3 === 0) return { kind: 'return', at, borrow: sessionId(`consumption-${step.pick}`) };
      // Occasionally with a session's id, which a client is free to send.
      return { kind: 'return', at, borrow: step.pick % 7 === 6 ? session : sessionId(`borrow-${step.pick % 6}`) };
    case 'acceptBorrow':
      return {
        kind: 'acceptBorrow',
        at,
        borrow: sessionId(`borrow-${step.pick % 6}`),
        user: `user-${step.who}`,
        host: 'h',
        feature: step.feature,
        version: step.version ?? '1.0',
        count: step.count,
        sinceMs: Math.max(0, at - step.silentMs),
        untilMs: at + step.silentMs - 10_000,
      };
    case 'extendLeases':
      // With these extensions, the longer silences still fall just after the end of some hold.
      return { kind: 'extendLeases', at, byMs: 10_000 * (step.pick % 3) };
    case 'configure':
    case 'prolongWait':
      return { kind: step.kind, at, settings: settingsOf(step) };
    case 'retireSettings':
      return { kind: 'retireSettings', at };
    case 'members':
      return membersOf(step, at);
    case 'admin':
    case 'act':
    case 'signIn':
    case 'signOut':
    case 'notice':
      return administratorCommandOf(step.kind, step, at);
    case 'userAdd':
    case 'userRemove':
    case 'userRequire':
      return keyCommandOf(step.kind, step, whereabouts);
    case 'open':
      return initializeCommand([], { at });
    case 'raiseVersion':
      return { kind: 'raiseVersion', at, ledgerVersion: ledgerVersions.current + (step.pick % 2) };
    case 'drain':
      return { kind: 'drain', at, server: serverKeys[step.pick % 4] ?? 'unknown', on: step.isProper };
    case 'sign': {
      const { records, hash, unsigned } = whereabouts.ledger.usage();
      const key = unsigned > 0 && step.isProper ? serverKeys[step.who]! : 'unknown';
      return { kind: 'sign', at, signed: records, head: hash, key, signature: 'A'.repeat(86) };
    }
    case 'yield':
      return { kind: 'yield', at, on: step.pick % 5 === 3 };
    case 'incident':
      return { kind: 'incident', at, code: 'OTHER_INSTANCE', text: `incident ${step.pick}` };
    case 'recover':
      return { kind: 'recover', at, isHosted: step.isHosted === true && step.isProper, endsYielding: step.isProper };
    case 'waited':
      return { kind: 'waited', at, totalMs: 5_000 * step.pick };
    case 'clock': {
      const why = [...clockSteps, 'start' as const, undefined][step.pick % 5];
      return { kind: 'clock', at: at + stepMsOf(step), ranMs: 100 * step.pick, ...(why && { step: why }) };
    }
    case 'resetTime':
      return { kind: 'resetTime', at, toMs: at - stepMsOf(step), isUndo: step.pick % 3 === 0 };
    case 'opened':
    case 'acceptTime':
    case 'tick':
      return { kind: step.kind, at };
    case 'snapshot':
      return { kind: 'tick', at };
  }
}

/** The length of a step or a reset of license time. */
function stepMsOf({ pick }: Step): number {
  return [0, 15_000, 15_000, 45_000, 120_000, 86_400_000, 40 * 86_400_000][pick % 7]!;
}

function membersOf({ who, pick, count, isProper }: Step, at: number): LedgerCommand {
  const userAt = (offset: number) => `${pick % 3 === 0 ? 'USER' : 'user'}-${(who + offset) % names.length}`;
  const member = { user: userAt(0), ...(pick % 5 === 1 && { isDisabled: true as const, through: 'Nested' }) };
  return {
    kind: 'members',
    at,
    group: pick % 2 === 0 ? 'Design' : 'External',
    set: pick % 7 === 6 ? [] : [member],
    remove: pick < 7 ? [] : [userAt(count)],
    isLast: isProper,
    ...(pick % 7 === 6 && { isUnread: true }),
  };
}

function openingOf(step: Step): SessionOpening {
  const user = `user-${step.who}`;
  return {
    secretHash: secretHash(step.pick === 0 ? 'other' : sessionId(names[step.who]!)),
    user: [user, user, `SITE\\${user}`, `${user}@site.test`, `LAPTOP\\${user}`][step.pick % 10] ?? user,
    host: step.who === 2 ? 'i' : 'h',
    ...(step.who === 0 ? {} : { project: 'bridge' }),
    ...(step.who === 1 ? {} : { product: step.who === 0 ? 'cad' : 'cam' }),
  };
}

function requestOf(step: Step, { model, atMs }: Whereabouts): SessionRequest {
  const session = sessionId(names[step.who]!);
  const client = model.clients.get(session) ?? { lastSeq: 0, epoch: 0, awaited: 1 };
  const { seq: which, epoch: oddEpoch, attempt } = step.isProper ? proper : step.defect;
  const { lastSeq } = client;
  const seq = { next: lastSeq + 1, repeat: 1 + (step.pick % (lastSeq + 1)), skip: lastSeq + 2, first: 1 }[which];
  const same = Math.min(client.awaited, seq);
  const awaited = { this: seq, same, from1: 1, beyond: step.pick === 2 ? seq + 1 : seq }[step.awaits];
  const epoch = which === 'first' && oddEpoch === 'current' ? 0 : epochOf(step, client.epoch);
  return { session, seq, awaited, attempt, epoch, at: atMs };
}

const proper = { seq: 'next', epoch: 'current', attempt: 1 } as const;

function epochOf(step: Step, current: number): number {
  const { epoch } = step.isProper ? proper : step.defect;
  return { current, older: Math.max(0, current - 1), zero: 0, newer: current + 1 }[epoch];
}

function settingsOf({ pick, who, isProper }: Step): LedgerSettings {
  return {
    leaseMs: [5_000, 20_000, 60_000, 90_000][pick % 4]!,
    drift: pick % 3 === 0 ? 0.2 : 0.01,
    marginMs: pick % 5 === 0 ? 0 : 1_000,
    allowShortLeases: !isProper,
    borrowMarginMs: 5_000 * (1 + (who % 3)),
  };
}

import type {
  BorrowCommand,
  CheckoutCommand,
  ConsumeCommand,
  LedgerCommand,
  ResumeCommand,
  SessionRequest,
} from '../../commands/commands.ts';
import { granted, itemsOf } from './model-checkouts.ts';
import { ModelKeys } from './model-keys.ts';
import { denial } from './model-reasons.ts';
import type { Client } from './model-records.ts';
import { keyOf, type ModelReply, refused } from './model-replies.ts';

/** The model's session requests: run in order and once each. Repeats are answered from the current state. */
export class ModelRequests extends ModelKeys {
  protected answer(request: Extract<LedgerCommand, SessionRequest>): ModelReply {
    if (request.awaited > request.seq) return refused('REFUSED');
    let client = this.clients.get(request.session);
    const isNew = client === undefined;
    if (client === undefined) {
      const ended = this.past.get(request.session);
      if (ended !== undefined)
        return request.kind === 'goodbye' ? { kind: 'done', epoch: request.epoch } : refused('ENDED', ended.reason);
      if (!mayOpen(request) || request.seq !== 1 || request.epoch !== 0) return this.unknown(request);
      if (request.opening === undefined) return refused('REFUSED');
      const { attempt: openAttempt, session: id } = request;
      client = {
        id,
        ...request.opening,
        user: this.keyBy(request.credential)?.name ?? request.opening.user,
        epoch: 1,
        floor: 0,
        openAttempt,
        resume: null,
        lastSeq: 0,
        awaited: 1,
        past: new Map(),
      };
      this.clients.set(id, client);
    } else if (request.seq === 1 && request.epoch === 0) {
      if (!mayOpen(request) || request.opening?.secretHash !== client.secretHash) return refused('REFUSED');
      if (client.lastSeq > lastSeqOf(request) || client.resume !== null || request.attempt < client.openAttempt)
        return refused('SUPERSEDED');
      if (request.attempt > client.openAttempt) client.epoch++;
      client.openAttempt = request.attempt;
    } else {
      if (request.epoch !== client.epoch) return refused('SUPERSEDED');
      this.#showEpoch(client);
    }
    if (this.recoveredAtMs !== null && request.awaited === request.seq)
      client.lastSeq = Math.max(client.lastSeq, request.seq - 1);
    if (request.seq > client.lastSeq + 1) return refused('REFUSED');
    client.awaited = Math.max(client.awaited, request.awaited);
    this.drop(client);
    if (request.seq === client.lastSeq + 1) {
      client.lastSeq = lastSeqOf(request);
      const reply = this.#carryOut(client, request);
      if (!isNew || (reply.kind !== 'denied' && reply.kind !== 'refused')) return reply;
      this.clients.delete(client.id);
      this.past.set(client.id, { reason: undefined, ...this.calendar.deadline(this.timeMs + this.longestHoldMs()) });
      return reply.kind === 'denied' ? { ...reply, epoch: 0 } : reply;
    }
    if (request.seq < client.awaited) return refused('REFUSED');
    if (request.kind === 'cancel' && client.past.get(request.seq)?.type === 'done')
      return this.#cancel(client, request.checkoutSeq);
    if (request.kind !== 'checkout' || request.more === undefined) return this.became(client, request.seq);
    const keys = itemsOf(request).map((_, at) => keyOf(client.id, request.seq + at));
    const standing = this.held.filter(({ key, ending }) => keys.includes(key) && ending === null);
    return standing.length === 0
      ? this.became(client, request.seq)
      : granted(
          client.epoch,
          standing.map((grant) => this.view(grant)),
          request,
        );
  }

  #carryOut(client: Client, request: Extract<LedgerCommand, SessionRequest>): ModelReply {
    const done = { kind: 'done' as const, epoch: client.epoch };
    const refuse = () => {
      client.past.set(request.seq, { type: 'refused' });
      return refused('REFUSED');
    };
    switch (request.kind) {
      case 'checkout':
        return this.#checkKey(client, request) ?? this.checkout(client, request);
      case 'borrow':
        return this.#checkKey(client, request) ?? this.borrow(client, request);
      case 'consume':
        return this.#checkKey(client, request) ?? this.consume(client, request);
      case 'cancel':
        if (request.checkoutSeq >= request.seq) return refuse();
        client.past.set(request.seq, { type: 'done' });
        return this.#cancel(client, request.checkoutSeq);
      case 'checkin': {
        const grant = this.heldBy(client).find(({ key }) => key === request.grant);
        const ended = [...client.past].some(
          ([seq, past]) => keyOf(client.id, seq) === request.grant && past.type === 'ended' && past.isGrant,
        );
        if (grant === undefined && !ended) return refuse();
        if (grant !== undefined) this.end(grant, 'checkedIn', false);
        client.past.set(request.seq, { type: 'done' });
        return done;
      }
      case 'acknowledge':
        for (const grant of this.heldBy(client))
          if (request.grants.includes(grant.key) && grant.ending !== null) this.end(grant, 'revoked', false);
        for (const [seq, past] of client.past)
          if (past.type === 'ended' && request.grants.includes(keyOf(client.id, seq))) past.unreportedSince = null;
        this.drop(client);
        client.past.set(request.seq, { type: 'done' });
        return done;
      case 'goodbye':
        this.endClient(client, 'sessionEnded');
        return done;
    }
  }

  #checkKey(client: Client, request: CheckoutCommand | BorrowCommand | ConsumeCommand): ModelReply | undefined {
    if (request.kind === 'borrow' && this.borrowed.some(({ id }) => id === request.borrow)) return undefined;
    if (request.kind === 'consume' && this.remembered(request.consumption) !== undefined) return undefined;
    const code = this.keyProblem(client.user, request.credential);
    const ask = { ...request, named: request.kind === 'borrow' ? undefined : request };
    const why = code === undefined ? this.denyNaming(ask, request.credential) : denial(code, request);
    if (why === undefined) {
      client.hasPersonalKey ||= this.keyBy(request.credential) !== undefined;
      return undefined;
    }
    client.past.set(request.seq, { type: 'denied', denial: why });
    return { kind: 'denied', epoch: client.epoch, denial: why };
  }

  /** The session is unknown and has no remembered end: a recovery may have lost it. */
  protected unknown({ kind, epoch }: { readonly kind: string; readonly epoch: number }): ModelReply {
    if (this.recoveredAtMs === null) return refused('UNKNOWN_SESSION');
    return kind === 'goodbye' ? { kind: 'done', epoch } : refused('ENDED', 'recovered');
  }

  #cancel(client: Client, checkoutSeq: number): ModelReply {
    const entry = this.waitingOf(client).find(({ seq }) => seq === checkoutSeq);
    if (entry !== undefined) this.leave(entry, { type: 'refused' });
    const isHeld = this.heldBy(client).some(({ seq }) => seq === checkoutSeq);
    return isHeld ? this.became(client, checkoutSeq) : { kind: 'done', epoch: client.epoch };
  }

  protected resume(command: ResumeCommand): ModelReply {
    const client = this.clients.get(command.session);
    const ended = this.past.get(command.session);
    if (client === undefined) return ended === undefined ? this.unknown(command) : refused('ENDED', ended.reason);
    if (client.secretHash !== command.secretHash) return refused('REFUSED');
    const latest = this.recoveredAtMs === null ? client.epoch : Math.max(client.epoch, command.epoch);
    const isRepeat = client.resume?.request === command.request;
    if (isRepeat ? command.attempt < client.resume!.attempt : command.epoch < client.floor || command.epoch > latest)
      return refused('SUPERSEDED');
    if (!isRepeat && command.epoch === client.epoch) this.#showEpoch(client);
    if (!isRepeat || command.attempt > client.resume!.attempt) {
      client.epoch = latest + 1;
      if (!isRepeat) client.floor = client.epoch;
      client.resume = { request: command.request, attempt: command.attempt };
      for (const past of client.past.values())
        if (past.type === 'ended' && past.unreportedSince !== null) past.unreportedSince = client.epoch;
    }
    return {
      kind: 'resumed',
      epoch: client.epoch,
      grants: this.heldBy(client).map((grant) => this.view(grant)),
      queue: this.waitingOf(client).map(({ key }) => key),
      ended: [...client.past]
        .flatMap(([seq, past]) =>
          past.type === 'ended' && past.isGrant ? [`${keyOf(client.id, seq)} ${past.reason}`] : [],
        )
        .sort(),
    };
  }

  /** The client knows the newest epoch, so it has received the ends reported with it. */
  #showEpoch(client: Client): void {
    for (const past of client.past.values())
      if (past.type === 'ended' && typeof past.unreportedSince === 'number') past.unreportedSince = null;
    this.drop(client);
  }
}

function mayOpen(
  request: Extract<LedgerCommand, SessionRequest>,
): request is CheckoutCommand | BorrowCommand | ConsumeCommand {
  return request.kind === 'checkout' || request.kind === 'borrow' || request.kind === 'consume';
}

function lastSeqOf(request: Extract<LedgerCommand, SessionRequest>): number {
  return request.seq + (request.kind === 'checkout' ? itemsOf(request).length - 1 : 0);
}

import type { ActionFields, Administrator } from '@lic/core';
import { adminRoles, parseBySchema } from '@lic/core/internal';
import { isActionFields, roleRefusalsVersion } from '@lic/core/internal/ledger';
import { errorCode, isLicError, type Timer } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import type { RecoveryRequest } from '@lic/protocol/internal';
import { SerialQueue } from '@lic/runtime/internal/async';
import * as z from 'zod';
import { generateId } from '../../cluster/forming/directory-record.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { readSmallFile, replaceSmallFile } from '../../usage/small-file.ts';
import { actionOf, forbiddenActionOf } from './actions.ts';
import { RoleRefusals } from './role-refusals.ts';

/**
 * An action that a server carries out itself. The ledger records each `id` once. `doneMs` is set if the action was
 * carried out before it could be recorded.
 */
export const localActionSchema = z.strictObject({
  id: z.string(),
  by: z.string(),
  verb: z.string(),
  role: z.enum(adminRoles),
  about: z.string(),
  fields: z.custom<ActionFields>(isActionFields).exactOptional(),
  doneMs: z.int().optional(),
});
export type LocalAction = z.infer<typeof localActionSchema>;

export interface LocalActionsParts extends Pick<ServerContext, 'runtime' | 'logger' | 'options' | 'ledger'> {
  /** Asks the leader to record an action. Idempotent. Rejects if no leader has recorded it. */
  readonly record: (action: LocalAction) => Promise<void>;
}

/** The pause before a failed attempt is repeated, ms. */
const retryMs = 2_000;
/** The most actions that wait to be recorded. Further actions appear only in the server's own log output. */
const waitingMax = 1_000;
/** Refused requests leave the rest of that room to actions that were carried out. */
const waitingMaxForRefusals = 100;

/**
 * Administrative actions that this server carries out with or without a quorum. If no quorum can record an action, it
 * waits in a file beside the usage record. Actions are proposed one at a time, so that the ledger knows which ones it
 * has recorded.
 */
export class LocalActions {
  readonly #parts: LocalActionsParts;
  readonly #refusals: RoleRefusals;
  #waiting: readonly LocalAction[] = [];
  #isRead = false;
  readonly #work = new SerialQueue();
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(parts: LocalActionsParts) {
    this.#parts = parts;
    this.#refusals = new RoleRefusals(parts.runtime);
  }

  /** Proposes the actions that are left from an earlier run of the server. */
  start(): void {
    this.#later(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /**
   * Records an administrative action before it is carried out. Throws `UNAUTHORIZED` if the role has ended, as far as
   * that can be known.
   */
  add(request: RecoveryRequest, by: string): Promise<void> {
    const { runtime, ledger } = this.#parts;
    const action: LocalAction = { id: generateId(runtime), ...actionOf(ledger, { request, by }) };
    return this.#work.run(() => this.#recordOrKeep(action));
  }

  /** Records a request that the sender's role does not allow, within `limits.roleRefusals`. */
  addForbidden(sender: Administrator, verb: AdminRequest['verb']): void {
    const { runtime, logger, ledger } = this.#parts;
    if (ledger.summary().ledgerVersion < roleRefusalsVersion || !this.#refusals.admit(sender.name, verb)) return;
    const action: LocalAction = { id: generateId(runtime), ...forbiddenActionOf(ledger, sender, verb) };
    const recordIfRoom = async (): Promise<void> => {
      await this.#read();
      if (!this.#isStopped && this.#waiting.length < waitingMaxForRefusals) await this.#recordOrKeep(action);
    };
    this.#work.run(recordIfRoom).catch((error: unknown) => {
      logger.debug('a refused request was not recorded', { code: errorCode(error) });
    });
  }

  /** For an action after which the server restarts with another log. That log records it. */
  keepForNextRun(request: RecoveryRequest, by: string): Promise<void> {
    const { runtime, ledger } = this.#parts;
    const action: LocalAction = { id: generateId(runtime), ...actionOf(ledger, { request, by }) };
    this.stop();
    return this.#work.run(async () => {
      await this.#read();
      await this.#keep(action);
    });
  }

  async #recordOrKeep(action: LocalAction): Promise<void> {
    const { record, logger } = this.#parts;
    await this.#read();
    if (this.#waiting.length === 0)
      try {
        return await record(action);
      } catch (error) {
        if (isLicError(error, 'UNAUTHORIZED')) throw error;
      }
    logger.warn('an administrative action will be recorded once there is a quorum', { ...action });
    await this.#keep(action);
    this.#later(retryMs);
  }

  async #keep(action: LocalAction): Promise<void> {
    if (this.#waiting.length >= waitingMax) return;
    this.#waiting = [...this.#waiting, { ...action, doneMs: Math.round(this.#parts.runtime.now()) }];
    // The action must be possible even if the disk fails.
    await this.#write().catch(() => {});
  }

  #later(pauseMs: number): void {
    if (this.#isStopped) return;
    this.#timer?.cancel();
    this.#timer = this.#parts.runtime.setTimer(pauseMs, () => void this.#work.run(() => this.#recordAll()), {
      keepAlive: false,
    });
  }

  async #recordAll(): Promise<void> {
    try {
      await this.#read();
      for (let action = this.#waiting[0]; action !== undefined && !this.#isStopped; action = this.#waiting[0]) {
        await this.#parts.record(action);
        const all = this.#waiting;
        this.#waiting = all.slice(1);
        // The next action is proposed only once this one will never be proposed again.
        await this.#write().catch((error: unknown) => {
          this.#waiting = all;
          throw error;
        });
      }
    } catch (error) {
      this.#parts.logger.debug('administrative actions are waiting to be recorded', { code: errorCode(error) });
      this.#later(retryMs);
    }
  }

  async #read(): Promise<void> {
    if (this.#isRead) return;
    const { options, logger } = this.#parts;
    const text = options.usage && (await readSmallFile(options.usage.fileSystem, this.#path()));
    this.#isRead = true;
    if (text === undefined) return;
    try {
      this.#waiting = parseBySchema(z.array(localActionSchema), JSON.parse(text));
    } catch (error) {
      logger.warn('the file of pending administrative actions is damaged', {
        path: this.#path(),
        err: error,
      });
    }
  }

  async #write(): Promise<void> {
    const { usage } = this.#parts.options;
    if (usage !== undefined)
      await replaceSmallFile(usage.fileSystem, usage.folder, { name, text: JSON.stringify(this.#waiting) });
  }

  #path(): string {
    return `${this.#parts.options.usage?.folder}/${name}`;
  }
}

/** The file's name in the directory of the usage record. */
const name = 'waiting-acts.json';

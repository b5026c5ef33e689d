import { needsSharedLog } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { asideName } from '@lic/runtime/internal/files';
import { restoredEntry } from '../../admin/backup/restore-data-directory.ts';
import type { LogLoss } from '../../admin/recovery/log-loss.ts';
import type { RecoveryContext, RecoveryVerbs } from '../../admin/recovery/recovery-verbs.ts';
import { FormationOverride } from '../../cluster/forming/formation-override.ts';
import { formTriad } from '../../cluster/forming/forming.ts';
import { readInitialLicense } from '../../cluster/license/initial-license.ts';
import type { LicenseService } from '../../cluster/license/license-service.ts';
import { nextMemberStep } from '../../cluster/members/next-member-step.ts';
import type { RestartRequest } from '../../cluster/replica/restart-request.ts';
import type { DiskServerOptions } from '../../options/server-options.ts';
import type { Recovery } from '../../sessions/leadership-term.ts';
import { DataDirectory } from './data-directory.ts';
import { restartForgotten, restartResynced } from './directory-restarts.ts';
import { localLogRules } from './local-log-rules.ts';
import { LocalRecoveryVerbs } from './local-recovery-verbs.ts';
import type { InitialLicense, JoinedLog, JoinParts, LogBackend, Rejoin } from './log-backend.ts';
import { openForRejoin } from './rejoin-steps.ts';

/** A log on a disk of this server's own: the servers form a triad, and their votes commit it. */
export class LocalLogBackend implements LogBackend {
  readonly rules = localLogRules;
  readonly nextMemberStep = nextMemberStep;
  readonly #options: DiskServerOptions;
  readonly #override: FormationOverride;
  /** Undefined until it is open. */
  #directory: DataDirectory | undefined;

  constructor(options: DiskServerOptions) {
    this.#options = options;
    this.#override = new FormationOverride(options.runtime);
  }

  get instance(): string | null {
    return this.#directory?.instance ?? null;
  }

  get recovery(): Recovery {
    return this.#directory!.recovery;
  }

  get rejoin(): Rejoin | undefined {
    return this.#directory?.rejoin;
  }

  get hasLog(): boolean {
    return this.#directory?.isBlank === false;
  }

  async loss(): Promise<LogLoss | undefined> {
    return this.#directory?.loss();
  }

  async open(license: LicenseService): Promise<InitialLicense> {
    const { runtime, logger, store, usage } = this.#options;
    const contents = await openForRejoin(store, usage);
    const initial = await readInitialLicense(license, store, contents);
    const limit = needsSharedLog(initial.license);
    if (limit !== null) throw new LicError('SERVERS_NEED_SHARED_LOG', limit);
    // An unreadable record is refused with its reason when the triad is joined.
    this.#directory = await DataDirectory.open({ store, runtime, logger, usage }, contents);
    const throughIndex = contents.entries.at(-1)?.index ?? contents.snapshot?.index ?? Number.POSITIVE_INFINITY;
    return { license: initial, throughIndex };
  }

  async join(parts: JoinParts): Promise<JoinedLog> {
    const { isNew, consensus, store } = this.#options;
    const { opening, contents } = this.#directory!;
    const recordStore = await opening;
    const { formed, incarnation, isRecovering } = await formTriad({
      isNew,
      recordStore,
      override: this.#override,
      network: parts.peers,
      ...parts,
    });
    return {
      formed,
      isContinued: !isRecovering && (contents.entries.length > 0 || contents.snapshot !== undefined),
      isRestored: isRecovering && contents.snapshot?.index === restoredEntry.index,
      self: { id: parts.self, incarnation },
      create: (context) => consensus({ ...context, store, contents, isRecovering }),
    };
  }

  renew(): void {
    this.#directory?.renew();
  }

  verbs(context: RecoveryContext): RecoveryVerbs {
    const { store } = this.#options;
    return new LocalRecoveryVerbs({ store, override: this.#override, directory: () => this.#directory, ...context });
  }

  restartResynced(why: string): RestartRequest {
    const { store, runtime, logger } = this.#options;
    const onKept = (path: string): void => logger.warn('copied the log before the resync', { path });
    return restartResynced(store, runtime, {
      why,
      copy: { name: asideName(runtime.now()), isAutomatic: true, onKept },
    });
  }

  restartForgotten(why: string): RestartRequest {
    return restartForgotten(this.#options.store, why);
  }

  close(): Promise<void> {
    return this.#options.store.close();
  }
}

import { errorMessage, isLicError, LicError, type LogStore } from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';
import { sleep } from '@lic/runtime/internal/async';
import { asideName } from '@lic/runtime/internal/files';
import { lossLines, lossSentence } from '../../admin/recovery/log-loss-text.ts';
import {
  checkNoneStalled,
  checkRecovery,
  checkResync,
  isSupersededBy,
  type RecoveredPeer,
  refusesLeader,
  repairOf,
} from '../../admin/recovery/recovery-checks.ts';
import type { AskedRejoin, AskedServer, RecoveryContext, RecoveryVerbs } from '../../admin/recovery/recovery-verbs.ts';
import { rejoinRefusal } from '../../admin/recovery/rejoin-target.ts';
import { conditionOf, type ServerCondition } from '../../admin/recovery/server-condition.ts';
import type { OutcomeOf } from '../../admin/verbs/verbs.ts';
import type { FormedRecord } from '../../cluster/forming/directory-record.ts';
import { type FormationOverride, formationOverrideMs } from '../../cluster/forming/formation-override.ts';
import { restartAsIs } from '../../cluster/replica/restart-request.ts';
import { recordsAsidePath } from '../../usage/records-aside.ts';
import type { DataDirectory } from './data-directory.ts';
import { restartRecovered, restartResynced } from './directory-restarts.ts';
import { restartRejoined } from './rejoin-steps.ts';

export interface LocalRecoveryVerbsParts extends RecoveryContext {
  readonly store: LogStore;
  readonly override: FormationOverride;
  /** Undefined until it is open. */
  readonly directory: () => Pick<DataDirectory, 'facts' | 'recordStore' | 'loss'> | undefined;
}

/** The verbs of a server that has its log on a disk of its own. */
export class LocalRecoveryVerbs implements RecoveryVerbs {
  readonly #parts: LocalRecoveryVerbsParts;

  constructor(parts: LocalRecoveryVerbsParts) {
    this.#parts = parts;
  }

  async repair({ name: server, others, stepsAfterRepair }: AskedServer): Promise<OutcomeOf<'repair'>> {
    const { restart } = this.#parts;
    const nextSteps = await stepsAfterRepair();
    const condition = this.#condition();
    const repair = repairOf(condition, server);
    let copy: string | undefined;
    if (repair.kind === 'refill') {
      checkResync(server, await others());
      await this.#checkRoom('copy', server);
      const why = `${server} is being resynced from the other servers. ${repair.why}`;
      copy = this.#setAside(why);
    } else restart(restartAsIs(`${server} is reopening its data directory. ${repair.why}`));
    return {
      message:
        repair.kind === 'refill'
          ? `${server} is discarding its data and is being resynced from the other servers.${keptSentence(copy)} It can't vote until it has caught up and both other servers have accepted it. Reason for the repair: ${repair.why}`
          : `${server} is reopening its data directory, without a process restart. Reason for the repair: ${repair.why}`,
      result: { server, repair: repair.kind, why: repair.why, ...(copy && { copy }), nextSteps },
    };
  }

  async rejoin(asked: AskedRejoin): Promise<OutcomeOf<'rejoin'>> {
    const { name: server, isDryRun, findTarget, preview, stepsAfter, rollbackWarning, record } = asked;
    const { restart, store, runtime, options } = this.#parts;
    await this.#checkRejoin(server);
    const target = await findTarget();
    await this.#checkRoom('copy', server);
    const {
      instance,
      server: { name: join },
    } = target;
    const rollback = rollbackWarning(target);
    const warning = rollback === undefined ? '' : ` ${rollback}`;
    if (isDryRun) {
      const message = `${server} would set its log and usage files aside as a copy, and join the instance of ${join}.${warning}`;
      const [found, nextSteps] = await Promise.all([preview(target), stepsAfter(target)]);
      return { message, result: { server, join, instance, rollback, ...found, nextSteps } };
    }
    const result = { server, join, instance, rollback, nextSteps: await stepsAfter(target) };
    await record();
    const copyName = asideName(runtime.now());
    const why = `${server} is setting its data aside and joining the instance of ${join}, as requested by an operator.`;
    restart(restartRejoined(store, runtime, { why, rejoining: { instance, server: join, copyName } }));
    const log = `log-${copyName}`;
    const usage = options.usage && recordsAsidePath(options.usage, copyName);
    const kept = `The server keeps its log as ${log} in its data directory${usage === undefined ? '' : `, and its usage files in ${usage}`}.`;
    return {
      message: `${server} is joining the instance of ${join}. ${kept}${warning}`,
      result: { ...result, copies: usage === undefined ? [log] : [log, usage] },
    };
  }

  /** Throws `REPAIR_NOT_POSSIBLE` unless this server could start again with an empty log. */
  async #checkRejoin(server: string): Promise<void> {
    const { license, status } = this.#parts;
    const { isDuplicated, failure } = this.#condition();
    if (status.ending !== undefined) throw rejoinRefusal(server, 'RESTARTING', status.ending.why);
    if (isDuplicated) throw rejoinRefusal(server, 'IDENTITY_IN_USE', 'two processes are using its identity. Stop one.');
    if (failure?.code === 'FOLDER_FORMAT_UNKNOWN') throw rejoinRefusal(server, failure.code, failure.message);
    try {
      license.checkNamed((await license.read()).license);
    } catch (error) {
      const why = `without its log it would start from its license file, which can't be used. Copy the license file from the server that it should join. ${errorMessage(error)}`;
      throw rejoinRefusal(server, 'LICENSE_FILE', why);
    }
  }

  async recover({ name: server, others, stalled, supersedeOthers }: AskedServer): Promise<OutcomeOf<'recover'>> {
    const { restart, store, runtime, self, license } = this.#parts;
    const condition = this.#condition();
    const { damage } = condition;
    const peers = await others();
    checkRecovery(condition, server, peers);
    checkNoneStalled('RECOVER_NOT_POSSIBLE', server, stalled());
    await this.#checkRoom('recovery', server);
    const loss = await this.#parts.directory()?.loss();
    // The others go first, because the new instance has no links to them. After a crash the command can be repeated.
    const superseded = await supersedeOthers({ refusesLeader: refusesLeader(condition) });
    const why = `${server} was recovered by an operator. It continues alone as a new triad instance.`;
    const name = asideName(runtime.now());
    restart(restartRecovered({ store, runtime, self, licenseHash: license.initial.hash, why, copy: { name } }));
    const copy = damage && this.#directoryOfCopy(name);
    const lost = loss === undefined ? '' : ` ${lossSentence(loss)}${keptSentence(copy)}`;
    const resynced =
      superseded.length === 0
        ? ''
        : ` The data of ${superseded.join(' and ')} is copied to log-aside-…, and then resynced from ${server}.`;
    const rest =
      superseded.length === peers.length ? '' : ' Any other server that has data must stay stopped until it rejoins.';
    return {
      message: `${server} continues alone as a new triad instance.${lost} Sessions that are not in the log have ended. \`lic status\` shows when each feature opens.${resynced}${rest}`,
      result: {
        server,
        damage: damage === undefined ? null : { ...damage },
        ...(copy && { copy }),
        ...(loss && { lines: lossLines(loss) }),
      },
    };
  }

  async checkGivingWay(peer: RecoveredPeer, ownName: string): Promise<void> {
    if (isSupersededBy(this.#condition(), peer)) await this.#checkRoom('copy', ownName);
  }

  async giveWayTo(peer: RecoveredPeer): Promise<boolean> {
    if (!isSupersededBy(this.#condition(), peer)) return false;
    // The peer's earlier question may have been lost. Without room, this server keeps its log, as another instance.
    await this.#parts.store.checkRoom?.('copy');
    const why = `An operator recovered ${peer.name}, so this server is archiving its own log and resyncing from ${peer.name}.`;
    // Otherwise it could send its log to the third server, which has just been emptied.
    this.#parts.suspend(why);
    this.#setAside(why);
    return true;
  }

  /** Throws `STORE_FULL`, with this server's name. Other errors of the disk are left to the restart, which retries. */
  async #checkRoom(purpose: 'copy' | 'recovery', server: string): Promise<void> {
    await this.#parts.store.checkRoom?.(purpose).catch((error: unknown) => {
      if (!isLicError(error, 'STORE_FULL')) return;
      const message = `${server}: ${error.message} Nothing has changed. Free up disk space on that server, and rerun the command.`;
      throw new LicError(error.code, message, { retryable: true, details: { ...error.details, server } });
    });
  }

  /** Restarts this server with an empty log, and keeps a copy. Returns the copy's directory. */
  #setAside(why: string): string | undefined {
    const { restart, store, runtime } = this.#parts;
    const name = asideName(runtime.now());
    restart(restartResynced(store, runtime, { why, copy: { name } }));
    return this.#directoryOfCopy(name);
  }

  /** Undefined if the store makes no copies. */
  #directoryOfCopy(name: string): string | undefined {
    return this.#parts.store.keepCopy === undefined ? undefined : `log-${name}`;
  }

  async form({ name: server, nameOf, stalled }: AskedServer): Promise<OutcomeOf<'form'>> {
    const { directory, failure } = this.#condition();
    const refusal = (code: string, why: string) => new LicError(code, why, { details: { server } });
    if (directory === 'formed')
      throw refusal('FORM_NOT_NEEDED', `${server} already belongs to a triad. See \`lic status\`.`);
    if (directory !== 'empty' || failure !== null) {
      const what = failure?.message ?? 'its data directory contains a log, but no record of which triad it belongs to.';
      throw refusal('FORM_NOT_POSSIBLE', `${server} can't form: ${what}`);
    }
    checkNoneStalled('FORM_NOT_POSSIBLE', server, stalled());
    const formed = await this.#form();
    if (formed === undefined)
      throw refusal(
        'FORM_NOT_POSSIBLE',
        `No triad has formed: ${this.#parts.status.waitingFor ?? 'the attempt timed out.'}`,
      );
    const { members } = formed.formation;
    const missing = members.flatMap(({ id, incarnation }) => (incarnation === absentIncarnation ? [nameOf(id)] : []));
    const tail =
      missing.length === 0
        ? ''
        : ` ${missing.join(' and ')} was not reachable, and can join later. \`lic status\` shows when each feature opens.`;
    return { message: `The triad has formed.${tail}`, result: { absent: missing } };
  }

  /** Lets two servers form, and waits for a while until they have. */
  async #form(): Promise<FormedRecord | undefined> {
    const { runtime, override, joined, directory } = this.#parts;
    override.activate();
    const limit = sleep(runtime, formationOverrideMs);
    await Promise.race([joined, limit]).catch(() => {});
    return directory()?.recordStore?.record.formed;
  }

  #condition(): ServerCondition {
    const directory = this.#parts.directory()?.facts ?? {
      directory: undefined,
      isRecovering: false,
      damage: undefined,
    };
    return { ...directory, ...conditionOf(this.#parts.status) };
  }
}

function keptSentence(copy: string | undefined): string {
  return copy === undefined ? '' : ` It keeps a copy of its log as ${copy} in its data directory.`;
}

import type { PeerId } from '@lic/interfaces';
import { inSlices } from '@lic/overload';
import type { Notice, StatusReport } from '@lic/protocol';
import { PeriodicTask } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { AlertChannel, AlertOptions } from '../../options/alert-options.ts';
import { AlertFile } from './alert-file.ts';
import { AlertRegistry, alertEntriesSchema } from './alert-registry.ts';
import { AlertSender } from './alert-sender.ts';
import type { DemandWatch } from './demand-watch.ts';

export interface AlertServiceParts
  extends Pick<
    ServerContext,
    'options' | 'runtime' | 'logger' | 'self' | 'ledger' | 'license' | 'roster' | 'peers' | 'calls' | 'clock' | 'status'
  > {
  readonly report: () => Promise<StatusReport>;
  readonly demand: DemandWatch;
}

/** The message that servers exchange about alerts. `sending`: the channels to which an alert is in flight. */
const shareSchema = z.object({ entries: alertEntriesSchema, canSend: z.boolean(), sending: z.array(z.string()) });
type Share = z.infer<typeof shareSchema>;

/** The polling interval is a third of `afterMs`, within these bounds, ms. */
const pollMs = { min: 100, max: 10_000 } as const;
/** How long a peer may take to answer, and how long a stopping server waits for its receivers, ms. */
const waitMs = 2_000;

/**
 * Sends notices as alerts. Among the servers that reach each other, one is the sender: the leader, or else the
 * best-ranked server that has channels. Servers merge their registries before and after each alert, so an alert is sent
 * twice only if its sender is lost in between.
 */
export class AlertService extends PeriodicTask {
  readonly #parts: AlertServiceParts;
  readonly #registry = new AlertRegistry(() => Math.max(this.#parts.clock.stampMs(), this.#parts.runtime.now()));
  readonly #file: AlertFile;
  readonly #sender: AlertSender;
  /** The deliveries in progress, by channel. */
  readonly #deliveries = new Map<string, Promise<void>>();
  #read: Promise<void> | undefined;
  #sampling: Promise<void> | undefined;
  #isChecking = false;

  constructor(parts: AlertServiceParts) {
    super(parts.runtime);
    this.#parts = parts;
    this.#file = new AlertFile(parts);
    this.#sender = new AlertSender(parts);
    parts.calls.handle('alerts.share', async (params) => {
      this.#registry.merge(alertEntriesSchema.parse(params));
      await this.#readFile();
      if (!this.isStopped) this.#file.write(this.#registry.entries);
      const canSend = this.#channels.length > 0 && !this.isStopped;
      return { entries: this.#registry.entries, canSend, sending: [...this.#deliveries.keys()] } satisfies Share;
    });
    parts.calls.handle('alerts.test', () => this.test());
  }

  get #channels(): readonly AlertChannel[] {
    return this.#parts.options.alerts?.().channels ?? [];
  }

  notices(): readonly Notice[] {
    return this.#sender.notices();
  }

  /** Sends a test to each channel of this server. */
  test(): Promise<{ readonly to: string; readonly error: string | null }[]> {
    return Promise.all(
      this.#channels.map(async (one) => ({ to: one.name, error: (await this.#sender.test(one)) ?? null })),
    );
  }

  /** Stops, and gives alerts that are in flight a moment, so that the next sender does not repeat them. */
  async close(): Promise<void> {
    this.stop();
    const limit = this.#parts.runtime.setTimer(waitMs, () => this.#sender.abort());
    await Promise.all(this.#deliveries.values());
    limit.cancel();
    await this.#file.settled();
  }

  protected run(): number {
    const { options, logger } = this.#parts;
    const alerts = options.alerts?.();
    const registry = this.#registry;
    this.#sampling ??= this.#sample();
    this.#sender.retain(this.#channels.filter((one) => registry.due(one).length + registry.repeated(one).length > 0));
    if (alerts === undefined || alerts.channels.length === 0) return pollMs.max;
    if (!this.#isChecking) {
      this.#isChecking = true;
      void this.#check(alerts)
        .catch((error: unknown) => logger.error('alerts could not be checked', { err: error }))
        .finally(() => {
          this.#isChecking = false;
        });
    }
    return Math.min(Math.max(alerts.afterMs / 3, pollMs.min), pollMs.max);
  }

  async #sample(): Promise<void> {
    const { runtime, demand, logger } = this.#parts;
    const firing = this.#registry.entries.filter(({ state }) => state === 'firing').map(({ notice }) => notice.id);
    try {
      await inSlices(runtime, demand.sample(new Set(firing)));
    } catch (error) {
      logger.error('could not sample the pools', { err: error });
    }
    this.#sampling = undefined;
  }

  #readFile(): Promise<void> {
    this.#read ??= this.#file.read().then((entries) => this.#registry.merge(entries));
    return this.#read;
  }

  async #check(alerts: AlertOptions): Promise<void> {
    await this.#sampling;
    await this.#readFile();
    if (!this.#isSender(await this.#share())) return this.#registry.pause();
    const report = await this.#parts.report();
    if (this.isStopped) return;
    this.#observe(report, alerts);
    for (const channel of alerts.channels) {
      if (this.#deliveries.has(channel.id) || this.#next(channel) === undefined) continue;
      this.#deliveries.set(
        channel.id,
        this.#deliver(channel).finally(() => this.#deliveries.delete(channel.id)),
      );
    }
  }

  #observe(report: StatusReport, { afterMs, ignore }: AlertOptions): void {
    const { runtime, clock, demand } = this.#parts;
    const { quorum, servers } = report;
    // Without a quorum the ledger may be old, and the servers that are missing here may be healthy.
    const isSure = ({ code, server }: Notice): boolean =>
      quorum || code === 'NO_QUORUM' || (server !== undefined && code !== 'SERVER_LOST');
    this.#registry.observe({
      present: report.noticeDetails.filter((one) => isSure(one) && !ignore.includes(one.code)),
      isGone: (one) =>
        quorum &&
        !ignore.includes(one.code) &&
        !demand.mayLast(one) &&
        !servers.some(({ name, state }) => name === one.server && state === 'unreachable'),
      ignore,
      afterMs,
      nowMs: clock.stampMs() || runtime.now(),
      elapsedMs: runtime.monotonic(),
    });
  }

  #next(channel: AlertChannel) {
    return this.#sender.next(channel, this.#registry.due(channel), this.#registry.repeated(channel));
  }

  /** Sends what is due, until the channel fails. The previous sender may still be sending to that channel. */
  async #deliver(channel: AlertChannel): Promise<void> {
    for (;;) {
      const others = await this.#share();
      const isTaken = [...others.values()].some(({ sending }) => sending.includes(channel.id));
      const entry = this.#next(channel);
      if (entry === undefined || isTaken || this.isStopped || !this.#isSender(others)) return;
      if (!(await this.#sender.send(channel, entry))) return;
      this.#registry.merge([{ ...entry, sentTo: [...entry.sentTo, channel.id] }]);
    }
  }

  /** Merges the registry with all servers that answer, and returns their answers. Never rejects. */
  async #share(): Promise<ReadonlyMap<PeerId, Share>> {
    const { peers, calls } = this.#parts;
    const { entries } = this.#registry;
    const others = new Map<PeerId, Share>();
    this.#file.write(entries);
    const ask = async (peer: PeerId): Promise<void> => {
      try {
        const share = shareSchema.parse(await calls.call(peer, 'alerts.share', entries, waitMs));
        this.#registry.merge(share.entries);
        others.set(peer, share);
      } catch {
        // A server that does not answer can't be the sender.
      }
    };
    await Promise.all(peers.peers().map(ask));
    return others;
  }

  #isSender(others: ReadonlyMap<PeerId, Share>): boolean {
    const { status, roster, self } = this.#parts;
    const { state, leader } = status.view();
    if (state === 'in-control') return true;
    if (leader !== null && leader !== self && others.get(leader)?.canSend !== false) return false;
    // A replaced server has no quorum, which is no cause for an alert.
    if (!roster.isServer(self)) return false;
    return [...others].every(([id, { canSend }]) => !canSend || roster.rankOf(self) < roster.rankOf(id));
  }
}

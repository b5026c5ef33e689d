import { errorCode, errorMessage, type Logger, type Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import type { Incident, IncidentSource } from '@lic/server-app';
import { asksForLicense } from './license-request.ts';
import {
  acceptanceText,
  plannedAdvice,
  type Replacement,
  replacementText,
  type VendorDecision,
  vendorDecisionSchema,
} from './vendor-decision.ts';

/** How often the saved decision is read, ms. */
const pollMs = 2_000;

/** The parts of a {@link DecisionWatch}. The functions that read throw `ENOENT` if there is no file. */
export interface DecisionWatchParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** This server's public identity key. */
  readonly identity: string;
  /** The servers of the active license. Undefined until the ledger has a license. */
  readonly serversInForce: () => readonly { readonly name: string; readonly key: string }[] | undefined;
  readonly readDecision: () => Promise<string>;
  /** The mark says which replacement the usage record has. Only the server writes it, so no pull races with it. */
  readonly readMark: () => Promise<string>;
  readonly writeMark: (mark: string) => Promise<void>;
}

/**
 * Turns the decision that a pull has saved into notices, and a replacement into one incident. It stops no grant, because
 * a clerk's mistake must stop no site. All of its state is in files, so a restart loses nothing.
 */
export class DecisionWatch implements IncidentSource {
  readonly #parts: DecisionWatchParts;
  #decision: VendorDecision | undefined;
  #recordedMark: string | undefined;
  /** The mark of each incident that was handed out, since the decision may change while it is being recorded. */
  readonly #marks = new WeakMap<Incident, string>();

  constructor(parts: DecisionWatchParts) {
    this.#parts = parts;
  }

  /** Reads the files before the server starts, so that its first status report has the notice. Never rejects. */
  async start(): Promise<void> {
    this.#recordedMark = await this.#parts.readMark().catch(() => undefined);
    await this.#watch();
  }

  notices(): readonly Notice[] {
    const notices: Notice[] = [];
    const replacement = this.#replacement();
    if (replacement !== undefined) {
      const advice = `${plannedAdvice(replacement)} Otherwise ask the vendor to undo it, and then run \`lic license pull\` on the replaced server.`;
      notices.push(notice('SERVER_REPLACED', replacementText(replacement), { advice }));
    }
    const joining = this.#joining();
    const [next] = joining;
    if (next !== undefined)
      notices.push(notice('SERVER_NOT_ADMITTED', acceptanceText(joining), { values: { KEY: next.key } }));
    return notices;
  }

  /** Puts the pending admissions into the advice of a notice about an expiry, since no order helps before them. */
  withAdmissions(given: Notice): Notice {
    if (!given.code.startsWith('FEATURE_') || !asksForLicense(given)) return given;
    const joining = this.#joining();
    const [next] = joining;
    if (next === undefined) return given;
    const advice = `${acceptanceText(joining)} Begin with \`lic license admit ${next.key}\`, and order a renewal if you have not already done so.`;
    return { ...given, advice };
  }

  pending(): Incident | undefined {
    const { identity, serversInForce } = this.#parts;
    const replacement = this.#replacement();
    const own = serversInForce()?.find(({ key }) => key === identity);
    if (replacement === undefined || own === undefined) return undefined;
    const mark = `${identity} ${replacement.atMs}\n`;
    if (mark === this.#recordedMark) return undefined;
    const incident = { code: 'SERVER_REPLACED', text: `${own.name}: ${replacementText(replacement)}` };
    this.#marks.set(incident, mark);
    return incident;
  }

  async onRecorded(incident: Incident): Promise<void> {
    const mark = this.#marks.get(incident);
    if (mark === undefined) return;
    // If the disk is full, this process at least does not repeat the incident.
    this.#recordedMark = mark;
    await this.#parts.writeMark(mark);
  }

  /** Once the successor is admitted, this server is fenced, and its trouble says what to do. */
  #replacement(): Replacement | undefined {
    const { identity, serversInForce } = this.#parts;
    const isNamed = serversInForce()?.some(({ key }) => key === identity) ?? true;
    return this.#decision?.kind === 'replaced' && isNamed ? this.#decision : undefined;
  }

  #joining() {
    const inForce = this.#parts.serversInForce();
    const decision = this.#decision?.kind === 'accepted' ? this.#decision : this.#replacement();
    if (decision === undefined || inForce === undefined) return [];
    const { joining = [], inForce: atPull = [] } = decision;
    const known = [...atPull, ...joining.map(({ key }) => key)];
    // A server that the pull did not know shows that a later decision has overtaken this one.
    if (inForce.some(({ key }) => !known.includes(key))) return [];
    return joining.filter(({ key }) => !inForce.some((server) => server.key === key));
  }

  async #watch(): Promise<void> {
    const { runtime, logger, identity, readDecision } = this.#parts;
    try {
      const decision = vendorDecisionSchema.parse(JSON.parse(await readDecision()));
      this.#decision = decision.identity === identity ? decision : undefined;
    } catch (error) {
      // A disk that fails for a moment must not end a critical notice.
      if (errorCode(error) === 'ENOENT') this.#decision = undefined;
      else logger.debug("could not read the vendor's decision", { reason: errorMessage(error) });
    }
    runtime.setTimer(pollMs, () => void this.#watch(), { keepAlive: false });
  }
}

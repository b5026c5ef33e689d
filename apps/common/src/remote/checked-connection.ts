import type { AdminResult, ServerConnection } from '@lic/client';
import { isLicError } from '@lic/interfaces';
import type { AdminRequest, StatusReport, WelcomeMessage } from '@lic/protocol';
import { withRollbackLimit } from '@lic/protocol/internal';
import { isFromOlderRelease, olderReleaseError, oldestSupportedRelease, type ServerRoute } from './server-release.ts';

/** The boot ids of the servers whose last report showed a supported release. Many commands connect for each request. */
const supportedBoots = new Set<string>();

/** Hosted seats that are moving out serve only these requests, and no report. They return stored data. */
const backupVerbs: ReadonlySet<AdminRequest['verb']> = new Set(['backup', 'usage']);

/**
 * A connection whose reports and requests fail with `SERVER_TOO_OLD` if the server runs an unsupported release. Its
 * welcome is available in any case, because even such a server must be noticed as running.
 */
export class CheckedConnection implements ServerConnection {
  readonly welcome: WelcomeMessage;
  readonly #connection: ServerConnection;
  readonly #route: ServerRoute;
  #isChecked = false;

  constructor(connection: ServerConnection, route: ServerRoute) {
    this.welcome = connection.welcome;
    this.#connection = connection;
    this.#route = route;
  }

  async status(options?: { readonly token?: string }): Promise<StatusReport> {
    const { adminRevision, bootId, server } = this.welcome;
    const report = withRollbackLimit(await this.#connection.status(options), oldestSupportedRelease);
    // Such a server has no link to an older leader, so the report is never that leader's.
    if (adminRevision !== undefined) return report;
    if (isFromOlderRelease(report, server.name)) {
      supportedBoots.delete(bootId);
      throw olderReleaseError(report, server.name, this.#route);
    }
    // Without a quorum, the report says nothing about the next leader.
    if (report.quorum) supportedBoots.add(bootId);
    return report;
  }

  /** Resolves if `request` may be sent to this server. Unless the welcome shows that, it asks for a report. */
  async checkReleaseFor(request: AdminRequest): Promise<void> {
    const { adminRevision, bootId } = this.welcome;
    if (adminRevision !== undefined || this.#isChecked || supportedBoots.has(bootId)) return;
    try {
      await this.status();
    } catch (error) {
      const isMovingOut = isLicError(error) && error.details['code'] === 'NOT_READY';
      if (!isMovingOut || !backupVerbs.has(request.verb)) throw error;
      return;
    }
    this.#isChecked = true;
  }

  async admin(request: AdminRequest, token?: string): Promise<AdminResult> {
    await this.checkReleaseFor(request);
    return this.#connection.admin(request, token);
  }

  close(): void {
    this.#connection.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }
}

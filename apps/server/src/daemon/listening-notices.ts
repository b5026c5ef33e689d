import { hostIn } from '@lic/common/src/config/address.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import type { Logger, Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { noticeLine } from '@lic/protocol/internal';
import { isLoopback } from '@lic/runtime/internal/addresses';
import { certificateProblems } from './certificate-notices.ts';
import type { LiveSettings } from './live-settings.ts';

/** How often to check for new notices to log. */
const pollMs = 3_600_000;

/** Notices on the server's connections: it listens without TLS, or one of its certificates expires soon. */
export class ListeningNotices {
  readonly #runtime: Runtime;
  readonly #config: Pick<ServerConfig, 'listen' | 'plain'>;
  readonly #live: Pick<LiveSettings, 'certificates'>;
  readonly #logged = new Set<string>();

  constructor(
    runtime: Runtime,
    config: Pick<ServerConfig, 'listen' | 'plain'>,
    live: Pick<LiveSettings, 'certificates'>,
  ) {
    this.#runtime = runtime;
    this.#config = config;
    this.#live = live;
  }

  list(): readonly Notice[] {
    const problems = certificateProblems(this.#live.certificates, this.#runtime.now());
    return [...this.#plainText(), ...problems.map((problem) => problem.notice)];
  }

  /** Logs each notice once, when it first applies. */
  logTo(logger: Logger): void {
    for (const line of this.list().map(noticeLine)) {
      if (this.#logged.has(line)) continue;
      this.#logged.add(line);
      logger.warn(line);
    }
    this.#runtime.setTimer(pollMs, () => this.logTo(logger), { keepAlive: false });
  }

  /** The advice gives configuration lines that keep the old addresses working for existing clients and servers. */
  #plainText(): readonly Notice[] {
    const { listen, plain } = this.#config;
    const open = listen.filter((address) => /^(?:tcp|ws):/i.test(address) && !isLoopback(hostIn(address)));
    if (open.length === 0) return [];
    const withTls = listen.map((address) =>
      open.includes(address) ? address.replace(/^tcp:/i, 'tls:').replace(/^ws:/i, 'wss:') : address,
    );
    // In a YAML list, the brackets of an IPv6 host need quotes.
    const written = withTls.map((address) => (address.includes('[') ? `"${address}"` : address));
    const lines = [`listen: [${written.join(', ')}]`, ...(plain === 'accept' ? [] : ['plain: accept'])];
    return [
      notice(
        'NO_TLS',
        `The server is listening without TLS on ${open.join(' and ')}: anyone on the network path can read and modify the traffic.`,
        { advice: `Set ${lines.map((line) => `\`${line}\``).join(' and ')} in its configuration, and restart it.` },
      ),
    ];
  }
}

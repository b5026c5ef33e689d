import { join } from 'node:path';
import type { Printed } from '@lic/command/src/testing/lic.ts';
import { execFile } from '@lic/support/children';
import { licCommand } from '@lic/support/lic-process';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { block } from './page.ts';

/**
 * An administrator's shell on the machine of one server. The paths and the address of the Debian package lead to this
 * server, and its process stands for the service.
 */
export class ServerShell {
  readonly #triad: TriadUnderTest;
  readonly #name: string;

  constructor(triad: TriadUnderTest, name: string) {
    this.#triad = triad;
    this.#name = name;
  }

  /** Runs the page's block with this name. Rejects if it ends with another exit code. */
  run(name: string, exitCode = 0): Promise<Printed> {
    return this.type(block(name), exitCode);
  }

  /** Like {@link run}, for commands that a sentence names or that `lic` has printed. */
  async type(commands: string, exitCode = 0): Promise<Printed> {
    const printed = await this.#carryOut(commands.trim());
    if (printed.code === exitCode) return printed;
    throw new Error(`${this.#name}: exit code ${printed.code} of ${commands}\n${printed.stdout}${printed.stderr}`);
  }

  /** Repeats `lic status` until it prints this. */
  async untilStatus(text: RegExp): Promise<void> {
    let status = '';
    const matches = async (): Promise<boolean> => {
      status = (await this.#carryOut('lic status')).stdout;
      return text.test(status);
    };
    await until(`the status on ${this.#name} to match ${text}`, matches, { seen: () => status });
  }

  async #carryOut(commands: string): Promise<Printed> {
    if (commands === 'sudo systemctl disable --now lic') await this.#triad.stopServer(this.#name);
    else if (commands === 'sudo systemctl enable --now lic') await this.#startService();
    else return this.#bash(commands);
    return { code: 0, stdout: '', stderr: '' };
  }

  /** `systemctl` returns when the server is ready. Until it answers, the status has its address in place of its name. */
  async #startService(): Promise<void> {
    this.#triad.startServer(this.#name);
    await this.untilStatus(new RegExp(`^\\d +${this.#name} `, 'm'));
  }

  /** The variables that the commands export are saved in a file, for the next commands. */
  #bash(commands: string): Promise<Printed> {
    const { directory, triadPath } = this.#triad;
    const variables = join(directory, `${this.#name}.env`);
    const local = commands
      .replace('tls://127.0.0.1:7411', this.#triad.addresses('tcp', this.#name).join())
      .replace('/etc/lic', join(triadPath, 'vendor'))
      .replace('/var/lib/lic', this.#triad.dataOf(this.#name));
    const script = `sudo() { "$@"; }
      lic() { '${licCommand.join("' '")}' "$@"; }
      touch '${variables}'; . '${variables}'
      ${local}
      export -p > '${variables}'`;
    const env = { PATH: process.env['PATH'], HOME: directory };
    return new Promise((resolve) => {
      execFile('bash', ['-ec', script], { env }, (error, stdout, stderr) =>
        resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr }),
      );
    });
  }
}

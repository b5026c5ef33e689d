import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeBasePort } from '@lic/support/free-ports';
import { askHttp } from '@lic/support/http-client';
import { lic } from '@lic/support/lic-process';
import { cpuMs, descendantsCpuMs } from '@lic/support/process-usage';
import { labProgram } from '@lic/support/repository';
import { serverNames } from '@lic/support/triad-under-test';
import { sleep, until } from '@lic/support/waiting';
import type { GeneratedSite } from './generate-site.ts';

/** What the servers have used so far. */
export interface ServerCounters {
  readonly serversCpuMs: number;
  readonly readersCpuMs: number;
  readonly elections: number;
}

const idle = { periods: 5, periodMs: 2_000 } as const;
const settledMsMax = 180_000;
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/**
 * Three servers on a copy of a generated site. Unlike `TriadUnderTest`, it never asks for the status, which is one of
 * the things to be measured, and may fail.
 */
export class RunningSite implements AsyncDisposable {
  readonly generated: GeneratedSite;
  readonly directory: string;
  /** The CPU time that the servers use without requests, divided by the time. */
  idleCpuShare = 0;
  readonly #basePort: number;
  readonly #servers: { readonly child: ChildProcess; readonly ended: Promise<unknown> }[] = [];

  private constructor(generated: GeneratedSite, directory: string, basePort: number) {
    this.generated = generated;
    this.directory = directory;
    this.#basePort = basePort;
  }

  /** Resolves when the primary is the leader. */
  static async start(source: string, generated: GeneratedSite): Promise<RunningSite> {
    const site = new RunningSite(generated, await mkdtemp(join(tmpdir(), 'lic-bench-')), await freeBasePort());
    try {
      await cp(source, site.directory, { recursive: true });
      for (const name of serverNames) await site.#startServer(name);
      await site.untilPrimaryLeads();
      await site.#measureIdleCpu();
      return site;
    } catch (cause) {
      await using failed = site;
      throw new Error(`the servers did not start:\n${failed.#logs().slice(-2_000)}`, { cause });
    }
  }

  /** The primary's HTTP address. */
  get origin(): string {
    return this.#originOf(0);
  }

  /** The path of a file in the site's directory. */
  at(...path: readonly string[]): string {
    return join(this.directory, ...path);
  }

  /** Sends a request that is not measured, and returns the answer. Throws if the request fails. */
  async ask<Answer>(path: string, body?: object): Promise<Answer> {
    const { token } = this.generated;
    const answer = await askHttp(`${this.origin}/api/v1/${path}`, { token, agent: false, ...(body && { body }) });
    if (answer.status !== 200) throw new Error(`${path}: ${JSON.stringify(answer.body)}`);
    return answer.body;
  }

  counters(): ServerCounters {
    const pids = this.#runningPids();
    return {
      serversCpuMs: sum(pids.map(cpuMs)),
      readersCpuMs: sum(pids.map(descendantsCpuMs)),
      elections: this.#logs().split('"msg":"in control"').length - 1,
    };
  }

  /** The longest stop of any server's event loop since the previous call. */
  takeLongestStopMs(): number {
    const stops = readFileSync(this.at('stops'), { encoding: 'utf8', flag: 'a+' }).split('\n').map(Number);
    writeFileSync(this.at('stops'), '');
    return stops.reduce((longest, stop) => Math.max(longest, stop), 0);
  }

  /** Waits until all servers answer, and one of them serves. Returns its index. */
  untilLeader(): Promise<number> {
    const leader = async (): Promise<number | undefined> => {
      const probes = serverNames.map((_, at) => askHttp(`${this.#originOf(at)}/ready?control`, { agent: false }));
      const at = (await Promise.all(probes)).findIndex(({ status }) => status === 200);
      return at < 0 ? undefined : at;
    };
    return until('a server is the leader', leader, { boundMs: settledMsMax });
  }

  /** Only the primary has the whole usage record. */
  async untilPrimaryLeads(): Promise<void> {
    const leads = async (): Promise<boolean> => {
      if ((await this.untilLeader()) === 0) return true;
      await this.ask('admin/transfer', { to: serverNames[0] });
      return false;
    };
    await until('the primary is the leader', leads, { boundMs: settledMsMax });
  }

  /** Waits until the processes that read the usage record have nothing to do. */
  async untilReadersRest(): Promise<void> {
    const rest = async (): Promise<boolean> => {
      const beforeMs = this.counters().readersCpuMs;
      await sleep(idle.periodMs);
      return this.counters().readersCpuMs === beforeMs;
    };
    await until('the readers rest', rest, { boundMs: settledMsMax });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The group includes the readers.
    for (const pid of this.#runningPids()) process.kill(-pid, 'SIGKILL');
    await Promise.all(this.#servers.map(({ ended }) => ended));
    await rm(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }

  async #startServer(name: string): Promise<void> {
    const servers = serverNames.map((one, at) => ({ name: one, addresses: this.#addressesOf(at) }));
    const config = this.at(name, 'config.yaml');
    const files = {
      license: 'license.json',
      vendorKey: '../vendor/vendor.pub',
      identity: 'identity.key',
      data: 'data',
    };
    const listen = servers.find((server) => server.name === name)?.addresses;
    await writeFile(config, JSON.stringify({ ...files, listen, servers, failback: 'sticky', profile: 'lan' }), {
      mode: 0o600,
    });
    const log = openSync(this.at(name, 'server.log'), 'a');
    const args = ['--import', labProgram('bench', 'stop-watch'), lic, 'serve', '-c', config, '--exit-with-parent'];
    const env = { ...process.env, LIC_BENCH_STOPS: this.at('stops') };
    const child = spawn(process.execPath, args, { env, detached: true, stdio: ['pipe', log, log] });
    closeSync(log);
    this.#servers.push({ child, ended: once(child, 'exit') });
  }

  /** Takes the quietest of several periods, because servers that have just started are still warming up. */
  async #measureIdleCpu(): Promise<void> {
    const shares: number[] = [];
    while (shares.length < idle.periods) {
      const beforeMs = this.counters().serversCpuMs;
      await sleep(idle.periodMs);
      shares.push((this.counters().serversCpuMs - beforeMs) / idle.periodMs);
    }
    this.idleCpuShare = Math.min(...shares);
  }

  #runningPids(): readonly number[] {
    const running = this.#servers.filter(({ child }) => child.exitCode === null && child.signalCode === null);
    return running.flatMap(({ child }) => child.pid ?? []);
  }

  #addressesOf(at: number): readonly string[] {
    return [`tcp://127.0.0.1:${this.#basePort + 10 * at}`, this.#originOf(at).replace('http', 'ws')];
  }

  #originOf(at: number): string {
    return `http://127.0.0.1:${this.#basePort + 10 * at + 1}`;
  }

  #logs(): string {
    const logOf = (name: string): string => readFileSync(this.at(name, 'server.log'), { encoding: 'utf8', flag: 'a+' });
    return serverNames.map(logOf).join('');
  }
}

import { rm } from 'node:fs/promises';
import type { Server } from 'node:net';
import { join } from 'node:path';
import { withPriority } from '@lic/common/src/output/journal.ts';
import { print, printError, printInBackground, printTable, style } from '@lic/common/src/output/print.ts';
import { clientOfSources } from '@lic/common/src/remote/routed-clients.ts';
import { seatClientOptions, type VendorOption } from '@lic/common/src/remote/seat-client.ts';
import type { ConnectOptions } from '@lic/common/src/remote/server-list.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { notifyReady } from '@lic/common/src/system/readiness.ts';
import { makeTemporaryDirectory } from '@lic/common/src/system/temporary-directories.ts';
import { runtime } from '@lic/runtime';
import { plural } from '@lic/runtime/internal/text';
import { Agent, stopWaitMs } from '../agent/agent.ts';
import { listenForJobs } from '../agent/listen.ts';
import type { AgentReport } from '../agent/report.ts';
import { runAsProxy } from '../run/proxy-process.ts';
import { askAgentStatus } from '../seats/agent-seats.ts';
import {
  agentAddress,
  configuredSocketPath,
  defaultSocketPath,
  socketName,
  whyNoSocket,
} from '../seats/agent-socket-path.ts';
import { jobRuntime } from '../seats/job-runtime.ts';

/** Options of `lic agent status`. */
interface AgentStatusOptions {
  readonly socket?: string;
  readonly json?: boolean;
}

/** Options of `lic agent`. */
export interface AgentOptions extends AgentStatusOptions, ConnectOptions, VendorOption {
  /** Seconds. */
  readonly keep: number;
}

/** How long a private agent waits for jobs that end together with its command, so that it can free their seats. */
const lastJobsWaitMs = 1_000;

const socketOf = ({ socket }: AgentStatusOptions): string =>
  agentAddress(socket ?? configuredSocketPath() ?? defaultSocketPath());

/**
 * `lic agent` holds seats for jobs until SIGTERM or Ctrl-C; a second signal stops it immediately. `lic agent -- CMD…`
 * runs a command with a private agent, and returns the command's exit code.
 */
export async function agent(command: readonly string[], options: AgentOptions): Promise<number> {
  if (command.length === 0) return serve(options);
  let hasLeftSeats = false;
  const code = await runAsProxy(async (proxy) => {
    await using socket = privateSocket(options.socket);
    const path = agentAddress(socket.path);
    const { seatAgent, server } = await startAgent(options, path);
    try {
      const { program, control } = await proxy.start(command, { ...process.env, LIC_AGENT: path });
      control.attach({ suspend: () => seatAgent.releaseUnused(), resume() {} });
      return await program.ended;
    } finally {
      server.close();
      hasLeftSeats = await seatAgent.stop(new AbortController().signal, lastJobsWaitMs);
    }
  });
  return hasLeftSeats ? process.exit(code) : code;
}

/** The given path, or else one in a temporary directory, which disposal removes. */
function privateSocket(given: string | undefined): AsyncDisposable & { readonly path: string } {
  if (given !== undefined) return { path: given, [Symbol.asyncDispose]: async () => {} };
  const directory = makeTemporaryDirectory('lic-agent-', (path) => whyNoSocket(join(path, socketName)) === undefined);
  return {
    path: join(directory, socketName),
    [Symbol.asyncDispose]: () => rm(directory, { recursive: true, force: true }),
  };
}

/** Starts an agent that listens at `path`. Only its user and host apply to the jobs, not its project. */
export async function startAgent(
  options: AgentOptions,
  path: string,
): Promise<{ readonly seatAgent: Agent; readonly server: Server }> {
  const toServers = await seatClientOptions(options);
  const { user, host } = toServers.identity;
  const seatAgent = new Agent({
    runtime,
    keepMs: options.keep * 1_000,
    clientFor: (purpose) =>
      clientOfSources({ ...toServers, runtime: jobRuntime, identity: { user, host, ...purpose } }),
  });
  return { seatAgent, server: await listenForJobs(seatAgent, path) };
}

async function serve(options: AgentOptions): Promise<number> {
  const path = socketOf(options);
  using stop = untilInterrupted();
  const { seatAgent, server } = await startAgent(options, path);
  printInBackground();
  if (options.json === true) print(JSON.stringify({ ready: true, pid: process.pid, socket: path }));
  else {
    print('Holding seats for programs on this machine. To connect them to this agent, set');
    print(`  ${style('bold', `${process.platform === 'win32' ? 'set' : 'export'} LIC_AGENT=${path}`)}`);
  }
  notifyReady((message) => printError(withPriority(message, 'warn')));
  await stop.first;
  server.close();
  const { holding } = seatAgent.report().jobs;
  if (holding > 0 && options.json !== true) {
    const jobs = plural(holding, 'job still holds seats', 'jobs still hold seats');
    print(`Stopping: ${jobs}; waiting up to ${stopWaitMs / 1_000} s. Press Ctrl-C again to stop now.`);
  }
  const hasLeftSeats = await seatAgent.stop(stop.second);
  return hasLeftSeats ? process.exit(0) : 0;
}

/** `lic agent status`. */
export async function agentStatus(options: AgentStatusOptions): Promise<number> {
  const path = socketOf(options);
  const report = await askAgentStatus<AgentReport>(path);
  if (options.json === true) {
    print(JSON.stringify({ ...report, socket: path }));
    return 0;
  }
  const { holding, waiting, served, refused } = report.jobs;
  print(
    `Current jobs: ${holding} with seats, ${waiting} waiting for seats. Since startup: ${served} served, ${refused} refused.`,
  );
  if (report.seats.length > 0)
    printTable(
      ['FEATURE', 'VERSION', 'SEATS', 'KEPT'],
      report.seats.map(({ feature, version, count, kept }) => [feature, version, String(count), String(kept)]),
    );
  return 0;
}

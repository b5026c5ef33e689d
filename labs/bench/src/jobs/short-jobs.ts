import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { exitCodeOf, fromChild } from '@lic/support/children';
import { asDaemon } from '@lic/support/daemon';
import { lic } from '@lic/support/lic-process';
import { childrenCpuMs } from '@lic/support/process-usage';
import { spread } from '@lic/support/quantiles';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { ownBuild } from '../build.ts';
import type { Report } from '../report/report.ts';

const job = ['run', '--feature', 'compare', '--', 'true'];
const jobsPerRound = 10;

/** The goals are 0.25 s and 0.2 s of CPU time on a machine where Node alone takes 0.09 s. */
const measures = [
  { key: 'elapsedMs', what: 'short job', goal: 2.8 },
  { key: 'cpuMs', what: 'CPU time of a short job', goal: 2.2 },
] as const;

type Cost = Readonly<Record<(typeof measures)[number]['key'], number>>;

/** The average cost of running Node with these arguments, from start to exit. */
async function costOf(args: readonly string[], env: NodeJS.ProcessEnv): Promise<Cost> {
  const [startedMs, usedMs] = [performance.now(), childrenCpuMs()];
  for (let done = 0; done < jobsPerRound; done++) {
    const child = spawn(process.execPath, args, { stdio: 'inherit', env: { ...process.env, ...env } });
    const code = await exitCodeOf(child);
    if (code !== 0) throw new Error(`${args.join(' ')} ended with ${code}`);
  }
  return {
    elapsedMs: (performance.now() - startedMs) / jobsPerRound,
    cpuMs: (childrenCpuMs() - usedMs) / jobsPerRound,
  };
}

const serversOf = (triad: TriadUnderTest): NodeJS.ProcessEnv => ({
  LIC_SERVERS: triad.addresses('tcp').join(','),
  LIC_VENDOR_KEY: triad.vendorKey,
  LIC_AGENT: '',
});

/** The cost of a job that asks the servers itself. */
export function costOfJob(triad: TriadUnderTest, { command } = ownBuild): Promise<Cost> {
  return costOf([command, ...job], serversOf(triad));
}

/** Measures the overhead of a seat for a short job, with and without an agent. */
export async function measureShortJobs(triad: TriadUnderTest, rounds: number, report: Report): Promise<void> {
  const socket = join(triad.directory, 'agent.sock');
  const [command, ...args] = asDaemon([process.execPath, lic, 'agent', '--json', '--socket', socket]);
  const agent = spawn(command, args, {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, ...serversOf(triad) },
  });
  await fromChild(agent, 'the ready line', once(agent.stdout, 'data'));
  const ways = ['node -e 0', 'lic run', 'lic run, agent'] as const;
  const costs: Record<(typeof ways)[number], Cost>[] = [];
  while (costs.length < rounds)
    costs.push({
      'node -e 0': await costOf(['-e', '0'], {}),
      'lic run': await costOfJob(triad),
      'lic run, agent': await costOf([lic, ...job], { LIC_AGENT: socket }),
    });
  agent.kill('SIGTERM');
  await exitCodeOf(agent);
  for (const { key, what, goal } of measures) {
    for (const of of ways) report.add({ what, of, unit: 'ms', ...spread(costs.map((round) => round[of][key])) });
    const ratios = costs.map((round) => round['lic run'][key] / round['node -e 0'][key]);
    report.compare({ what: `${what} ÷ node -e 0` }, spread(ratios), { atMost: goal });
  }
}

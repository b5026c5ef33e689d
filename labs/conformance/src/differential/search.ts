import { spawn } from 'node:child_process';
import { chmod } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { needs } from '@lic/support/built-once';
import { exitCodeOf, spawnSync } from '@lic/support/children';
import { inRepository } from '@lic/support/repository';
import { outputOf } from '@lic/support/shell';
import { build } from 'esbuild';
import type * as z from 'zod';
import type { ClientUnderTest, DriverCommand } from '../clients/client-under-test.ts';
import { type CaseId, caseOf, type jobSchema, playedSchema } from './job.ts';

/** Options of {@link search}. */
export interface SearchOptions {
  /** Each team plays all cases on a machine of its own. Its clients run the first, second and further processes. */
  readonly teams: readonly (readonly ClientUnderTest[])[];
  readonly ids: readonly CaseId[];
  /** A temporary directory. Drivers must be in it or in the repository. */
  readonly directory: string;
  /** Writes every line of the drivers and fake servers to standard error. */
  readonly isVerbose?: boolean;
  readonly onFinding?: (finding: Finding) => void;
}

/** A case that has failed. */
export interface Finding {
  readonly id: CaseId;
  /** What each team did wrong, the input, and the command that repeats the case. */
  readonly report: string;
}

type Played = z.infer<typeof playedSchema>;

const namespaces = ['--mount', '--net', '--pid', '--mount-proc', '--kill-child'];
const source = (name: string): string => inRepository(`labs/conformance/src/differential/${name}`);

/** Why these clients can't be searched here. Empty if they can. */
export function missingForSearch(clients: readonly ClientUnderTest[]): string {
  const missing = clients.find((one) => one.missing !== '')?.missing ?? needs('unshare', 'setpriv', 'ip', 'cc');
  return missing || (spawnSync('unshare', [...namespaces, 'true']).status === 0 ? '' : 'needs root, with namespaces');
}

/** Plays the cases with each team. A case fails if it finds a result wrong, or if the teams' verdicts differ. */
export async function search(options: SearchOptions): Promise<readonly Finding[]> {
  const { teams, ids, directory, isVerbose = false, onFinding } = options;
  const drivers = new Map<ClientUnderTest, DriverCommand>();
  await Promise.all([...new Set(teams.flat())].map(async (client) => drivers.set(client, await client.build())));
  const built = teams.map((team) => team.map((client) => drivers.get(client)!));
  await buildWorker(directory);
  const imports = { node: process.execPath, build: directory, repository: inRepository('.') };
  const workers = built.map((commands) => play({ imports, commands, ids, isVerbose }));
  const findings: Finding[] = [];
  try {
    for (const id of ids) {
      const results = await Promise.all(workers.map(async (worker) => (await worker.next()).value));
      const lines = faultsIn(teams, results);
      if (lines.length === 0) continue;
      const finding = { id, report: reportOf(id, teams, lines) };
      findings.push(finding);
      onFinding?.(finding);
    }
    return findings;
  } finally {
    await Promise.all(workers.map((worker) => worker.return(undefined)));
  }
}

async function buildWorker(directory: string): Promise<void> {
  const library = ['-shared', '-fPIC', '-o', 'time-faults.so', source('machine/time-faults.c')];
  await outputOf(['cc', '-O1', '-Wall', '-Werror', ...library], directory);
  await build({
    entryPoints: [source('worker.ts')],
    outfile: `${directory}/worker.mjs`,
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@lic/source', 'module'],
    target: 'node20',
    banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
  });
  await chmod(directory, 0o755);
}

async function* play(job: z.infer<typeof jobSchema>): AsyncGenerator<Played, undefined> {
  const command = [...namespaces, process.execPath, `${job.imports.build}/worker.mjs`];
  const worker = spawn('unshare', command, { stdio: ['pipe', 'pipe', 'inherit'] });
  try {
    worker.stdin.end(JSON.stringify(job));
    for await (const line of createInterface(worker.stdout)) yield playedSchema.parse(JSON.parse(line));
    throw new Error(`A worker has exited with ${await exitCodeOf(worker)} before its last case.`);
  } finally {
    await exitCodeOf(worker, 5_000).catch(() => {});
  }
}

/** The teams' problems, or else their verdicts if those differ. Teams with the same result share a line. */
function faultsIn(teams: SearchOptions['teams'], results: readonly (Played | undefined)[]): readonly string[] {
  const hasProblem = results.some((one) => one?.problem !== undefined);
  const texts = results.map((one) => (hasProblem ? one?.problem : one?.verdict.join(' | ')));
  const distinct = [...new Set(texts)].filter((text) => text !== undefined);
  const names = teams.map((team) => team.map(({ name }) => name).join('+'));
  if (!hasProblem && distinct.length === 1) return [];
  return distinct.map((text) => `${names.filter((_, at) => texts[at] === text).join(', ')}: ${text}`);
}

function reportOf(id: CaseId, teams: SearchOptions['teams'], faults: readonly string[]): string {
  const { logins, input } = caseOf(id);
  const clients = teams.map((team) => team.map((client) => client.id).join('+'));
  const selection = typeof id === 'number' ? `--seed ${id}` : `--only "${id}"`;
  // The input has this case's settings, and the other variables belong to other cases.
  const withoutSettings = (name: string, value: unknown) => (/_(SERVERS|KEY)$/.test(name) ? undefined : value);
  return [
    `FAILED  ${typeof id === 'number' ? `seed ${id}` : id}`,
    ...faults,
    `input: ${JSON.stringify(input)}`,
    `logins: ${JSON.stringify(logins, withoutSettings)}`,
    `repeat: npm run conformance -- differential ${[...clients, selection].join(' ')} --verbose`,
  ].join('\n  ');
}

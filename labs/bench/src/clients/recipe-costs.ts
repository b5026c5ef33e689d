import { join } from 'node:path';
import { execFileAsync } from '@lic/support/children';
import { buildJavaProgram, missingForJava } from '@lic/support/java-build';
import { spread } from '@lic/support/quantiles';
import { inRepository } from '@lic/support/repository';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import type { Report } from '../report/report.ts';
import { type ClientsPlan, clientFeature } from './client-costs.ts';
import { cpuMsOf } from './cpu-time.ts';
import { installJava, installJavaScript } from './start-up-recipes.ts';

type CommandLine = readonly string[];

/** The programs of one language, by their names in the report. Each is divided by the first three. */
type Programs = Readonly<
  Record<'a bare handshake' | 'a bare handshake with the same advantages' | 'no recipe', CommandLine> &
    Record<string, CommandLine>
>;

const baselines = ['a bare handshake', 'a bare handshake with the same advantages', 'no recipe'] as const;

/** Measures the recipes for a fast start-up, as they stand in the manual. */
export async function measureRecipes(triad: TriadUnderTest, plan: ClientsPlan, report: Report): Promise<void> {
  await using directory = await TemporaryDirectory.make();
  const [leader = ''] = triad.addresses('tls', await triad.healthyLeader());
  const { port } = new URL(leader);
  // The launcher writes no cache under NODE_OPTIONS, and further certificates would slow down every start.
  const defaults = { NODE_OPTIONS: undefined, NODE_EXTRA_CA_CERTS: undefined };
  const env = { ...process.env, ...defaults, LIC_SERVERS: leader, LIC_VENDOR_KEY: triad.vendorKey };
  const measure = async (of: string, programs: Programs): Promise<void> =>
    reportRounds(of, await roundsOf(programs, env, plan), report);
  await measure('JavaScript', await javaScriptPrograms(directory.at('javascript'), port, env));
  if (missingForJava() === '') await measure('Java', await javaPrograms(directory.path, port, env));
}

async function javaScriptPrograms(directory: string, port: string, env: NodeJS.ProcessEnv): Promise<Programs> {
  const product = (file: string): CommandLine => [process.execPath, join(directory, file), clientFeature.name];
  const bare = (file: string): CommandLine => [process.execPath, inRepository(`labs/bench/bare/${file}`), port];
  await installJavaScript(directory, 'labs/bench/start-up/product.mjs');
  await runOnce(product('launch.cjs'), env);
  return {
    'a bare handshake': bare('handshake.mjs'),
    'a bare handshake with the same advantages': bare('handshake-without-roots.mjs'),
    'no recipe': product('product.mjs'),
    'a bundle': product('bundle/product.mjs'),
    'a code cache': product('launch.cjs'),
  };
}

async function javaPrograms(directory: string, port: string, env: NodeJS.ProcessEnv): Promise<Programs> {
  const withArchive = async (name: string, source: string, argument: string): Promise<CommandLine> => {
    const script = join(directory, name, 'product');
    await installJava(join(directory, name), source);
    await runOnce([script, '--write-archive', argument], env);
    return [script, argument];
  };
  const bare = 'labs/bench/bare/Handshake.java';
  const product = 'clients/java/examples/Hold.java';
  return {
    'a bare handshake': [...(await buildJavaProgram(bare)), port],
    'a bare handshake with the same advantages': await withArchive('bare', bare, port),
    'no recipe': [...(await buildJavaProgram(product)), clientFeature.name],
    'a class-data archive': await withArchive('java', product, clientFeature.name),
  };
}

async function runOnce([command = '', ...args]: CommandLine, env: NodeJS.ProcessEnv): Promise<void> {
  const running = execFileAsync(command, args, { env });
  running.child.stdin?.end();
  await running;
}

/** Each program's CPU time in each round. The programs alternate. */
async function roundsOf(programs: Programs, env: NodeJS.ProcessEnv, plan: ClientsPlan): Promise<Map<string, number[]>> {
  const times = new Map<string, number[]>();
  for (let round = 0; round < plan.rounds; round++)
    for (const [name, argv] of Object.entries(programs))
      times.set(name, [...(times.get(name) ?? []), await cpuMsOf(argv, env, plan.cpuMsMin)]);
  return times;
}

function reportRounds(of: string, times: ReadonlyMap<string, readonly number[]>, report: Report): void {
  for (const [name, rounds] of times) {
    report.add({ what: `CPU time of a start: ${name}`, of, unit: 'ms', ...spread(rounds) });
    if (name.startsWith('a bare handshake')) continue;
    for (const baseline of baselines.filter((other) => other !== name)) {
      const ratios = rounds.map((ms, round) => ms / (times.get(baseline)?.[round] ?? NaN));
      report.add({ what: `${name} ÷ ${baseline}`, of, unit: '', ...spread(ratios) });
    }
  }
}
